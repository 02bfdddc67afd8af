package io.mainstay.messaging.topology.command;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteExchange;
import io.mainstay.messaging.api.TopologyChange.DeletePermission;
import io.mainstay.messaging.api.TopologyChange.DeletePolicy;
import io.mainstay.messaging.api.TopologyChange.DeleteQueue;
import io.mainstay.messaging.api.TopologyChange.DeleteTopicPermission;
import io.mainstay.messaging.api.TopologyChange.DeleteUserLimit;
import io.mainstay.messaging.api.TopologyChange.DeleteVhost;
import io.mainstay.messaging.api.TopologyChange.DeleteVhostLimit;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyChange.PutTopicPermission;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyChange.Unbind;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChange;
import io.mainstay.messaging.topology.command.TopologyCommand.Boot;
import io.mainstay.messaging.topology.command.TopologyCommand.ConnectionClosed;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclarePlacedQueue;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclareSingleReplicaQueue;
import io.mainstay.messaging.topology.command.TopologyCommand.RenameGroup;
import io.mainstay.messaging.topology.rules.QueueRules;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes topology commands: a kind number, then the fields in record order; see
/// [TopologyFieldWriter]. A kind's number and layout never change, so that every existing log stays
/// readable. A new layout gets a new kind, at a new [FormatLevel].
public final class TopologyCommandCodec {

    /// The format level from which commands include their node id.
    private static final int NODE_ID_LEVEL = 2;

    /// The format level from which a virtual host has tags and a default queue type.
    private static final int VHOST_PROFILE_LEVEL = 2;

    private static final int BOOT = 1;
    private static final int CONNECTION_CLOSED = 2;
    private static final int DECLARE_EXCHANGE = 3;
    private static final int DELETE_EXCHANGE = 4;
    private static final int DECLARE_QUEUE = 5;
    private static final int DELETE_QUEUE = 6;
    private static final int BIND = 7;
    private static final int UNBIND = 8;
    private static final int PUT_VHOST = 9;
    private static final int DELETE_VHOST = 10;
    private static final int PUT_PERMISSION = 11;
    private static final int DELETE_PERMISSION = 12;
    private static final int PUT_TOPIC_PERMISSION = 13;
    private static final int DELETE_TOPIC_PERMISSION = 14;
    private static final int PUT_POLICY = 15;
    private static final int DELETE_POLICY = 16;
    private static final int PUT_VHOST_LIMIT = 17;
    private static final int DELETE_VHOST_LIMIT = 18;
    private static final int PUT_USER_LIMIT = 19;
    private static final int DELETE_USER_LIMIT = 20;
    private static final int DECLARE_NODE_LOCAL_QUEUE = 21;
    private static final int BOOT_ALONE = 22;
    private static final int PUT_VHOST_PROFILE = 23;
    private static final int BOOT_WITH_PEERS = 24;
    private static final int DECLARE_SINGLE_REPLICA_QUEUE = 25;
    private static final int DECLARE_PLACED_QUEUE = 26;
    private static final int RENAME_GROUP = 27;

    private TopologyCommandCodec() {}

    /// Returns the format level of a command's encoding, which is stored with it in the log.
    public static int levelOf(TopologyCommand command) {
        return switch (command) {
            case Boot(int _, boolean alone) -> alone ? NODE_ID_LEVEL : FormatLevel.AUTHORITIES;
            case DeclareSingleReplicaQueue _ -> FormatLevel.TOOLS;
            case DeclarePlacedQueue _, RenameGroup _ -> FormatLevel.V0_3;
            case ConnectionClosed _ -> FormatLevel.FIRST;
            case ApplyChange(int _, PutVhost vhost) ->
                    hasDescriptionOnly(vhost) ? FormatLevel.FIRST : VHOST_PROFILE_LEVEL;
            case ApplyChange(int _, DeclareExchange exchange)
                    when exchange.equals(ScheduledDelivery.declaration(exchange.vhost())) ->
                    FormatLevel.V0_3;
            case ApplyChange(int _, TopologyChange change) ->
                    isNodeLocal(change) ? NODE_ID_LEVEL : FormatLevel.FIRST;
        };
    }

    private static boolean hasDescriptionOnly(PutVhost vhost) {
        return vhost.profile()
                .equals(VhostProfile.NONE.withDescription(vhost.profile().description()));
    }

    private static boolean isNodeLocal(TopologyChange change) {
        return change instanceof DeclareQueue queue && !QueueRules.isDurable(queue);
    }

    public static ByteBuffer encode(TopologyCommand command) {
        TopologyFieldWriter out = new TopologyFieldWriter(256);
        switch (command) {
            case Boot(int node, boolean alone) ->
                    out.number(alone ? BOOT_ALONE : BOOT_WITH_PEERS).number(node);
            case RenameGroup(int from, int to) -> out.number(RENAME_GROUP).number(from).number(to);
            case ConnectionClosed(String owner) -> out.number(CONNECTION_CLOSED).text(owner);
            case DeclarePlacedQueue(int factor, List<Integer> avoided, DeclareQueue queue) -> {
                out.number(DECLARE_PLACED_QUEUE).number(factor).number(avoided.size());
                avoided.forEach(out::number);
                encode(out, queue);
            }
            case DeclareSingleReplicaQueue(int node, DeclareQueue queue) -> {
                out.number(DECLARE_SINGLE_REPLICA_QUEUE).number(node);
                encode(out, queue);
            }
            case ApplyChange(int node, TopologyChange change) -> {
                if (isNodeLocal(change)) {
                    out.number(DECLARE_NODE_LOCAL_QUEUE).number(node);
                }
                encode(out, change);
            }
        }
        return out.take();
    }

    private static void encode(TopologyFieldWriter out, TopologyChange change) {
        switch (change) {
            case DeclareExchange x -> {
                out.number(DECLARE_EXCHANGE).text(x.vhost()).text(x.name()).text(x.type());
                out.flag(x.durable()).flag(x.autoDelete()).flag(x.internal()).table(x.arguments());
            }
            case DeleteExchange x ->
                    out.number(DELETE_EXCHANGE).text(x.vhost()).text(x.name()).flag(x.ifUnused());
            case DeclareQueue q -> {
                out.number(DECLARE_QUEUE).text(q.vhost()).text(q.name()).flag(q.durable());
                out.flag(q.autoDelete()).text(q.owner()).table(q.arguments());
            }
            case DeleteQueue q ->
                    out.number(DELETE_QUEUE).text(q.vhost()).text(q.name()).number(q.id());
            case Bind b -> {
                out.number(BIND).text(b.vhost()).text(b.source()).text(b.destination());
                out.flag(b.toExchange()).text(b.routingKey()).table(b.arguments());
            }
            case Unbind b -> {
                out.number(UNBIND).text(b.vhost()).text(b.source()).text(b.destination());
                out.flag(b.toExchange()).text(b.routingKey()).table(b.arguments());
            }
            case PutVhost v when hasDescriptionOnly(v) ->
                    out.number(PUT_VHOST).text(v.name()).text(v.profile().description());
            case PutVhost v -> {
                out.number(PUT_VHOST_PROFILE).text(v.name()).text(v.profile().description());
                out.number(v.profile().tags().size());
                v.profile().tags().forEach(out::text);
                QueueView.Type type = v.profile().defaultQueueType();
                out.text(type == null ? "" : type.name());
            }
            case DeleteVhost v -> out.number(DELETE_VHOST).text(v.name());
            case PutPermission p -> {
                out.number(PUT_PERMISSION).text(p.user()).text(p.vhost());
                out.text(p.configure()).text(p.write()).text(p.read());
            }
            case DeletePermission p -> out.number(DELETE_PERMISSION).text(p.user()).text(p.vhost());
            case PutTopicPermission p -> {
                out.number(PUT_TOPIC_PERMISSION).text(p.user()).text(p.vhost());
                out.text(p.exchange()).text(p.write()).text(p.read());
            }
            case DeleteTopicPermission p ->
                    out.number(DELETE_TOPIC_PERMISSION)
                            .text(p.user())
                            .text(p.vhost())
                            .text(p.exchange());
            case PutPolicy p -> {
                out.number(PUT_POLICY).text(p.vhost()).text(p.name()).text(p.pattern());
                out.text(p.applyTo()).number(p.priority()).table(p.definition());
                out.flag(p.operator());
            }
            case DeletePolicy p ->
                    out.number(DELETE_POLICY).text(p.vhost()).text(p.name()).flag(p.operator());
            case PutVhostLimit l ->
                    out.number(PUT_VHOST_LIMIT)
                            .text(l.vhost())
                            .text(l.limit().key())
                            .number(l.most());
            case DeleteVhostLimit l ->
                    out.number(DELETE_VHOST_LIMIT).text(l.vhost()).text(l.limit().key());
            case PutUserLimit l ->
                    out.number(PUT_USER_LIMIT)
                            .text(l.user())
                            .text(l.limit().key())
                            .number(l.most());
            case DeleteUserLimit l ->
                    out.number(DELETE_USER_LIMIT).text(l.user()).text(l.limit().key());
        }
    }

    private static DeclarePlacedQueue readPlacedQueue(TopologyFieldReader in) {
        int factor = (int) in.number();
        List<Integer> avoided = new ArrayList<>();
        for (int remaining = in.count(); remaining > 0; remaining--) {
            avoided.add((int) in.number());
        }
        TopologyChange change = readChange((int) in.number(), in);
        Check.that(change instanceof DeclareQueue, "A queue placement has no queue declaration");
        return new DeclarePlacedQueue(factor, avoided, (DeclareQueue) change);
    }

    private static VhostProfile readProfile(TopologyFieldReader in) {
        String description = in.text();
        List<String> tags = new ArrayList<>();
        for (int remaining = in.count(); remaining > 0; remaining--) {
            tags.add(in.text());
        }
        String type = in.text();
        VhostProfile profile = VhostProfile.NONE.withDescription(description).withTags(tags);
        return type.isEmpty()
                ? profile
                : profile.withDefaultQueueType(QueueView.Type.valueOf(type));
    }

    private static VhostLimit readVhostLimit(TopologyFieldReader in) {
        String key = in.text();
        return Check.present(
                VhostLimit.of(key), "Unknown vhost limit '%s' in a topology command", key);
    }

    private static UserLimit readUserLimit(TopologyFieldReader in) {
        String key = in.text();
        return Check.present(
                UserLimit.of(key), "Unknown user limit '%s' in a topology command", key);
    }

    /// Decodes a command. Fails a check if the bytes are malformed.
    ///
    /// @throws io.mainstay.kernel.group.NewerFormatException if this version does not support the
    ///     level
    public static TopologyCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        TopologyFieldReader in = new TopologyFieldReader(bytes);
        int kind = (int) in.number();
        TopologyCommand command =
                switch (kind) {
                    case BOOT -> new Boot(TopologyCommand.FIRST_NODE);
                    case BOOT_ALONE -> new Boot((int) in.number());
                    case BOOT_WITH_PEERS -> new Boot((int) in.number(), false);
                    case CONNECTION_CLOSED -> new ConnectionClosed(in.text());
                    case DECLARE_SINGLE_REPLICA_QUEUE ->
                            new DeclareSingleReplicaQueue(
                                    (int) in.number(),
                                    (DeclareQueue) readChange((int) in.number(), in));
                    case RENAME_GROUP -> new RenameGroup((int) in.number(), (int) in.number());
                    case DECLARE_PLACED_QUEUE -> readPlacedQueue(in);
                    case DECLARE_NODE_LOCAL_QUEUE ->
                            new ApplyChange((int) in.number(), readChange((int) in.number(), in));
                    default -> new ApplyChange(TopologyCommand.FIRST_NODE, readChange(kind, in));
                };
        Check.that(!in.hasMore(), "Trailing bytes after a topology command of kind %d", kind);
        return command;
    }

    private static TopologyChange readChange(int kind, TopologyFieldReader in) {
        return switch (kind) {
            case DECLARE_EXCHANGE ->
                    new DeclareExchange(
                            in.text(),
                            in.text(),
                            in.text(),
                            in.flag(),
                            in.flag(),
                            in.flag(),
                            in.table());
            case DELETE_EXCHANGE -> new DeleteExchange(in.text(), in.text(), in.flag());
            case DECLARE_QUEUE ->
                    new DeclareQueue(
                            in.text(), in.text(), in.flag(), in.flag(), in.text(), in.table());
            case DELETE_QUEUE -> new DeleteQueue(in.text(), in.text(), in.number());
            case BIND ->
                    new Bind(in.text(), in.text(), in.text(), in.flag(), in.text(), in.table());
            case UNBIND ->
                    new Unbind(in.text(), in.text(), in.text(), in.flag(), in.text(), in.table());
            case PUT_VHOST -> new PutVhost(in.text(), in.text());
            case PUT_VHOST_PROFILE -> new PutVhost(in.text(), readProfile(in));
            case DELETE_VHOST -> new DeleteVhost(in.text());
            case PUT_PERMISSION ->
                    new PutPermission(in.text(), in.text(), in.text(), in.text(), in.text());
            case DELETE_PERMISSION -> new DeletePermission(in.text(), in.text());
            case PUT_TOPIC_PERMISSION ->
                    new PutTopicPermission(in.text(), in.text(), in.text(), in.text(), in.text());
            case DELETE_TOPIC_PERMISSION ->
                    new DeleteTopicPermission(in.text(), in.text(), in.text());
            case PUT_POLICY ->
                    new PutPolicy(
                            in.text(),
                            in.text(),
                            in.text(),
                            in.text(),
                            (int) in.number(),
                            in.table(),
                            in.flag());
            case DELETE_POLICY -> new DeletePolicy(in.text(), in.text(), in.flag());
            case PUT_VHOST_LIMIT -> new PutVhostLimit(in.text(), readVhostLimit(in), in.number());
            case DELETE_VHOST_LIMIT -> new DeleteVhostLimit(in.text(), readVhostLimit(in));
            case PUT_USER_LIMIT -> new PutUserLimit(in.text(), readUserLimit(in), in.number());
            case DELETE_USER_LIMIT -> new DeleteUserLimit(in.text(), readUserLimit(in));
            default -> throw new Check.InvariantViolation("Unknown topology command kind " + kind);
        };
    }
}

package io.mainstay.messaging.topology.state;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.api.TopologyView.TopicPermissionView;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.command.TopologyFieldReader;
import io.mainstay.messaging.topology.command.TopologyFieldWriter;
import io.mainstay.messaging.topology.rules.BindingPropertiesKey;
import io.mainstay.messaging.topology.rules.ExchangeRules;
import io.mainstay.messaging.topology.state.TopologyState.PermissionKey;
import io.mainstay.messaging.topology.state.TopologyState.TopicPermissionKey;
import io.mainstay.messaging.topology.view.RoutedExchange;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Writes and reads topology snapshots. Version 4 has this layout, in the field encoding of
/// [TopologyFieldWriter]. Each list is prefixed with its count.
///
/// ```
/// revision, last queue id
/// virtual hosts by name:   name, description, last binding number
///   policies by name:      name, pattern, apply-to, priority, definition;
///                          then operator policies in the same layout
///   exchanges by name:     name, type, durable, auto-delete, internal, arguments;
///                          if delayed, also the id and raft group of its queue
///   queues by name:        id, raft group, name, type (0 classic, 1 quorum, 2 stream),
///                          durable, auto-delete, owner, arguments
///   bindings by number:    number, source, destination, to exchange, routing key, arguments
/// permissions:             user, vhost, configure, write, read
/// topic permissions:       user, vhost, exchange, write, read
/// virtual host limits:     vhost, limit name, value
/// user limits:             user, limit name, value
/// incarnations above 0:    vhost, number
/// tags and default types:  vhost, tags, type (0 none, otherwise the queue type code + 1);
///                          only for virtual hosts that have either
/// ```
/// Version 1 has no limits, versions 1 and 2 have no incarnations, and versions 1 to 3 have no tags
/// or default types. The effects of policies on queues and exchanges are recomputed on restore.
final class TopologySnapshotCodec {

    static final int VERSION = 4;

    private static final int WITHOUT_TAGS = 3;
    private static final int WITHOUT_INCARNATIONS = 2;
    private static final int WITHOUT_LIMITS = 1;

    /// The approximate size of the chunks written to the sink.
    private static final int CHUNK_BYTES = 64 << 10;

    private final TopologyFieldWriter out = new TopologyFieldWriter(CHUNK_BYTES + 1024);
    private final SnapshotSink sink;

    private TopologySnapshotCodec(SnapshotSink sink) {
        this.sink = sink;
    }

    static void write(TopologyState state, SnapshotSink sink) {
        TopologySnapshotCodec snapshot = new TopologySnapshotCodec(sink);
        snapshot.write(state);
        sink.write(snapshot.out.take());
    }

    private void write(TopologyState state) {
        out.number(state.revision).number(state.lastQueueId);
        out.number(state.vhosts.size());
        state.vhosts.values().forEach(this::write);
        out.number(state.permissions.size());
        for (PermissionView each : state.permissions.values()) {
            out.text(each.user()).text(each.vhost());
            out.text(each.configure()).text(each.write()).text(each.read());
            flushIfFull();
        }
        out.number(state.topicPermissions.size());
        for (TopicPermissionView each : state.topicPermissions.values()) {
            out.text(each.user()).text(each.vhost()).text(each.exchange());
            out.text(each.write()).text(each.read());
            flushIfFull();
        }
        writeLimits(state);
        writeIncarnations(state);
        writeProfiles(state);
    }

    private void writeIncarnations(TopologyState state) {
        List<VhostState> withIncarnation =
                state.vhosts.values().stream().filter(vhost -> vhost.incarnation() > 0).toList();
        out.number(withIncarnation.size());
        for (VhostState vhost : withIncarnation) {
            out.text(vhost.name()).number(vhost.incarnation());
            flushIfFull();
        }
    }

    private void writeProfiles(TopologyState state) {
        List<VhostState> withProfile =
                state.vhosts.values().stream()
                        .filter(
                                vhost ->
                                        !vhost.profile().tags().isEmpty()
                                                || vhost.profile().defaultQueueType() != null)
                        .toList();
        out.number(withProfile.size());
        for (VhostState vhost : withProfile) {
            VhostProfile profile = vhost.profile();
            QueueView.Type type = profile.defaultQueueType();
            out.text(vhost.name()).number(profile.tags().size());
            profile.tags().forEach(out::text);
            out.number(type == null ? 0 : typeCode(type) + 1);
            flushIfFull();
        }
    }

    private static void readProfiles(TopologyFieldReader in, TopologyState state) {
        for (int remaining = in.count(); remaining > 0; remaining--) {
            String name = in.text();
            VhostState vhost =
                    Check.present(
                            state.vhost(name),
                            "Topology snapshot has tags for unknown vhost '%s'",
                            name);
            List<String> tags = new ArrayList<>();
            for (int remainingTags = in.count(); remainingTags > 0; remainingTags--) {
                tags.add(in.text());
            }
            long type = in.number();
            vhost.profile(
                    new VhostProfile(
                            vhost.profile().description(),
                            tags,
                            type == 0 ? null : typeOfCode(type - 1)));
        }
    }

    private void writeLimits(TopologyState state) {
        out.number(state.vhosts.values().stream().mapToInt(v -> v.limits().size()).sum());
        for (VhostState vhost : state.vhosts.values()) {
            vhost.limits().forEach((limit, max) -> writeLimit(vhost.name(), limit.key(), max));
        }
        out.number(state.userLimits.values().stream().mapToInt(Map::size).sum());
        state.userLimits.forEach(
                (user, limits) ->
                        limits.forEach((limit, max) -> writeLimit(user, limit.key(), max)));
    }

    private void writeLimit(String owner, String key, long max) {
        out.text(owner).text(key).number(max);
        flushIfFull();
    }

    private void write(VhostState vhost) {
        out.text(vhost.name()).text(vhost.profile().description());
        out.number(vhost.lastBindingNumber());
        writePolicies(vhost.policies().userPolicies());
        writePolicies(vhost.policies().operatorPolicies());
        List<RoutedExchange> exchanges = vhost.exchanges().values();
        exchanges.sort(Comparator.comparing(exchange -> exchange.view().name()));
        out.number(exchanges.size());
        exchanges.forEach(exchange -> write(exchange.view()));
        List<QueueView> queues = vhost.queues().values();
        queues.sort(Comparator.comparing(QueueView::name));
        out.number(queues.size());
        queues.forEach(this::write);
        List<Map.Entry<Long, BindingView>> bindings = new ArrayList<>(vhost.bindingCount());
        for (RoutedExchange exchange : exchanges) {
            exchange.bindings()
                    .forEach((binding, number) -> bindings.add(Map.entry(number, binding)));
        }
        bindings.sort(Map.Entry.comparingByKey());
        out.number(bindings.size());
        bindings.forEach(binding -> write(binding.getKey(), binding.getValue()));
    }

    private void writePolicies(Collection<PolicyView> policies) {
        out.number(policies.size());
        for (PolicyView policy : policies) {
            out.text(policy.name()).text(policy.pattern()).text(policy.applyTo());
            out.number(policy.priority()).table(policy.definition());
            flushIfFull();
        }
    }

    private void write(ExchangeView exchange) {
        out.text(exchange.name()).text(exchange.type()).flag(exchange.durable());
        out.flag(exchange.autoDelete()).flag(exchange.internal()).table(exchange.arguments());
        QueueView delayQueue = exchange.delayQueue();
        if (delayQueue != null) {
            out.number(delayQueue.id()).number(delayQueue.group());
        }
        flushIfFull();
    }

    private void write(QueueView queue) {
        out.number(queue.id())
                .number(queue.group())
                .text(queue.name())
                .number(typeCode(queue.type()));
        out.flag(queue.durable()).flag(queue.autoDelete()).text(queue.owner());
        out.table(queue.arguments());
        flushIfFull();
    }

    private void write(long number, BindingView binding) {
        out.number(number).text(binding.source()).text(binding.destination());
        out.flag(binding.toExchange()).text(binding.routingKey()).table(binding.arguments());
        flushIfFull();
    }

    private void flushIfFull() {
        if (out.bytesWritten() >= CHUNK_BYTES) {
            sink.write(out.take());
        }
    }

    private static int typeCode(QueueView.Type type) {
        return switch (type) {
            case CLASSIC -> 0;
            case QUORUM -> 1;
            case STREAM -> 2;
            case DELAYED ->
                    throw new Check.InvariantViolation(
                            "A delay queue must be stored with its exchange, not as a queue");
        };
    }

    private static QueueView.Type typeOfCode(long number) {
        return switch ((int) number) {
            case 0 -> QueueView.Type.CLASSIC;
            case 1 -> QueueView.Type.QUORUM;
            case 2 -> QueueView.Type.STREAM;
            default ->
                    throw new Check.InvariantViolation(
                            "Topology snapshot has unknown queue type " + number);
        };
    }

    /// Replaces the state with the snapshot's content.
    static void read(int version, StoredInput section, TopologyState state) {
        Check.that(
                version >= WITHOUT_LIMITS && version <= VERSION,
                "Unsupported topology snapshot version %d",
                version);
        TopologyFieldReader in = new TopologyFieldReader(section);
        state.clear();
        state.revision = in.number();
        state.lastQueueId = in.number();
        for (int remaining = in.count(); remaining > 0; remaining--) {
            readVhost(in, state);
        }
        for (int remaining = in.count(); remaining > 0; remaining--) {
            PermissionView each =
                    new PermissionView(in.text(), in.text(), in.text(), in.text(), in.text());
            state.permissions.put(new PermissionKey(each.user(), each.vhost()), each);
        }
        for (int remaining = in.count(); remaining > 0; remaining--) {
            TopicPermissionView each =
                    new TopicPermissionView(in.text(), in.text(), in.text(), in.text(), in.text());
            state.topicPermissions.put(
                    new TopicPermissionKey(each.user(), each.vhost(), each.exchange()), each);
        }
        if (version > WITHOUT_LIMITS) {
            readLimits(in, state);
        }
        if (version > WITHOUT_INCARNATIONS) {
            for (int remaining = in.count(); remaining > 0; remaining--) {
                String name = in.text();
                Check.present(
                                state.vhost(name),
                                "Topology snapshot has an incarnation for unknown vhost '%s'",
                                name)
                        .incarnation(in.number());
            }
        }
        if (version > WITHOUT_TAGS) {
            readProfiles(in, state);
        }
        Check.that(!in.hasMore(), "Trailing bytes after the topology snapshot");
    }

    private static void readLimits(TopologyFieldReader in, TopologyState state) {
        for (int remaining = in.count(); remaining > 0; remaining--) {
            String name = in.text();
            VhostState vhost =
                    Check.present(
                            state.vhost(name),
                            "Topology snapshot has limits for unknown vhost '%s'",
                            name);
            String key = in.text();
            VhostLimit limit =
                    Check.present(
                            VhostLimit.of(key),
                            "Topology snapshot has unknown vhost limit '%s'",
                            key);
            vhost.limits().put(limit, in.number());
        }
        for (int remaining = in.count(); remaining > 0; remaining--) {
            String user = in.text();
            String key = in.text();
            UserLimit limit =
                    Check.present(
                            UserLimit.of(key),
                            "Topology snapshot has unknown user limit '%s'",
                            key);
            state.userLimits
                    .computeIfAbsent(user, name -> new EnumMap<>(UserLimit.class))
                    .put(limit, in.number());
        }
    }

    private static void readVhost(TopologyFieldReader in, TopologyState state) {
        String name = in.text();
        VhostState vhost = state.newVhost(name, VhostProfile.NONE.withDescription(in.text()));
        vhost.lastBindingNumber(in.number());
        readPolicies(in, vhost, false);
        readPolicies(in, vhost, true);
        for (int remaining = in.count(); remaining > 0; remaining--) {
            vhost.add(readExchange(in, name));
        }
        for (int remaining = in.count(); remaining > 0; remaining--) {
            vhost.add(readQueue(in, name));
        }
        for (int remaining = in.count(); remaining > 0; remaining--) {
            readBinding(in, vhost);
        }
    }

    private static void readPolicies(TopologyFieldReader in, VhostState vhost, boolean operator) {
        for (int remaining = in.count(); remaining > 0; remaining--) {
            vhost.policies()
                    .put(
                            new PolicyView(
                                    vhost.name(),
                                    in.text(),
                                    in.text(),
                                    in.text(),
                                    (int) in.number(),
                                    in.table(),
                                    operator));
        }
    }

    private static ExchangeView readExchange(TopologyFieldReader in, String vhost) {
        String name = in.text();
        String type = in.text();
        boolean durable = in.flag();
        boolean autoDelete = in.flag();
        boolean internal = in.flag();
        FieldTable arguments = in.table();
        return new ExchangeView(
                vhost,
                name,
                type,
                Check.present(
                        ExchangeRules.routing(type, arguments),
                        "Topology snapshot has unknown exchange type %s",
                        type),
                type.equals(ExchangeRules.DELAYED)
                        ? ExchangeRules.delayQueue(
                                in.number(), (int) in.number(), vhost, name, durable)
                        : null,
                durable,
                autoDelete,
                internal,
                arguments,
                "",
                "");
    }

    private static QueueView readQueue(TopologyFieldReader in, String vhost) {
        long id = in.number();
        int group = (int) in.number();
        return new QueueView(
                id,
                group,
                vhost,
                in.text(),
                typeOfCode(in.number()),
                in.flag(),
                in.flag(),
                in.text(),
                in.table(),
                QueueSettings.DEFAULT,
                "",
                "");
    }

    private static void readBinding(TopologyFieldReader in, VhostState vhost) {
        long number = in.number();
        String source = in.text();
        String destination = in.text();
        boolean toExchange = in.flag();
        String routingKey = in.text();
        FieldTable arguments = in.table();
        vhost.add(
                new BindingView(
                        vhost.name(),
                        source,
                        destination,
                        toExchange,
                        routingKey,
                        arguments,
                        BindingPropertiesKey.of(routingKey, arguments)),
                number);
    }
}

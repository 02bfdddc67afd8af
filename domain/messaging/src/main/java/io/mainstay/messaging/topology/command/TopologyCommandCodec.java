package io.mainstay.messaging.topology.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.api.ScheduledDelivery;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChange;
import io.mainstay.messaging.topology.command.TopologyCommand.ApplyChangeIf;
import io.mainstay.messaging.topology.command.TopologyCommand.Boot;
import io.mainstay.messaging.topology.command.TopologyCommand.ConnectionClosed;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclarePlacedQueue;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclareSingleReplicaQueue;
import io.mainstay.messaging.topology.command.TopologyCommand.RenameGroup;
import io.mainstay.messaging.topology.rules.QueueRules;

import java.util.List;
import java.util.Set;

/// Encodes a [TopologyCommand]. A [TopologyChange] for the whole cluster is written alone, so the numbers
/// here and its tags are one sequence.
final class TopologyCommandCodec {

    /// The format level from which commands include their node id.
    private static final int NODE_ID_LEVEL = 2;

    /// The format level from which a virtual host has tags and a default queue type.
    private static final int VHOST_PROFILE_LEVEL = 2;

    private static final int BOOT = 1;
    private static final int CONNECTION_CLOSED = 2;
    private static final int DECLARE_NODE_LOCAL_QUEUE = 21;
    private static final int BOOT_ALONE = 22;
    private static final int BOOT_WITH_PEERS = 24;
    private static final int DECLARE_SINGLE_REPLICA_QUEUE = 25;
    private static final int DECLARE_PLACED_QUEUE = 26;
    private static final int RENAME_GROUP = 27;
    private static final int APPLY_CHANGE_IF = 28;

    private static final Set<Integer> OWN_NUMBERS =
            Set.of(
                    BOOT,
                    CONNECTION_CLOSED,
                    DECLARE_NODE_LOCAL_QUEUE,
                    BOOT_ALONE,
                    BOOT_WITH_PEERS,
                    DECLARE_SINGLE_REPLICA_QUEUE,
                    DECLARE_PLACED_QUEUE,
                    RENAME_GROUP,
                    APPLY_CHANGE_IF);

    private static final FieldCodec<TopologyChange> CHANGE = FieldCodec.of(TopologyChange.class);
    private static final FieldCodec<ApplyChangeIf> CHANGE_IF = FieldCodec.of(ApplyChangeIf.class);

    private TopologyCommandCodec() {}

    /// Returns the format level of a command's encoding, which is stored with it in the log.
    static int levelOf(TopologyCommand command) {
        return switch (command) {
            case Boot(int _, boolean alone) -> alone ? NODE_ID_LEVEL : FormatLevel.AUTHORITIES;
            case DeclareSingleReplicaQueue _ -> FormatLevel.TOOLS;
            case DeclarePlacedQueue _, RenameGroup _ -> FormatLevel.V0_3;
            case ApplyChangeIf _ -> FormatLevel.V0_4;
            case ConnectionClosed _ -> FormatLevel.FIRST;
            case ApplyChange(int _, PutVhost vhost) ->
                    PutVhostCodec.hasDescriptionOnly(vhost)
                            ? FormatLevel.FIRST
                            : VHOST_PROFILE_LEVEL;
            case ApplyChange(int _, DeclareExchange exchange)
                    when exchange.equals(ScheduledDelivery.declaration(exchange.vhost())) ->
                    FormatLevel.V0_3;
            case ApplyChange(int _, TopologyChange change) ->
                    Math.max(CHANGE.levelOf(change), isNodeLocal(change) ? NODE_ID_LEVEL : 0);
        };
    }

    private static boolean isNodeLocal(TopologyChange change) {
        return change instanceof DeclareQueue queue && !QueueRules.isDurable(queue);
    }

    static void write(FieldWriter out, TopologyCommand command) {
        switch (command) {
            case Boot(int node, boolean alone) ->
                    out.number(alone ? BOOT_ALONE : BOOT_WITH_PEERS).number(node);
            case RenameGroup(int from, int to) -> out.number(RENAME_GROUP).number(from).number(to);
            case ConnectionClosed(String owner) -> out.number(CONNECTION_CLOSED).text(owner);
            case DeclarePlacedQueue(int factor, List<Integer> avoided, DeclareQueue queue) -> {
                FieldCodec.INT.writeAll(out.number(DECLARE_PLACED_QUEUE).number(factor), avoided);
                CHANGE.write(out, queue);
            }
            case DeclareSingleReplicaQueue(int node, DeclareQueue queue) ->
                    CHANGE.write(out.number(DECLARE_SINGLE_REPLICA_QUEUE).number(node), queue);
            case ApplyChangeIf change -> CHANGE_IF.write(out.number(APPLY_CHANGE_IF), change);
            case ApplyChange(int node, TopologyChange change) -> {
                if (isNodeLocal(change)) {
                    out.number(DECLARE_NODE_LOCAL_QUEUE).number(node);
                }
                CHANGE.write(out, change);
            }
        }
    }

    static TopologyCommand read(FieldReader in) {
        if (!OWN_NUMBERS.contains((int) in.peek())) {
            return new ApplyChange(TopologyCommand.FIRST_NODE, CHANGE.read(in));
        }
        int kind = (int) in.number();
        return switch (kind) {
            case BOOT -> new Boot(TopologyCommand.FIRST_NODE);
            case BOOT_ALONE -> new Boot((int) in.number());
            case BOOT_WITH_PEERS -> new Boot((int) in.number(), false);
            case CONNECTION_CLOSED -> new ConnectionClosed(in.text());
            case DECLARE_SINGLE_REPLICA_QUEUE ->
                    new DeclareSingleReplicaQueue(
                            (int) in.number(), (DeclareQueue) CHANGE.read(in));
            case RENAME_GROUP -> new RenameGroup((int) in.number(), (int) in.number());
            case DECLARE_PLACED_QUEUE ->
                    new DeclarePlacedQueue(
                            (int) in.number(),
                            FieldCodec.INT.readAll(in),
                            (DeclareQueue) CHANGE.read(in));
            case APPLY_CHANGE_IF -> CHANGE_IF.read(in);
            case DECLARE_NODE_LOCAL_QUEUE -> new ApplyChange((int) in.number(), CHANGE.read(in));
            default -> throw new Check.InvariantViolation("Unknown topology command kind " + kind);
        };
    }
}

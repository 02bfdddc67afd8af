package io.mainstay.kernel.placement;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;
import java.util.List;

/// A change of the [DataGroups], in the log of `meta`. A command with a `version` takes effect only
/// if the group still has that [version][DataGroup#version].
public sealed interface DataGroupCommand {
    int LEVEL = FormatLevel.V0_3;

    /// From a node: reports whether it may host replicas.
    record RegisterNode(int node, boolean acceptsReplicas) implements DataGroupCommand {}

    int REGISTER_NODE = 1;

    record SetMinFactor(int factor) implements DataGroupCommand {}

    int SET_MIN_FACTOR = 2;

    /// Asks the controller to keep groups with this replication factor from now on.
    record RequestFactor(int factor) implements DataGroupCommand {}

    int REQUEST_FACTOR = 3;

    /// From a group's leader: records the present voters as the intent. From the controller: names
    /// the replica from which a group without a majority continues.
    record Adopt(int group, long version, List<Integer> voters, int leader)
            implements DataGroupCommand {}

    int ADOPT = 4;

    /// From the controller: adds a group with an unused id, which `leader` bootstraps.
    record Create(int group, int factor, List<Integer> replicas, int leader)
            implements DataGroupCommand {}

    int CREATE = 5;

    /// From the controller: sets the wanted replicas and the preferred leader of an active group.
    record Assign(int group, long version, List<Integer> replicas, int leader)
            implements DataGroupCommand {}

    int ASSIGN = 6;

    /// From a node: its new replica is complete and may become a voter.
    record CaughtUp(int group, long version, int node) implements DataGroupCommand {}

    int CAUGHT_UP = 7;

    /// From a group's leader: the committed voters are the wanted replicas.
    record CompleteMove(int group, long version) implements DataGroupCommand {}

    int COMPLETE_MOVE = 8;

    /// From the controller: deletes a group unless it has become active.
    record CancelCreate(int group) implements DataGroupCommand {}

    int CANCEL_CREATE = 9;

    /// From the controller: no member of the cluster has a replica of the group.
    record MarkLost(int group, long version) implements DataGroupCommand {}

    int MARK_LOST = 10;

    /// Sets [DataGroups#rebalancing].
    record SetRebalancing(boolean requested) implements DataGroupCommand {}

    int SET_REBALANCING = 11;

    /// From any node: like [Create], for a [reserved][DataGroups#reserved] group.
    record CreateReserved(int group, int factor, List<Integer> replicas, int leader)
            implements DataGroupCommand {}

    int CREATE_RESERVED = 12;

    /// From the controller: adds a group to [DataGroups#large], or removes it.
    record SetLarge(int group, boolean isLarge) implements DataGroupCommand {}

    int SET_LARGE = 13;

    /// Encodes the kind, then the fields.
    static ByteBuffer encode(DataGroupCommand command) {
        FieldWriter out = new FieldWriter(32);
        switch (command) {
            case RegisterNode(int node, boolean accepts) ->
                    out.number(REGISTER_NODE).number(node).flag(accepts);
            case SetMinFactor(int factor) -> out.number(SET_MIN_FACTOR).number(factor);
            case RequestFactor(int factor) -> out.number(REQUEST_FACTOR).number(factor);
            case Adopt(int group, long version, List<Integer> voters, int leader) ->
                    DataGroup.writeNumbers(out.number(ADOPT).number(group).number(version), voters)
                            .number(leader);
            case Create(int group, int factor, List<Integer> replicas, int leader) ->
                    DataGroup.writeNumbers(
                                    out.number(CREATE).number(group).number(factor), replicas)
                            .number(leader);
            case Assign(int group, long version, List<Integer> replicas, int leader) ->
                    DataGroup.writeNumbers(
                                    out.number(ASSIGN).number(group).number(version), replicas)
                            .number(leader);
            case CaughtUp(int group, long version, int node) ->
                    out.number(CAUGHT_UP).number(group).number(version).number(node);
            case CompleteMove(int group, long version) ->
                    out.number(COMPLETE_MOVE).number(group).number(version);
            case SetRebalancing(boolean requested) ->
                    out.number(SET_REBALANCING).number(requested ? 1 : 0);
            case CreateReserved(int group, int factor, List<Integer> replicas, int leader) ->
                    DataGroup.writeNumbers(
                                    out.number(CREATE_RESERVED).number(group).number(factor),
                                    replicas)
                            .number(leader);
            case SetLarge(int group, boolean isLarge) ->
                    out.number(SET_LARGE).number(group).flag(isLarge);
            case CancelCreate(int group) -> out.number(CANCEL_CREATE).number(group);
            case MarkLost(int group, long version) ->
                    out.number(MARK_LOST).number(group).number(version);
        }
        return out.finish();
    }

    /// Decodes a command. Fails a check if the bytes are not one.
    static DataGroupCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        FieldReader in = new FieldReader(bytes);
        int kind = (int) in.number();
        int subject = (int) in.number();
        return switch (kind) {
            case REGISTER_NODE -> new RegisterNode(subject, in.flag());
            case SET_MIN_FACTOR -> new SetMinFactor(subject);
            case REQUEST_FACTOR -> new RequestFactor(subject);
            case ADOPT ->
                    new Adopt(subject, in.number(), DataGroup.readNumbers(in), (int) in.number());
            case CREATE ->
                    new Create(
                            subject,
                            (int) in.number(),
                            DataGroup.readNumbers(in),
                            (int) in.number());
            case ASSIGN ->
                    new Assign(subject, in.number(), DataGroup.readNumbers(in), (int) in.number());
            case CAUGHT_UP -> new CaughtUp(subject, in.number(), (int) in.number());
            case COMPLETE_MOVE -> new CompleteMove(subject, in.number());
            case CANCEL_CREATE -> new CancelCreate(subject);
            case MARK_LOST -> new MarkLost(subject, in.number());
            case SET_REBALANCING -> new SetRebalancing(subject != 0);
            case CREATE_RESERVED ->
                    new CreateReserved(
                            subject,
                            (int) in.number(),
                            DataGroup.readNumbers(in),
                            (int) in.number());
            case SET_LARGE -> new SetLarge(subject, in.flag());
            default -> throw new Check.InvariantViolation("unknown data group command " + kind);
        };
    }
}

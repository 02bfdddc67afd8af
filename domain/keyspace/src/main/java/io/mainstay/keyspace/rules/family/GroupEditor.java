package io.mainstay.keyspace.rules.family;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamId;
import io.mainstay.keyspace.view.StreamValue;

import java.util.Objects;

/// The working copy of a consumer group during one command of one of its consumers.
final class GroupEditor {

    /// A change of a pending entry updates three trees.
    private static final int WRITES_PER_PENDING = 3;

    private final Execution execution;
    private final byte[] key;
    private final StreamValue stream;
    private final Bytes consumerName;
    private StreamGroup group;

    /// Opens an existing group, and creates the consumer if it is new.
    GroupEditor(Execution execution, byte[] key, byte[] groupName, byte[] consumerName) {
        execution.budget().chargeCopy((long) groupName.length + consumerName.length);
        this.execution = execution;
        this.key = key;
        this.stream = execution.get(key, StreamValue.EMPTY);
        this.consumerName = new Bytes(consumerName);
        this.group = require(stream, key, groupName, "");
        if (group.consumer(this.consumerName) == null) {
            group =
                    group.withConsumer(
                            new StreamGroup.Consumer(
                                    this.consumerName,
                                    execution.timeMs(),
                                    StreamGroup.UNKNOWN,
                                    CountedTree.empty()));
            execution.notify(NotifyFlags.STREAM, "xgroup-createconsumer", key);
        }
    }

    static StreamGroup require(
            StreamValue stream, byte[] key, byte[] groupName, String errorSuffix) {
        StreamGroup group = stream.group(new Bytes(groupName));
        if (group == null) {
            throw new CommandException(
                    "NOGROUP No such key '%s' or consumer group '%s'%s"
                            .formatted(Bytes.latin1(key), Bytes.latin1(groupName), errorSuffix));
        }
        return group;
    }

    /// Removes a pending entry, and charges for it.
    static StreamGroup release(Budget budget, StreamGroup group, StreamId id) {
        StreamGroup.Pending pending = group.findPending(id);
        if (pending == null) {
            return group;
        }
        charge(budget, pending.owner());
        return group.withoutPending(id);
    }

    private static void charge(Budget budget, Bytes owner) {
        budget.chargeWrites(WRITES_PER_PENDING);
        budget.chargeCopy(owner.array().length);
    }

    StreamValue stream() {
        return stream;
    }

    StreamGroup group() {
        return group;
    }

    StreamGroup.Consumer consumer() {
        return Objects.requireNonNull(group.consumer(consumerName));
    }

    void moveTo(StreamId id, long entriesRead) {
        group = group.withPosition(id, entriesRead);
    }

    void assign(StreamId id, long deliveredMs, long deliveries) {
        release(id);
        charge(execution.budget(), consumerName);
        group = group.withPending(id, consumerName, deliveredMs, deliveries);
    }

    void release(StreamId id) {
        group = release(execution.budget(), group, id);
    }

    /// Stores the group.
    ///
    /// @param wasActive whether the consumer took over any entries
    void save(boolean wasActive) {
        StreamGroup.Consumer old = consumer();
        long now = execution.timeMs();
        group =
                group.withConsumer(
                        new StreamGroup.Consumer(
                                old.name(), now, wasActive ? now : old.activeMs(), old.pending()));
        execution.updateGroups(key, stream.withGroup(group));
    }
}

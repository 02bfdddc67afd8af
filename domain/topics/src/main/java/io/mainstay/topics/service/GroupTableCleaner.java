package io.mainstay.topics.service;

import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.command.ConsumerGroupCommand;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.state.ConsumerGroupsMachine;

import java.util.function.Supplier;

/// Drops the consumer group tables of deleted namespaces, in the raft groups that this node leads.
record GroupTableCleaner(
        ReplicatedService<ConsumerGroupsMachine, Boolean> tables, Supplier<TopicsView> topics) {

    void tick() {
        for (Replica<ConsumerGroupsMachine, Boolean> replica : tables.locals()) {
            if (replica.isLeader()) {
                replica.group().execute(() -> dropDeleted(replica), () -> {});
            }
        }
    }

    private void dropDeleted(Replica<ConsumerGroupsMachine, Boolean> leader) {
        for (int table : leader.machine().partitions()) {
            if (ConsumerGroupCoordinator.isDeleted(table, topics.get())) {
                ConsumerGroupCommand drop = ConsumerGroupCommand.drop(table);
                tables.write(
                        leader.id(),
                        new EncodedCommand(drop.level(), drop.encode(), true),
                        _ -> {});
            }
        }
    }
}

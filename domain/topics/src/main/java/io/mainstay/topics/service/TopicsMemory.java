package io.mainstay.topics.service;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.state.AclsMachine;
import io.mainstay.topics.state.ConsumerGroupsMachine;
import io.mainstay.topics.state.GroupSettingsMachine;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.state.QueueLocksMachine;
import io.mainstay.topics.state.QuotasMachine;
import io.mainstay.topics.state.SharesMachine;

import java.util.Collection;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;

/// Charges the state of this domain, other than the topics themselves, to the node's memory tree.
/// The state in data raft groups counts only on the nodes with their replicas.
record TopicsMemory(MemoryTree tree, TopicServices data) {
    void chargeConsumerGroups(GroupSettingsMachine settings) {
        StoreMemory memory = tree.store(StoreKind.TOPICS);
        Collection<ConsumerGroupsMachine> tables = machinesOf(data.consumerGroups());
        memory.alsoMeasureWith(
                () -> tables.stream().mapToLong(ConsumerGroupsMachine::heapBytes).sum());
        memory.alsoMeasure(List.of(settings), GroupSettingsMachine::heapBytes);
        memory.alsoMeasure(machinesOf(data.shares()), SharesMachine::heapBytes);
        memory.alsoMeasure(machinesOf(data.queueLocks()), QueueLocksMachine::heapBytes);
    }

    void chargeProducers(Supplier<TopicsView> topics) {
        StoreMemory memory = tree.store(StoreKind.PRODUCERS);
        Collection<PartitionsMachine> partitions = machinesOf(data.partitions());
        memory.alsoMeasureWith(
                () -> partitions.stream().mapToLong(PartitionsMachine::producerBytes).sum());
        memory.measureNamespacesWith(
                sink -> partitions.forEach(each -> report(each, topics.get(), sink)));
        memory.alsoMeasure(machinesOf(data.producers()), ProducerTransactionsMachine::heapBytes);
    }

    private static void report(
            PartitionsMachine partitions, TopicsView topics, ObjLongConsumer<String> sink) {
        partitions
                .producerBytesByPartition()
                .forEach(
                        (partition, bytes) -> {
                            if (topics.topicOf(partition) instanceof TopicView topic) {
                                sink.accept(topic.namespace(), bytes);
                            }
                        });
    }

    void chargeAccess(AclsMachine acls, QuotasMachine quotas) {
        StoreMemory memory = tree.store(StoreKind.ACCESS);
        memory.alsoMeasure(List.of(acls), AclsMachine::heapBytes);
        memory.alsoMeasureWith(quotas::heapBytes);
    }

    private static <M extends StateMachine<?, R>, R> Collection<M> machinesOf(
            ReplicatedService<M, R> service) {
        return service.perReplica(replica -> replica.machine()).values();
    }
}

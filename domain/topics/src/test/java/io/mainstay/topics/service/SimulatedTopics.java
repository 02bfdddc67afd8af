package io.mainstay.topics.service;

import static io.mainstay.topics.service.SimulatedBroker.MS;

import io.mainstay.common.NamespaceName;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;

/// Runs the production topic services with one topic on each simulated node. Subclasses add clients.
public abstract class SimulatedTopics implements SimWorkload {
    private final Map<SimHost, SimulatedBroker> byHost = new IdentityHashMap<>();
    private final SimulatedRpcNetwork links = new SimulatedRpcNetwork();
    private boolean isHealed;

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        return byHost.computeIfAbsent(host, life -> new SimulatedBroker(life, false))
                .machines(group);
    }

    @Override
    public void onNodeStarted(SimHost host) {
        SimulatedBroker broker = brokerOf(host);
        byHost.keySet().removeIf(other -> other.node() == host.node() && !other.equals(host));
        broker.start(new PeerRpc(links.link(host)));
        host.every(
                100 * MS,
                () -> {
                    if (!isHealed && host.random().nextInt(10) == 0) {
                        broker.reject(
                                ProposalOutcome.Reason.OVERLOADED, host.random().nextLong(30 * MS));
                    }
                });
    }

    SimulatedBroker brokerOf(SimHost host) {
        return byHost.get(host);
    }

    protected TopicStore storeOf(SimHost host) {
        return brokerOf(host).topicStore;
    }

    protected HeldRecords heldRecordsOf(SimHost host) {
        return brokerOf(host).held;
    }

    protected GroupOffsetStore offsetsOf(SimHost host) {
        return brokerOf(host).groups.in(NamespaceName.DEFAULT).offsetStore();
    }

    protected @Nullable TopicView topicOf(SimHost host) {
        return SimulatedCluster.topic(brokerOf(host));
    }

    /// Returns the record values in a node's replica, by offset.
    protected List<ByteBuffer> valuesOf(SimHost host, int partition) {
        int group = topicOf(host).raftGroups().get(partition);
        PartitionView view =
                brokerOf(host)
                        .partitions
                        .get(group)
                        .partition(topicOf(host).partitionId(partition));
        List<ByteBuffer> values = new ArrayList<>();
        try {
            while (values.size() < view.end()) {
                BatchLocation at = view.batches(values.size(), view.end(), 1).getFirst();
                MemoryRecords.readableRecords(
                                host.group(group).payloads().read(at.address(), at.bytes()).slice())
                        .records()
                        .forEach(record -> values.add(record.value()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return values;
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    protected Map<String, String> topicSettings() {
        return Map.of();
    }

    /// Creates the topic in `meta`; does nothing in the other raft groups.
    @Override
    public Command command(int group, long number, RandomGenerator random) {
        var create =
                new TopicChange.Create(
                        SimulatedCluster.TOPIC, SimulatedCluster.PARTITIONS, topicSettings());
        return GroupKind.META.has(group)
                ? new Command(
                        MachineId.TOPICS,
                        FormatLevel.V0_3,
                        TopicMetadataCommand.CODEC.encode(
                                new TopicMetadataCommand.Change(new UUID(7, 7), create)))
                : new Command(
                        MachineId.LOGS,
                        PartitionCommandCodec.LEVEL,
                        PartitionCommandCodec.delete(0));
    }

    @Override
    public void onHealed() {
        isHealed = true;
    }

    protected boolean isHealed() {
        return isHealed;
    }
}

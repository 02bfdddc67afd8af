package io.mainstay.topics.coordinator;

import io.mainstay.common.NamespaceName;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.platform.Platform;
import io.mainstay.topics.api.ConditionalOffsets;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.PartitionAssignment;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ShareProgressStore;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.coordinator.GroupCoordinatorPartition.Leadership;
import io.mainstay.topics.state.ConsumerGroupsMachine;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.util.timer.TimerTask;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/// Runs Kafka's group coordinator for one namespace, for the partitions of its [#TOPIC] that this
/// node leads. It sees only that namespace's topics, so no name in a request, a subscription or an
/// assignment needs translation.
///
/// A consumer group's name determines its partition. The coordinator's records are stored in a
/// table in that partition's raft group; see [GroupCoordinatorPartition].
public final class ConsumerGroupCoordinator {

    /// The internal topic whose partitions map consumer groups to raft groups. It is created with
    /// the first consumer group.
    public static final String TOPIC = "__consumer_offsets";

    /// The partitions in the namespace `default`. Must never change, because a group's name is
    /// hashed to a partition.
    public static final int PARTITIONS = 16;

    /// The partitions in other namespaces. There are fewer, because Kafka's runtime keeps a write
    /// buffer of up to 1 MiB for each. Must never change.
    static final int NAMESPACE_PARTITIONS = 4;

    private static final long BACKOFF_MS = 20;

    private final String namespace;
    private final TopicStore topicStore;
    private final CoordinatorPartitions coordinatorPartitions;

    /// The raft groups that this node leads, by id.
    private final Map<Integer, LeaderContext<ConsumerGroupsMachine, Boolean>> ledGroups;

    private final List<GroupCoordinatorPartition> partitions = new ArrayList<>();
    private final CoordinatorTimer timer;
    private final CoordinatorEventQueue events;

    private final CoordinatorAssembly coordinator;
    private final OffsetRequestHandler offsets;
    private final GroupRequestRouter requests;
    final GroupOffsetService offsetService;
    final ConditionalOffsetService conditionalService;

    /// `null` if there are no other nodes.
    private final @Nullable ClusterConsumerGroupAdmin clusterAdmin;

    /// The topics that were last passed to the coordinator.
    private volatile TopicsView knownTopics = TopicsView.NONE;

    private long imageVersion;

    /// The replicated state that the coordinator uses.
    public record Storage(
            RaftGroup meta,
            ReplicatedService<ConsumerGroupsMachine, Boolean> tables,
            LeaderCalls leaders) {}

    /// The coordinator's threads. Each runs its tasks in order, one at a time.
    ///
    /// @param events handles requests; an offset commit takes microseconds on it
    /// @param background loads partitions, and computes the assignments of large groups
    public record Executors(Executor events, Executor background) {}

    /// The dependencies that the coordinators of all namespaces share.
    ///
    /// @param wakeup causes [#tick] to be called within milliseconds
    /// @param rpc calls to other nodes; `null` if there are none
    record Shared(
            Platform platform,
            Executors executors,
            RaftGroup meta,
            LeaderCalls leaders,
            Map<Integer, LeaderContext<ConsumerGroupsMachine, Boolean>> ledGroups,
            TransactionStateStore transactions,
            ShareProgressStore shares,
            Runnable wakeup,
            @Nullable PeerRpc rpc) {}

    /// @param topicStore the topics of the namespace
    /// @param keepsWriteBuffers false to allocate a buffer for each batch of writes
    ConsumerGroupCoordinator(
            String namespace, TopicStore topicStore, Shared shared, boolean keepsWriteBuffers) {
        int partitionCount = partitionsIn(namespace);
        Executors executors = shared.executors;
        PeerRpc rpc = shared.rpc;
        this.namespace = namespace;
        this.ledGroups = shared.ledGroups;
        this.topicStore = topicStore;
        this.coordinatorPartitions = new CoordinatorPartitions(topicStore, TOPIC, partitionCount);
        PlatformTime time = new PlatformTime(shared.platform.clock());
        this.timer = new CoordinatorTimer(time);
        this.events = new CoordinatorEventQueue(executors.events);
        GroupCoordinatorPartition.Context context =
                new GroupCoordinatorPartition.Context(
                        events::execute,
                        executors.background,
                        this::afterBackoff,
                        time,
                        this::service);
        for (int i = 0; i < partitionCount; i++) {
            int index = i;
            partitions.add(
                    new GroupCoordinatorPartition(
                            i,
                            context,
                            () -> isEmpty(index),
                            producer -> abortIfOrphaned(index, producer)));
        }
        CoordinatorStorageAdapter adapter = new CoordinatorStorageAdapter(partitions);
        this.coordinator =
                CoordinatorAssembly.of(
                        partitionCount,
                        keepsWriteBuffers,
                        new CoordinatorAssembly.Parts(
                                time,
                                timer,
                                events,
                                adapter,
                                adapter,
                                new AssignmentExecutor(executors.background),
                                new SharePersister(namespace, shared.shares, topicStore)));
        this.offsets =
                new OffsetRequestHandler(
                        namespace,
                        service(),
                        coordinator.runtime(),
                        events::execute,
                        partitions,
                        shared.meta,
                        topicStore::topics,
                        shared.transactions,
                        new OffsetWriteGuard());
        this.requests = new GroupRequestRouter(service(), offsets);
        this.offsetService =
                new GroupOffsetService(
                        offsets, coordinatorPartitions, shared.leaders, shared.platform.clock());
        this.clusterAdmin =
                rpc == null
                        ? null
                        : new ClusterConsumerGroupAdmin(
                                namespace, rpc, shared.leaders, localAdmin(), this::coordinator);
        this.conditionalService = new ConditionalOffsetService(offsetService, offsets);
        service().startup(() -> partitionCount);
        timer.setWakeup(shared.wakeup);
    }

    /// Returns the number of partitions of a namespace's [#TOPIC].
    public static int partitionsIn(String namespace) {
        return namespace.equals(NamespaceName.DEFAULT) ? PARTITIONS : NAMESPACE_PARTITIONS;
    }

    /// Returns the id of a partition's table. In `default` it is the partition's index. Topic
    /// numbers start at 1 and are never reused, so the ids of other namespaces are distinct.
    private int tableOf(TopicView topic, int partition) {
        return namespace.equals(NamespaceName.DEFAULT)
                ? partition
                : Math.multiplyExact(topic.number(), PARTITIONS) + partition;
    }

    /// Returns whether a table belonged to a [#TOPIC] that has been deleted with its namespace.
    public static boolean isDeleted(int table, TopicsView cluster) {
        return table >= PARTITIONS
                && cluster.isDeleted((long) (table / PARTITIONS) << Integer.SIZE);
    }

    void onLeadershipChanged() {
        events.execute(this::updateLeadership);
    }

    private GroupCoordinatorService service() {
        return coordinator.service();
    }

    private void abortIfOrphaned(int partition, Producer producer) {
        var unused = offsets.abortIfOrphaned(partition, producer);
    }

    /// @return whether another task is due soon
    boolean tick() {
        return timer.runDueTasks();
    }

    private void afterBackoff(Runnable task) {
        timer.add(
                new TimerTask(BACKOFF_MS) {
                    @Override
                    public void run() {
                        events.execute(task);
                    }
                });
    }

    /// Whether a partition of [#TOPIC] has never had a record.
    private boolean isEmpty(int partition) {
        TopicView topic = knownTopics.topic(TOPIC);
        PartitionOffsets localOffsets =
                topic == null ? null : topicStore.localOffsets(topic, partition);
        return localOffsets == null || localOffsets.end() == 0;
    }

    /// Called with the initial view of the namespace's topics and with each later one, in order.
    void onTopicsChanged(TopicsView view) {
        TopicImage.Delta delta =
                TopicImage.Delta.of(knownTopics, new TopicImage(view, ++imageVersion));
        List<GroupCoordinatorShard.DeletedTopic> deletedTopics =
                knownTopics.all().stream()
                        .filter(topic -> view.topic(topic.id()) == null)
                        .map(
                                topic ->
                                        new GroupCoordinatorShard.DeletedTopic(
                                                TopicImage.idOf(topic), topic.name()))
                        .toList();
        coordinator.onTopicsChanged(delta);
        knownTopics = view;
        if (!deletedTopics.isEmpty()) {
            coordinator
                    .runtime()
                    .<Void>scheduleWriteAllOperation(
                            "topics-deleted", shard -> deleteTopicOffsets(shard, deletedTopics));
        }
        events.execute(this::updateLeadership);
    }

    private static CoordinatorResult<Void, CoordinatorRecord> deleteTopicOffsets(
            GroupCoordinatorShard shard, List<GroupCoordinatorShard.DeletedTopic> deletedTopics) {
        return shard.onTopicsDeleted(deletedTopics);
    }

    /// Called on the apply thread with a group's non-default settings.
    void onSettingsChanged(String group, Map<String, String> settings) {
        Properties all = new Properties();
        all.putAll(settings);
        coordinator.settings().updateGroupConfig(group, all);
    }

    /// Loads the partitions that this node leads, and unloads the others. Event thread.
    private void updateLeadership() {
        TopicView topic = knownTopics.topic(TOPIC);
        if (topic == null) {
            partitions.forEach(partition -> partition.onLeadership(null));
            return;
        }
        for (int i = 0; i < Math.min(partitions.size(), topic.partitions()); i++) {
            var leader = ledGroups.get(topic.raftGroups().get(i));
            partitions
                    .get(i)
                    .onLeadership(
                            leader == null
                                    ? null
                                    : new Leadership(
                                            leader.replica().group(),
                                            leader.replica().machine(),
                                            leader.term(),
                                            tableOf(topic, i),
                                            topic.partitionId(i)));
        }
    }

    /// Creates [#TOPIC] if it does not exist yet.
    ///
    /// @return whether it exists now
    public CompletableFuture<Boolean> ensureTopic() {
        return coordinatorPartitions.ensureTopic();
    }

    /// Commits or discards the offsets of a transaction, on the node that coordinates the
    /// partition.
    ///
    /// @param partition the index in [#TOPIC]
    /// @return whether the outcome is durable
    CompletableFuture<Boolean> endTransaction(int partition, Producer producer, boolean commit) {
        if (topicStore.topics().topic(TOPIC) == null) {
            // The producer stopped before it looked for the group's coordinator.
            return ensureTopic().thenApply(_ -> false);
        }
        int leader = coordinatorPartitions.leaderOf(partition);
        return clusterAdmin == null || leader < 0 || leader == topicStore.nodeId()
                ? offsets.endTransaction(partition, producer, commit)
                : clusterAdmin.endTransaction(
                        leader,
                        new ConsumerGroupRpcs.EndTransactionRequest(partition, producer, commit));
    }

    /// Like [#endTransaction], for a partition that this node is expected to coordinate.
    CompletableFuture<Boolean> endLocalTransaction(ConsumerGroupRpcs.EndTransactionRequest end) {
        return offsets.endTransaction(end.partition(), end.producer(), end.commit());
    }

    /// Returns the id of the node that coordinates a consumer group; -1 if there is currently none.
    public int coordinator(String group) {
        return coordinatorPartitions.leaderOf(partitionOf(group));
    }

    /// The partition of a consumer group.
    int partitionOf(String group) {
        return coordinator.service().partitionFor(group);
    }

    /// Returns the cluster-wide view of consumer groups for the admin API.
    public ConsumerGroupAdmin admin() {
        return clusterAdmin == null ? localAdmin() : clusterAdmin;
    }

    public ConditionalOffsets conditionalOffsets() {
        return conditionalService;
    }

    public GroupOffsetStore offsetStore() {
        return offsetService;
    }

    /// Describes all groups of the cluster, or fails.
    public CompletableFuture<List<ConsumerGroupAdmin.Details>> describeAll() {
        return clusterAdmin == null ? describeLocal() : clusterAdmin.describeAll();
    }

    /// Returns the partitions that the members of these groups hold, or fails.
    public CompletableFuture<List<PartitionAssignment>> assignments(List<String> groups) {
        return clusterAdmin == null
                ? localAdmin().assignments(groups)
                : clusterAdmin.assignments(groups);
    }

    /// Describes the available groups that this node coordinates.
    public CompletableFuture<List<ConsumerGroupAdmin.Details>> describeLocal() {
        return localAdmin().describeAvailable();
    }

    LocalConsumerGroupAdmin localAdmin() {
        return new LocalConsumerGroupAdmin(
                service(), offsets, offsetService, topicStore, this::ensureTopic);
    }

    /// Handles a request from a group member or an admin tool, as a Kafka broker does. The result
    /// may fail with one of Kafka's exceptions.
    ///
    /// @param version the API version of the response
    public CompletableFuture<? extends ApiMessage> handle(
            AuthorizableRequestContext context, AbstractRequest request, short version) {
        return requests.handle(context, request, version);
    }

    /// Like the other overload, for a request that may subscribe by pattern.
    ///
    /// @param isVisible whether the sender may describe a topic; called on any thread
    public CompletableFuture<? extends ApiMessage> handle(
            AuthorizableRequestContext context,
            AbstractRequest request,
            short version,
            Predicate<String> isVisible) {
        return handle(new PatternAuthorizer.Context(context, isVisible), request, version);
    }

    void close() {
        coordinator.service().shutdown();
    }
}

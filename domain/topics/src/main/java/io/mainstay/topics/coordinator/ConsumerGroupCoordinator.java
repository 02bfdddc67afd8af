package io.mainstay.topics.coordinator;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.topics.api.ConsumerGroupAdmin;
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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/// Runs Kafka's group coordinator for the partitions of [#TOPIC] that this node leads.
///
/// A consumer group's name determines its partition. The coordinator's records are stored in a
/// table in that partition's raft group; see [GroupCoordinatorPartition].
public final class ConsumerGroupCoordinator implements AutoCloseable {

    /// The internal topic whose partitions map consumer groups to raft groups. It is created with
    /// the first consumer group.
    public static final String TOPIC = "__consumer_offsets";

    /// Must never change, because a group's name is hashed to a partition.
    public static final int PARTITIONS = 16;

    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration IDLE_TICK = Duration.ofMillis(CoordinatorTimer.IDLE_POLL_MS);
    private static final long BACKOFF_MS = 20;

    private final TopicStore topicStore;
    private final TransactionStateStore transactions;
    private final CoordinatorPartitions coordinatorPartitions;

    /// The raft groups that this node leads, by id.
    private final Map<Integer, LeaderContext<ConsumerGroupsMachine, Boolean>> ledGroups =
            new ConcurrentHashMap<>();

    private final List<GroupCoordinatorPartition> partitions = new ArrayList<>();
    private final CoordinatorTimer timer;
    private final CoordinatorEventQueue events;
    private final Threads.Handle ticker;
    private final CoordinatorAssembly coordinator;
    private final OffsetRequestHandler offsets;
    private final GroupRequestRouter requests;

    /// `null` if there are no other nodes.
    private final @Nullable ClusterConsumerGroupAdmin clusterAdmin;

    /// The topics that were last passed to the coordinator.
    private volatile TopicsView knownTopics = TopicsView.NONE;

    private volatile boolean mirrorsToTopic;
    private long imageVersion;

    /// The replicated state that the coordinator uses.
    public record Storage(
            RaftGroup meta, ReplicatedService<ConsumerGroupsMachine, Boolean> tables) {}

    /// The coordinator's threads. Each runs its tasks in order, one at a time.
    ///
    /// @param events handles requests; an offset commit takes microseconds on it
    /// @param background loads partitions, and computes the assignments of large groups
    public record Executors(Executor events, Executor background) {}

    /// Starts the coordinator. The raft groups must be running.
    ///
    /// @param shares the progress of share groups
    /// @param rpc calls to other nodes; `null` if there are none
    public ConsumerGroupCoordinator(
            Platform platform,
            Executors executors,
            Storage storage,
            TopicStore topicStore,
            TransactionStateStore transactions,
            ShareProgressStore shares,
            @Nullable PeerRpc rpc) {
        this.topicStore = topicStore;
        this.transactions = transactions;
        this.coordinatorPartitions = new CoordinatorPartitions(topicStore, TOPIC, PARTITIONS);
        PlatformTime time = new PlatformTime(platform.clock());
        this.timer = new CoordinatorTimer(time);
        this.events = new CoordinatorEventQueue(executors.events);
        GroupCoordinatorPartition.Context context =
                new GroupCoordinatorPartition.Context(
                        events::execute,
                        executors.background,
                        this::afterBackoff,
                        time,
                        this::service);
        for (int i = 0; i < PARTITIONS; i++) {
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
                        PARTITIONS,
                        new CoordinatorAssembly.Parts(
                                time,
                                timer,
                                events,
                                adapter,
                                adapter,
                                new AssignmentExecutor(executors.background),
                                new SharePersister(shares, topicStore)));
        this.offsets =
                new OffsetRequestHandler(
                        service(),
                        events::execute,
                        partitions,
                        storage.meta,
                        topicStore::topics,
                        transactions);
        this.requests = new GroupRequestRouter(service(), offsets);
        this.clusterAdmin =
                rpc == null
                        ? null
                        : new ClusterConsumerGroupAdmin(
                                rpc,
                                localAdmin(),
                                this::coordinator,
                                coordinatorPartitions::leaders);
        if (rpc != null) {
            rpc.serve(
                    ConsumerGroupRpcs.END_TRANSACTION,
                    (node, end, done) ->
                            offsets.endTransaction(end.partition(), end.producer(), end.commit())
                                    .thenAccept(done));
        }
        service().startup(() -> PARTITIONS);
        storage.tables.onLeader(
                leader -> {
                    int group = leader.replica().id();
                    ledGroups.put(group, leader);
                    events.execute(this::updateLeadership);
                    return () -> {
                        ledGroups.remove(group, leader);
                        events.execute(this::updateLeadership);
                    };
                });
        Threads.Ticker ticking =
                platform.threads()
                        .every("mainstay-consumer-groups-timer", TICK, IDLE_TICK, this::tick);
        this.ticker = ticking;
        timer.setWakeup(ticking::wakeUp);
    }

    private GroupCoordinatorService service() {
        return coordinator.service();
    }

    private void abortIfOrphaned(int partition, Producer producer) {
        var unused = offsets.abortIfOrphaned(partition, producer);
    }

    private boolean tick() {
        if (mirrorsToTopic != transactions.supportsNumberedTransactions()) {
            events.execute(this::updateLeadership);
        }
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

    /// Called on the apply thread with the initial view of topics and with each later one.
    public void onTopicsChanged(TopicsView view) {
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
    public void onSettingsChanged(String group, Map<String, String> settings) {
        Properties all = new Properties();
        all.putAll(settings);
        coordinator.settings().updateGroupConfig(group, all);
    }

    /// Loads the partitions that this node leads, and unloads the others. Event thread.
    private void updateLeadership() {
        mirrorsToTopic = transactions.supportsNumberedTransactions();
        TopicView topic = knownTopics.topic(TOPIC);
        for (int i = 0; topic != null && i < Math.min(PARTITIONS, topic.partitions()); i++) {
            var leader = ledGroups.get(topic.raftGroups().get(i));
            long mirrorPartition =
                    mirrorsToTopic ? topic.partitionId(i) : CoordinatorWriteQueue.NO_MIRROR;
            partitions
                    .get(i)
                    .onLeadership(
                            leader == null
                                    ? null
                                    : new Leadership(
                                            leader.replica().group(),
                                            leader.replica().machine(),
                                            leader.term(),
                                            mirrorPartition));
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
        int leader = coordinatorPartitions.leaderOf(partition);
        return clusterAdmin == null || leader < 0 || leader == topicStore.nodeId()
                ? offsets.endTransaction(partition, producer, commit)
                : clusterAdmin.endTransaction(
                        leader,
                        new ConsumerGroupRpcs.EndTransactionRequest(partition, producer, commit));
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

    private LocalConsumerGroupAdmin localAdmin() {
        return new LocalConsumerGroupAdmin(service(), offsets, topicStore, this::ensureTopic);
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

    @Override
    public void close() {
        ticker.close();
        coordinator.service().shutdown();
    }
}

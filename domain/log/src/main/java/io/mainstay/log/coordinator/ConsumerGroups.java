package io.mainstay.log.coordinator;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.log.api.Groups;
import io.mainstay.log.api.LogPosition;
import io.mainstay.log.api.Logs;
import io.mainstay.log.api.ProducerTransactions.Producer;
import io.mainstay.log.api.ShareTable;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.api.TopicsView;
import io.mainstay.log.coordinator.CoordinatorPartition.Leadership;
import io.mainstay.log.state.ConsumersMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;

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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;

/// Runs Kafka's group coordinator for the partitions of [#TOPIC] that this node leads.
///
/// A group belongs to one partition by its name. The coordinator's records are stored in a table in
/// that partition's raft group; see [CoordinatorPartition].
public final class ConsumerGroups implements AutoCloseable {

    /// Whose partitions say where consumer groups lie. It is made with the first group.
    public static final String TOPIC = "__consumer_offsets";

    /// For ever: a group's name says in which of them it is.
    public static final int PARTITIONS = 16;

    private static final Duration TICK = Duration.ofMillis(20);
    private static final Duration RESTING = Duration.ofMillis(DueTasks.RESTING_MS);
    private static final long BACKOFF_MS = 20;
    private static final int NOT_LED = -1;

    private final Logs logs;
    private final TransactionLog transactions;
    private final Places places;
    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private final List<CoordinatorPartition> partitions = new ArrayList<>();
    private final DueTasks timer;
    private final Events events;
    private final Threads.Handle ticker;
    private final CoordinatorAssembly coordinator;
    private final OffsetRequests offsets;
    private final GroupRequests requests;

    /// `null`: there are no other nodes.
    private final @Nullable GroupsOfAll ofAll;

    /// The topics that the coordinator has been given.
    private volatile TopicsView known = TopicsView.NONE;

    private volatile boolean copiesRecords;
    private long views;

    /// The raft groups of this node.
    ///
    /// @param data the data groups with a replica here
    /// @param machines of each of them, by its id
    public record Storage(
            RaftGroup meta, List<RaftGroup> data, IntFunction<ConsumersMachine> machines) {}

    /// The coordinator's threads. Each runs its tasks in order, one at a time.
    ///
    /// @param events serves requests: an offset commit takes microseconds of it
    /// @param background loads partitions, and computes the assignments of large groups
    public record Executors(Executor events, Executor background) {}

    /// This node's replica of a raft group.
    private final class Replica implements RaftGroup.LeadershipListener {
        private final RaftGroup group;
        private final ConsumersMachine machine;
        private volatile int term = NOT_LED;

        Replica(RaftGroup group, ConsumersMachine machine) {
            this.group = group;
            this.machine = machine;
        }

        @Override
        public void onLeadershipGained(int newTerm) {
            term = newTerm;
            events.execute(ConsumerGroups.this::elect);
        }

        @Override
        public void onLeadershipLost(int oldTerm) {
            term = NOT_LED;
            events.execute(ConsumerGroups.this::elect);
        }
    }

    /// Starts to serve. The raft groups are running.
    ///
    /// @param shares what share groups read
    /// @param questions to other nodes, `null`: there are none
    public ConsumerGroups(
            Platform platform,
            Executors executors,
            Storage storage,
            Logs logs,
            TransactionLog transactions,
            ShareTable shares,
            @Nullable PeerRpc questions) {
        this.logs = logs;
        this.transactions = transactions;
        this.places = new Places(logs, TOPIC, PARTITIONS);
        PlatformTime time = new PlatformTime(platform.clock());
        this.timer = new DueTasks(time);
        this.events = new Events(executors.events);
        CoordinatorPartition.Context context =
                new CoordinatorPartition.Context(
                        events::execute,
                        executors.background,
                        this::afterBackoff,
                        time,
                        this::service);
        for (int i = 0; i < PARTITIONS; i++) {
            int index = i;
            partitions.add(
                    new CoordinatorPartition(
                            i,
                            context,
                            () -> isEmpty(index),
                            producer -> abortIfOrphaned(index, producer)));
        }
        PartitionAdapter adapter = new PartitionAdapter(partitions);
        this.coordinator =
                CoordinatorAssembly.of(
                        PARTITIONS,
                        new CoordinatorAssembly.Parts(
                                time,
                                timer,
                                events,
                                adapter,
                                adapter,
                                new Background(executors.background),
                                new SharePersister(shares, logs)));
        this.offsets =
                new OffsetRequests(
                        service(),
                        events::execute,
                        partitions,
                        storage.meta,
                        logs::topics,
                        transactions);
        this.requests = new GroupRequests(service(), offsets);
        this.ofAll =
                questions == null
                        ? null
                        : new GroupsOfAll(questions, own(), this::coordinator, places::leaders);
        if (questions != null) {
            questions.serve(
                    GroupQuestions.END,
                    (node, end, done) ->
                            offsets.endTransaction(end.partition(), end.producer(), end.commit())
                                    .thenAccept(done));
        }
        service().startup(() -> PARTITIONS);
        for (RaftGroup group : storage.data) {
            replicas.put(group.id(), new Replica(group, storage.machines.apply(group.id())));
        }
        replicas.values().forEach(replica -> replica.group.addListener(replica));
        Threads.Ticker ticking =
                platform.threads()
                        .every("mainstay-consumer-groups-timer", TICK, RESTING, this::tick);
        this.ticker = ticking;
        timer.hurries(ticking::wakeUp);
    }

    private GroupCoordinatorService service() {
        return coordinator.service();
    }

    private void abortIfOrphaned(int partition, Producer producer) {
        var unused = offsets.abortIfOrphaned(partition, producer);
    }

    private boolean tick() {
        if (copiesRecords != transactions.isNumbered()) {
            events.execute(this::elect);
        }
        return timer.run();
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
        TopicView topic = known.topic(TOPIC);
        LogPosition position = topic == null ? null : logs.latest(topic, partition);
        return position == null || position.end() == 0;
    }

    /// Told of each new view of the topics, and of the first one. Apply thread.
    public void topicsChanged(TopicsView view) {
        TopicImage.Delta delta = TopicImage.Delta.of(known, new TopicImage(view, ++views));
        List<GroupCoordinatorShard.DeletedTopic> gone =
                known.all().stream()
                        .filter(topic -> view.topic(topic.id()) == null)
                        .map(
                                topic ->
                                        new GroupCoordinatorShard.DeletedTopic(
                                                TopicImage.idOf(topic), topic.name()))
                        .toList();
        coordinator.topicsChanged(delta);
        known = view;
        if (!gone.isEmpty()) {
            coordinator
                    .runtime()
                    .<Void>scheduleWriteAllOperation(
                            "topics-deleted", shard -> deleted(shard, gone));
        }
        events.execute(this::elect);
    }

    private static CoordinatorResult<Void, CoordinatorRecord> deleted(
            GroupCoordinatorShard shard, List<GroupCoordinatorShard.DeletedTopic> gone) {
        return shard.onTopicsDeleted(gone);
    }

    /// Told of the settings of a group that differ from the usual ones. Apply thread.
    public void settingsChanged(String group, Map<String, String> settings) {
        Properties all = new Properties();
        all.putAll(settings);
        coordinator.settings().updateGroupConfig(group, all);
    }

    /// Coordinates the partitions that are led here, and no others. Event thread.
    private void elect() {
        copiesRecords = transactions.isNumbered();
        TopicView topic = known.topic(TOPIC);
        for (int i = 0; topic != null && i < Math.min(PARTITIONS, topic.partitions()); i++) {
            Replica replica = replicas.get(topic.groups().get(i));
            int term = replica == null ? NOT_LED : replica.term;
            long copy = copiesRecords ? topic.partition(i) : GroupWriteQueue.NO_COPY;
            partitions
                    .get(i)
                    .onLeadership(
                            replica == null || term == NOT_LED
                                    ? null
                                    : new Leadership(replica.group, replica.machine, term, copy));
        }
    }

    /// Makes the place of consumer groups if there is none yet.
    ///
    /// @return whether there is one now
    public CompletableFuture<Boolean> ready() {
        return places.ready();
    }

    /// Lets offsets count that were committed in a transaction, or forgets them: at the node that coordinates those groups.
    ///
    /// @param partition of consumer groups
    /// @return whether that is on the disk
    CompletableFuture<Boolean> endTransaction(int partition, Producer producer, boolean commit) {
        int leader = places.leaderOf(partition);
        return ofAll == null || leader < 0 || leader == logs.node()
                ? offsets.endTransaction(partition, producer, commit)
                : ofAll.end(leader, new GroupQuestions.End(partition, producer, commit));
    }

    /// The node that coordinates a consumer group; -1: nobody does at the moment.
    public int coordinator(String group) {
        return places.leaderOf(partitionOf(group));
    }

    /// The partition of a consumer group.
    int partitionOf(String group) {
        return coordinator.service().partitionFor(group);
    }

    /// For the admin API.
    public Groups known() {
        return ofAll == null ? own() : ofAll;
    }

    private KnownGroups own() {
        return new KnownGroups(service(), offsets, logs, this::ready);
    }

    /// Answers a request of a member or a tool, as a broker of Kafka does; exceptionally with one of its errors.
    ///
    /// @param version of the answer
    public CompletableFuture<? extends ApiMessage> answer(
            AuthorizableRequestContext context, AbstractRequest request, short version) {
        return requests.answer(context, request, version);
    }

    @Override
    public void close() {
        ticker.close();
        coordinator.service().shutdown();
    }
}

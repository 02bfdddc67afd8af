package io.mainstay.log.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.log.api.AppendOutcome;
import io.mainstay.log.api.AppendOutcome.Reason;
import io.mainstay.log.api.LogPosition;
import io.mainstay.log.api.Logs;
import io.mainstay.log.api.ReadOutcome;
import io.mainstay.log.api.RecordSearch;
import io.mainstay.log.api.Replication;
import io.mainstay.log.api.TopicChange;
import io.mainstay.log.api.TopicOutcome;
import io.mainstay.log.api.TopicSetting;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.api.TopicsView;
import io.mainstay.log.api.TransactionalWrite;
import io.mainstay.log.batch.BatchPolicy;
import io.mainstay.log.batch.BatchValidator;
import io.mainstay.log.command.LogCommand.TransactionEnd;
import io.mainstay.log.command.LogCommandCodec;
import io.mainstay.log.coordinator.TransactionLog;
import io.mainstay.log.rules.BatchRules;
import io.mainstay.log.search.RecordSearcher;
import io.mainstay.log.search.TimestampSearch;
import io.mainstay.log.service.ProducerAppends.Checks;
import io.mainstay.log.state.LogMachine;
import io.mainstay.log.state.TopicsMachine;
import io.mainstay.log.view.BatchPlace;
import io.mainstay.log.view.PartitionView;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.platform.WorkerPool;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/// [Logs] over the machines of this node.
public final class LogService implements Logs, AutoCloseable {

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final Duration RETENTION = Duration.ofSeconds(30);
    private static final Duration COMPACTION = Duration.ofSeconds(5);
    private static final int READERS = 2;

    /// A codec thread may hold a batch of the largest size twice.
    private static final long HEAP_BYTES_PER_CODEC_THREAD = 256 << 20;

    /// At least two, so that one expensive partition does not hold up all others.
    private static final int CODEC_THREADS =
            Math.clamp(
                    Math.min(
                            Runtime.getRuntime().availableProcessors() / 2,
                            Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CODEC_THREAD),
                    2,
                    8);

    private final Platform platform;
    private final int node;
    private final TopicsMachine topics;
    private final WorkerPool codecs;
    private final ValidationQueue validation;
    private final Function<String, SortedMap<Integer, String>> elsewhere;
    private final ReplicaTracker replicas;
    private final TopicChangeService changes;
    private final Map<Integer, LogGroup> groups = new TreeMap<>();
    private final Map<Integer, MinInSyncGuard> guards = new TreeMap<>();
    private final Watches watches = new Watches();
    private final PartitionKeeper keeper;
    private final List<WorkerPool> workers = new ArrayList<>();
    private final PartitionReader reader;
    private volatile @Nullable ProducerAppends producers;
    private final Threads.Handle ticker;
    private final Threads.Handle retention;
    private final Compaction compaction;
    private final Threads.Handle compacting;

    /// Nothing is served before [#begin]. The groups run.
    ///
    /// @param elsewhere see [Logs#elsewhere]
    /// @param machines of each group of the kind `QUEUES` with a member here, by its id
    LogService(
            Platform platform,
            RaftGroups hosted,
            TopicsMachine topics,
            IntSupplier formatLevel,
            IntFunction<LogMachine> machines,
            Function<String, SortedMap<Integer, String>> elsewhere,
            ReplicaTracker replicas) {
        this.replicas = replicas;
        this.elsewhere = elsewhere;
        this.platform = platform;
        this.node = hosted.nodeId();
        this.topics = topics;
        this.codecs = new WorkerPool(platform.threads(), "mainstay-codec", CODEC_THREADS);
        this.validation = new ValidationQueue(codecs::submit, MAX_QUEUED_BYTES);
        this.keeper = new PartitionKeeper(groups, topics::view);
        this.changes =
                new TopicChangeService(
                        platform, hosted.meta(), topics, formatLevel, keeper, replicas);
        for (int i = 1; i <= READERS; i++) {
            workers.add(new WorkerPool(platform.threads(), "mainstay-log-reader-" + i, 1));
        }
        this.reader = new PartitionReader(workers, new ReadFailures(platform.clock()));
        for (RaftGroup group : hosted.hosted(GroupKind.QUEUES)) {
            LogMachine machine = machines.apply(group.id());
            groups.put(group.id(), new LogGroup(group, machine, keeper::later));
            machine.listener(this::changed);
            MinInSyncGuard guard = new MinInSyncGuard(group, platform.clock());
            guards.put(group.id(), guard);
            group.followerAcks().listen(guard::poll);
        }
        this.ticker = platform.threads().every("mainstay-log-timer", TICK, this::tick);
        this.retention =
                platform.threads()
                        .every(
                                "mainstay-log-retention",
                                RETENTION,
                                new Retention(groups, topics::view, changes::storeMarks)::run);
        this.compaction = new Compaction(groups, topics::view);
        this.compacting =
                platform.threads().every("mainstay-log-compaction", COMPACTION, compaction::run);
    }

    private void tick() {
        keeper.again();
        replicas.poll();
        guards.values().forEach(MinInSyncGuard::poll);
    }

    /// Begins to follow leadership and topics.
    ///
    /// @return false if it is not known within `most` who leads what
    boolean begin(RaftGroup meta, Duration most) throws InterruptedException {
        CountDownLatch told = new CountDownLatch(groups.size() + 1);
        // On the thread that applies: no change of topics is missed, and none comes twice.
        meta.execute(
                () -> {
                    keeper.topicsChanged(topics.view());
                    topics.onChange(keeper::topicsChanged);
                    told.countDown();
                },
                () -> {});
        for (LogGroup group : groups.values()) {
            group.group().addListener(group);
            // Behind the listener's first word.
            group.group().execute(told::countDown, told::countDown);
        }
        return told.await(most.toNanos(), TimeUnit.NANOSECONDS);
    }

    /// Apply thread.
    private void changed(long partition) {
        keeper.changed(partition);
        watches.changed(partition);
    }

    @Override
    public TopicsView topics() {
        return topics.view();
    }

    @Override
    public Replication replication() {
        return replicas;
    }

    @Override
    public int node() {
        return node;
    }

    @Override
    public CompletableFuture<TopicOutcome> check(TopicChange change) {
        return changes.check(change);
    }

    @Override
    public CompletableFuture<TopicOutcome> change(TopicChange change) {
        return changes.change(change);
    }

    /// Must be called before the first [#append].
    void transactions(TransactionLog log) {
        producers = new ProducerAppends(log);
    }

    /// Writes the end of a transaction to a partition, whoever leads it.
    ///
    /// @return whether it is on the disk, or the partition is gone
    CompletableFuture<Boolean> endTransaction(
            long partition, long transaction, boolean commit, ByteBuffer marker) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        TopicsView now = topics.view();
        TopicView topic = now.topic(TopicView.numberOf(partition));
        if (topic == null) {
            done.complete(now.hasSeen(TopicView.numberOf(partition)));
            return done;
        }
        LogGroup group = copy(topic, TopicView.indexOf(partition));
        Leadership leads = group == null ? null : group.leadership();
        if (group == null || leads == null) {
            done.complete(false);
            return done;
        }
        ByteBuffer command =
                LogCommandCodec.append(
                        partition,
                        leads.epoch(),
                        commit ? TransactionEnd.COMMIT : TransactionEnd.ABORT,
                        marker);
        // A producer that was fenced meanwhile has no transaction there.
        group.appendMarker(
                command,
                transaction,
                outcome ->
                        done.complete(
                                outcome instanceof AppendOutcome.Stored
                                        || outcome instanceof AppendOutcome.Duplicate
                                        || (outcome instanceof AppendOutcome.Refused refused
                                                && refused.reason() == Reason.OLD_PRODUCER)));
        return done;
    }

    /// Has a thread do what may take a while, such as to unfold records.
    void submit(Runnable task) {
        workers.getLast().submit(task);
    }

    private @Nullable LogGroup copy(TopicView topic, int partition) {
        return topic.has(partition) ? groups.get(topic.groups().get(partition)) : null;
    }

    @Nullable LogGroup led(TopicView topic, int partition) {
        LogGroup group = copy(topic, partition);
        return group == null || !group.isLed() ? null : group;
    }

    @Override
    public @Nullable LogPosition position(TopicView topic, int partition) {
        LogGroup group = led(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partition(partition));
        return group == null || view == null
                ? null
                : PartitionReader.position(view, group.leaderEpoch());
    }

    @Override
    public @Nullable LogPosition latest(TopicView topic, int partition) {
        LogGroup group = copy(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partition(partition));
        return group == null || view == null
                ? null
                : PartitionReader.position(view, group.leaderEpoch());
    }

    @Override
    public @Nullable Leadership leadership(TopicView topic, int partition) {
        LogGroup group = copy(topic, partition);
        return group == null ? null : group.leadership();
    }

    @Override
    public SortedMap<Integer, String> elsewhere(String head) {
        return elsewhere.apply(head);
    }

    @Override
    public void append(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            boolean minInSync,
            Consumer<AppendOutcome> done) {
        Check.present(producers, "the transaction log")
                .onArrival(topic.partition(partition), batch);
        Consumer<Consumer<AppendOutcome>> write =
                then ->
                        validate(
                                topic,
                                partition,
                                batch,
                                then,
                                (valid, stored) ->
                                        appendValid(topic, partition, valid, transaction, stored));
        if (led(topic, partition) == null) {
            done.accept(notLed(topic, partition));
        } else if (minInSync) {
            guard(topic, partition, write, done);
        } else {
            write.accept(done);
        }
    }

    private void guard(
            TopicView topic,
            int partition,
            Consumer<Consumer<AppendOutcome>> write,
            Consumer<AppendOutcome> done) {
        Check.present(guards.get(topic.groups().get(partition)), "a hosted group")
                .append(topic, () -> replicas.inSyncReplicas(topic, partition).size(), write, done);
    }

    private void appendValid(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable TransactionalWrite transaction,
            Consumer<AppendOutcome> done) {
        Check.present(producers, "the transaction log")
                .append(
                        topic.partition(partition),
                        batch,
                        transaction,
                        (admitted, checks, then) -> write(topic, partition, admitted, checks, then),
                        done);
    }

    /// Passes the batch to store to `next`, or the reason against it to `done`, on any thread.
    private void validate(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Consumer<AppendOutcome> done,
            BiConsumer<ByteBuffer, Consumer<AppendOutcome>> next) {
        int sentBytes = batch.remaining();
        BatchPolicy policy = BatchPolicy.of(topic);
        AppendOutcome refused = BatchRules.refusal(batch, policy.maxBatchBytes());
        if (refused != null) {
            done.accept(refused);
            return;
        }
        validation.submit(
                topic.partition(partition),
                batch,
                policy,
                platform.clock().wallMs(),
                result -> {
                    switch (result) {
                        case BatchValidator.Valid(ByteBuffer valid) ->
                                next.accept(
                                        valid, countingGrowth(valid.remaining() - sentBytes, done));
                        case BatchValidator.Invalid(var refusal) -> done.accept(refusal);
                    }
                });
    }

    private Consumer<AppendOutcome> countingGrowth(int bytes, Consumer<AppendOutcome> done) {
        if (bytes <= 0) {
            return done;
        }
        validation.onExpanded(bytes);
        return outcome -> {
            validation.onExpanded(-bytes);
            done.accept(outcome);
        };
    }

    @Override
    public void appendAnywhere(
            TopicView topic, int partition, ByteBuffer batch, Consumer<AppendOutcome> done) {
        LogGroup group = copy(topic, partition);
        Leadership leads = group == null ? null : group.leadership();
        if (group == null || leads == null) {
            done.accept(notLed(topic, partition));
        } else {
            guard(
                    topic,
                    partition,
                    then ->
                            validate(
                                    topic,
                                    partition,
                                    batch,
                                    then,
                                    (valid, stored) ->
                                            write(
                                                    group,
                                                    leads.epoch(),
                                                    topic,
                                                    partition,
                                                    valid,
                                                    null,
                                                    stored)),
                    done);
        }
    }

    private static AppendOutcome.Refused notLed(TopicView topic, int partition) {
        return topic.has(partition)
                ? new AppendOutcome.Refused(Reason.NOT_LEADER, "another node leads the partition")
                : new AppendOutcome.Refused(Reason.NO_PARTITION, "there is no such partition");
    }

    private void write(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable Checks checks,
            Consumer<AppendOutcome> done) {
        LogGroup group = led(topic, partition);
        if (group == null) {
            done.accept(notLed(topic, partition));
        } else {
            write(group, group.leaderEpoch(), topic, partition, batch, checks, done);
        }
    }

    private static void write(
            LogGroup there,
            int leaderEpoch,
            TopicView topic,
            int partition,
            ByteBuffer batch,
            @Nullable Checks checks,
            Consumer<AppendOutcome> done) {
        there.append(
                topic.partition(partition),
                leaderEpoch,
                batch,
                topic.setting(TopicSetting.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime"),
                checks,
                done);
    }

    @Override
    public void read(Read read, Consumer<ReadOutcome> done) {
        LogGroup group = ledOrTell(read.topic(), read.partition(), done);
        if (group != null) {
            reader.read(group, read, done);
        }
    }

    @Override
    public void readCopy(Read read, Consumer<ReadOutcome> done) {
        LogGroup group = copy(read.topic(), read.partition());
        if (group == null) {
            done.accept(new ReadOutcome.NoPartition());
        } else {
            reader.read(group, read, done);
        }
    }

    @Override
    public CompletableFuture<Optional<TimedOffset>> offsetForTime(
            TopicView topic, int partition, long timeMs) {
        LogGroup group = copy(topic, partition);
        return group == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : timestampSearch(group, topic.partition(partition)).first(timeMs);
    }

    @Override
    public CompletableFuture<Optional<TimedOffset>> offsetOfMaxTimestamp(
            TopicView topic, int partition) {
        LogGroup group = copy(topic, partition);
        return group == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : timestampSearch(group, topic.partition(partition)).highest();
    }

    private TimestampSearch timestampSearch(LogGroup group, long partition) {
        return new TimestampSearch(
                () -> group.machine().partition(partition),
                group.group().payloads(),
                codecs::submit,
                platform.clock());
    }

    @Override
    public long batchTimestamp(TopicView topic, int partition, long offset) {
        LogGroup group = copy(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partition(partition));
        if (view == null || offset < view.start() || !view.isNear(offset)) {
            return -1;
        }
        List<BatchPlace> found = view.batches(offset, offset + 1, 1);
        return found.isEmpty() ? -1 : found.getFirst().newestMs();
    }

    @Override
    public CompletableFuture<RecordSearch.Result> search(RecordSearch search) {
        TopicView topic = search.topic();
        RecordSearcher.Source copy =
                new RecordSearcher.Source() {
                    @Override
                    public void read(long offset, int maxBytes, Consumer<ReadOutcome> done) {
                        readCopy(
                                new Read(topic, search.partition(), offset, maxBytes, false), done);
                    }

                    @Override
                    public CompletableFuture<Long> offsetSince(long timeMs) {
                        LogPosition position = latest(topic, search.partition());
                        long end = position == null ? 0 : position.end();
                        return offsetForTime(topic, search.partition(), timeMs)
                                .thenApply(found -> found.map(TimedOffset::offset).orElse(end));
                    }
                };
        return new RecordSearcher(copy, search, this::submit).begin();
    }

    private @Nullable LogGroup ledOrTell(
            TopicView topic, int partition, Consumer<ReadOutcome> done) {
        LogGroup group = led(topic, partition);
        if (group == null) {
            done.accept(
                    topic.has(partition)
                            ? new ReadOutcome.NotLeader()
                            : new ReadOutcome.NoPartition());
        }
        return group;
    }

    @Override
    public void truncate(
            TopicView topic, int partition, long before, Consumer<AppendOutcome> done) {
        LogGroup group = led(topic, partition);
        if (group == null) {
            done.accept(
                    new AppendOutcome.Refused(
                            Reason.NOT_LEADER, "another node leads the partition"));
            return;
        }
        group.submit(
                LogCommandCodec.truncate(
                        topic.partition(partition), before < 0 ? Long.MAX_VALUE : before),
                true,
                done);
    }

    @Override
    public @Nullable EpochEnd endOfEpoch(TopicView topic, int partition, int epoch) {
        LogGroup group = led(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partition(partition));
        int current = group == null ? -1 : group.leaderEpoch();
        if (view == null || current < 0) {
            return null;
        }
        long[] found = view.endOfEpoch(epoch, current);
        return new EpochEnd((int) found[0], found[1]);
    }

    @Override
    public int epochAt(TopicView topic, int partition, long offset) {
        LogGroup group = led(topic, partition);
        PartitionView view =
                group == null ? null : group.machine().partition(topic.partition(partition));
        if (group == null || view == null) {
            return -1;
        }
        return offset >= view.end() ? group.leaderEpoch() : view.epochOf(offset);
    }

    @Override
    public AutoCloseable watch(Collection<Long> partitions, Runnable changed) {
        return watches.add(partitions, changed);
    }

    @Override
    public void close() {
        ticker.close();
        retention.close();
        compaction.end();
        compacting.close();
        codecs.close();
        workers.forEach(WorkerPool::close);
    }
}

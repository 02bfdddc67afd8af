package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.ShareGroupDelivery;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.api.ShareProgressStore;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.command.ShareCommand;
import io.mainstay.topics.command.ShareCommand.Kind;
import io.mainstay.topics.search.AbortedRecords;
import io.mainstay.topics.share.AbortedRange;
import io.mainstay.topics.share.DeadRecord;
import io.mainstay.topics.share.SharePartitionState;
import io.mainstay.topics.state.SharesMachine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// Implements [ShareGroupDelivery] for the partitions that this node leads, and
/// [ShareProgressStore]. Acquisitions are kept only in memory. An acknowledgement is written to the
/// raft log before the response is sent.
final class ShareGroupService implements ShareGroupDelivery, ShareProgressStore {

    private static final Logger LOG = LoggerFactory.getLogger(ShareGroupService.class);

    private static final Duration TICK = Duration.ofSeconds(1);

    private static final int NO_GROUP = -1;

    /// The maximum number of records written to the dead letter topic at a time.
    private static final int MAX_DEAD_LETTER_BATCH = 500;

    private final Clock clock;
    private final TopicStore topicStore;
    private final GroupSettingStore settings;
    private final ReplicatedService<SharesMachine, Boolean> service;
    private final Map<ShareGroupPartition, LeaderState> leaderStates = new ConcurrentHashMap<>();
    private final PartitionWatchers watches = new PartitionWatchers();
    private final DeadLetterWriter deadLetters;

    /// The leader's state of one share-partition in one term. Its monitor guards the records and
    /// orders their writes to the raft log.
    ///
    /// @param writingDeadLetters true while a write to the dead letter topic is in flight
    private record LeaderState(
            int term, int epoch, SharePartitionState records, AtomicBoolean writingDeadLetters) {}

    ShareGroupService(
            Clock clock,
            ServiceRuntime runtime,
            TopicStore topicStore,
            GroupSettingStore settings,
            DeadLetterWriter deadLetters,
            ReplicatedService<SharesMachine, Boolean> service) {
        this.clock = clock;
        this.settings = settings;
        this.deadLetters = deadLetters;
        this.topicStore = topicStore;
        this.service = service;
        service.onReplica(
                replica -> {
                    replica.machine().listener(watches::notifyChanged);
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
        service.onLeader(
                leader -> {
                    leader.every(TICK, () -> deleteProgressOfDeletedTopics(leader.replica()));
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
        runtime.every(TICK, this::tick);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /// Returns the raft group of the partition, or [#NO_GROUP] if the partition does not exist.
    private int raftGroupOf(ShareGroupPartition key) {
        TopicView topic = topicStore.topics().topic(TopicView.numberOf(key.partition()));
        int index = TopicView.indexOf(key.partition());
        return topic == null || !topic.hasPartition(index)
                ? NO_GROUP
                : topic.raftGroups().get(index);
    }

    private CompletableFuture<Boolean> write(
            Kind kind, ShareGroupPartition key, int term, ShareProgress progress) {
        return write(raftGroupOf(key), kind, key, term, progress);
    }

    private CompletableFuture<Boolean> write(
            int raftGroup, Kind kind, ShareGroupPartition key, int term, ShareProgress progress) {
        if (raftGroup == NO_GROUP) {
            // The progress for a deleted topic is removed in the background.
            return CompletableFuture.completedFuture(kind == Kind.DELETE);
        }
        CompletableFuture<Boolean> applied = new CompletableFuture<>();
        service.write(
                raftGroup,
                EncodedCommand.of(
                        ShareCommand.CODEC,
                        new ShareCommand(kind, key, term, progress),
                        kind != Kind.INITIALIZE),
                result -> applied.complete(result.orElse(false)));
        return applied;
    }

    // --- ShareProgressStore ----------------------------------------------------------------------

    @Override
    public CompletableFuture<Boolean> initialize(ShareGroupPartition key, int epoch, long start) {
        return write(Kind.INITIALIZE, key, 0, new ShareProgress(epoch, start, List.of()));
    }

    @Override
    public CompletableFuture<Boolean> delete(ShareGroupPartition key) {
        return write(Kind.DELETE, key, 0, new ShareProgress(0, 0, List.of()));
    }

    @Override
    public CompletableFuture<Optional<ShareProgress>> progress(ShareGroupPartition key) {
        int raftGroup = raftGroupOf(key);
        if (raftGroup == NO_GROUP) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<Optional<ShareProgress>> progress = new CompletableFuture<>();
        service.read(
                raftGroup,
                PartitionRpcs.SHARE_PROGRESS,
                key,
                result -> {
                    if (result instanceof Result.Applied<List<ShareProgress>>(var found)) {
                        progress.complete(found.stream().findFirst());
                    } else {
                        progress.completeExceptionally(
                                new IOException("The partition has no reachable leader"));
                    }
                });
        return progress;
    }

    private @Nullable ShareProgress localProgress(ShareGroupPartition key) {
        var replica = service.local(raftGroupOf(key));
        return replica == null ? null : replica.machine().progress(key);
    }

    // --- ShareGroupDelivery ----------------------------------------------------------------------

    private static ShareGroupPartition key(String group, TopicView topic, int partition) {
        return new ShareGroupPartition(group, topic.partitionId(partition));
    }

    /// Returns the records with the group's current settings applied. The caller must hold the
    /// state's monitor.
    private SharePartitionState records(ShareGroupPartition key, LeaderState state) {
        return state.records.configure(
                lockMs(key.group()),
                settings.number(key.group(), GroupSetting.SHARE_DELIVERY_LIMIT),
                deadLetters.isEnabled(key.group()));
    }

    @Override
    public int lockMs(String group) {
        return settings.number(group, GroupSetting.SHARE_LOCK_MS);
    }

    @Override
    public boolean isReadCommitted(String group) {
        return settings.value(group, GroupSetting.SHARE_ISOLATION).equals("read_committed");
    }

    /// Returns `null` if another node leads the partition, or the group does not consume it.
    private @Nullable LeaderState loadState(
            ShareGroupPartition key, TopicView topic, int partition) {
        PartitionOffsets offsets = topicStore.leaderOffsets(topic, partition);
        ShareProgress stored = localProgress(key);
        if (offsets == null || stored == null) {
            return null;
        }
        LeaderState cached = leaderStates.get(key);
        if (cached != null
                && cached.term == offsets.leaderEpoch()
                && cached.epoch == stored.epoch()) {
            return cached;
        }
        boolean isFirstRead = stored.start() == ShareProgress.UNKNOWN;
        ShareProgress from =
                isFirstRead
                        ? new ShareProgress(
                                stored.epoch(), initialOffset(key.group(), offsets), List.of())
                        : stored;
        LeaderState created =
                new LeaderState(
                        offsets.leaderEpoch(),
                        stored.epoch(),
                        new SharePartitionState(from),
                        new AtomicBoolean());
        boolean installed =
                cached == null
                        ? leaderStates.putIfAbsent(key, created) == null
                        : leaderStates.replace(key, cached, created);
        if (installed && isFirstRead) {
            // Stores the start offset, so that the next leader starts at the same record.
            write(Kind.UPDATE, key, created.term, from)
                    .thenAccept(applied -> evictIfFailed(applied, key, created));
        }
        return installed ? created : leaderStates.get(key);
    }

    private long initialOffset(String group, PartitionOffsets offsets) {
        return settings.value(group, GroupSetting.SHARE_RESET).equals("earliest")
                ? offsets.start()
                : offsets.end();
    }

    /// Discards the in-memory state if a write may have failed, so that it is reloaded from the
    /// state machine.
    private void evictIfFailed(boolean applied, ShareGroupPartition key, LeaderState state) {
        if (!applied) {
            leaderStates.remove(key, state);
            watches.notifyChanged(key.partition());
        }
    }

    @Override
    public long nextFetchOffset(String group, TopicView topic, int partition) {
        LeaderState state = loadState(key(group, topic, partition), topic, partition);
        PartitionOffsets offsets = topicStore.leaderOffsets(topic, partition);
        if (state == null || offsets == null) {
            return -1;
        }
        synchronized (state) {
            long next =
                    records(key(group, topic, partition), state).nextFetchOffset(offsets.start());
            long end = isReadCommitted(group) ? offsets.stableEnd() : offsets.end();
            return next < end ? next : -1;
        }
    }

    @Override
    public List<AcquiredRange> acquire(
            String group,
            TopicView topic,
            int partition,
            String member,
            long from,
            ReadOutcome.Found found,
            int maxRecords) {
        LeaderState state = loadState(key(group, topic, partition), topic, partition);
        if (state == null) {
            return List.of();
        }
        List<AbortedRange> aborted = AbortedRecords.find(found.records(), found.aborted());
        long to = found.records().nextOffset();
        synchronized (state) {
            return records(key(group, topic, partition), state)
                    .acquire(member, from, to, aborted, maxRecords, nowMs());
        }
    }

    @Override
    public CompletableFuture<AckResult> acknowledge(
            String group, TopicView topic, int partition, String member, List<AckBatch> acks) {
        ShareGroupPartition key = key(group, topic, partition);
        LeaderState state = loadState(key, topic, partition);
        if (state == null) {
            return CompletableFuture.completedFuture(AckResult.LEADER_CHANGED);
        }
        CompletableFuture<Boolean> applied;
        synchronized (state) {
            if (!records(key, state).acknowledge(member, acks, nowMs())) {
                return CompletableFuture.completedFuture(AckResult.NOT_ACQUIRED);
            }
            applied = write(Kind.UPDATE, key, state.term, state.records.progress());
        }
        return applied.thenApply(
                done -> {
                    evictIfFailed(done, key, state);
                    if (done) {
                        writeDeadLetters(key, state);
                    }
                    return done ? AckResult.DONE : AckResult.LEADER_CHANGED;
                });
    }

    /// Writes dead records to the dead letter topic, one batch at a time. After a failure the rest
    /// waits for the next tick.
    private void writeDeadLetters(ShareGroupPartition key, LeaderState state) {
        TopicView topic = topicStore.topics().topic(TopicView.numberOf(key.partition()));
        if (topic == null
                || leaderStates.get(key) != state
                || !state.writingDeadLetters.compareAndSet(false, true)) {
            return;
        }
        List<DeadRecord> dead;
        synchronized (state) {
            dead = state.records.deadRecords(MAX_DEAD_LETTER_BATCH);
        }
        if (dead.isEmpty()) {
            state.writingDeadLetters.set(false);
            return;
        }
        CompletableFuture.completedFuture(dead)
                .thenCompose(each -> deadLetters.write(key, topic, each))
                .whenComplete(
                        (written, failure) -> {
                            if (failure != null) {
                                LOG.error("Cannot write dead letters of {}", key, failure);
                            }
                            if (failure == null && written > 0) {
                                onDeadLettersWritten(key, state, dead.subList(0, written));
                            }
                            state.writingDeadLetters.set(false);
                            if (failure == null && written > 0) {
                                writeDeadLetters(key, state);
                            }
                        });
    }

    private void onDeadLettersWritten(
            ShareGroupPartition key, LeaderState state, List<DeadRecord> written) {
        CompletableFuture<Boolean> applied;
        synchronized (state) {
            records(key, state).onDeadLettered(written);
            applied = write(Kind.UPDATE, key, state.term, state.records.progress());
        }
        applied.thenAccept(done -> evictIfFailed(done, key, state));
    }

    @Override
    public void release(String group, String member) {
        leaderStates.forEach(
                (key, state) -> {
                    if (key.group().equals(group) && releaseAcquired(key, state, member)) {
                        watches.notifyChanged(key.partition());
                        writeDeadLetters(key, state);
                    }
                });
    }

    private boolean releaseAcquired(ShareGroupPartition key, LeaderState state, String member) {
        synchronized (state) {
            return records(key, state).release(member);
        }
    }

    private boolean expireLocks(ShareGroupPartition key, LeaderState state) {
        synchronized (state) {
            return records(key, state).expire(nowMs());
        }
    }

    @Override
    public AutoCloseable watch(List<Long> partitions, Runnable onAvailable) {
        return watches.add(partitions, onAvailable);
    }

    private void tick() {
        TopicsView topics = topicStore.topics();
        leaderStates.forEach(
                (key, state) -> {
                    TopicView topic = topics.topic(TopicView.numberOf(key.partition()));
                    if (topic == null
                            || topicStore.leaderOffsets(topic, TopicView.indexOf(key.partition()))
                                    == null) {
                        leaderStates.remove(key, state);
                        return;
                    }
                    if (expireLocks(key, state)) {
                        watches.notifyChanged(key.partition());
                    }
                    writeDeadLetters(key, state);
                });
    }

    private void deleteProgressOfDeletedTopics(Replica<SharesMachine, Boolean> replica) {
        TopicsView topics = topicStore.topics();
        for (ShareGroupPartition key : replica.machine().all().keySet()) {
            if (topics.isDeleted(key.partition())) {
                write(replica.id(), Kind.DELETE, key, 0, new ShareProgress(0, 0, List.of()));
            }
        }
    }
}

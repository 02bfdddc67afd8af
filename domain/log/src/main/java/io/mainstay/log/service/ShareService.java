package io.mainstay.log.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.log.api.GroupSetting;
import io.mainstay.log.api.GroupSettings;
import io.mainstay.log.api.LogPosition;
import io.mainstay.log.api.Logs;
import io.mainstay.log.api.ReadOutcome;
import io.mainstay.log.api.ShareGroups;
import io.mainstay.log.api.ShareKey;
import io.mainstay.log.api.ShareProgress;
import io.mainstay.log.api.ShareTable;
import io.mainstay.log.api.TopicView;
import io.mainstay.log.api.TopicsView;
import io.mainstay.log.command.ShareCommand;
import io.mainstay.log.command.ShareCommand.Kind;
import io.mainstay.log.search.GivenUpRecords;
import io.mainstay.log.share.DeadRecord;
import io.mainstay.log.share.GivenUp;
import io.mainstay.log.share.SharedRecords;
import io.mainstay.log.state.SharesMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;

/// [ShareGroups] of the partitions that are led here, and the [ShareTable]. Who has which record is in memory; what was settled is in the log before it is answered.
final class ShareService implements ShareGroups, ShareTable, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ShareService.class);

    private static final Duration TICK = Duration.ofSeconds(1);
    private static final long MAX_PENDING_BYTES = 16L << 20;

    /// Records that go to the dead letters together.
    private static final int MOST_DEAD = 500;

    private final Platform platform;
    private final Logs logs;
    private final GroupSettings settings;
    private final Map<Integer, Member> members = new TreeMap<>();
    private final Map<ShareKey, Open> open = new ConcurrentHashMap<>();
    private final Watches watches = new Watches();
    private final DeadLetters deadLetters;
    private final Threads.Handle ticker;

    /// Of a raft group with a copy on this node.
    private record Member(SharesMachine machine, CommandBatcher<Boolean> commands) {}

    /// What the leader knows in one term. Its monitor guards the records, and the order of what is written of them.
    ///
    /// @param buries while dead records are on their way to the dead letters
    private record Open(int term, int epoch, SharedRecords records, AtomicBoolean buries) {}

    private static final class NotTaken implements FailureReplyFactory<Boolean> {
        @Override
        public Boolean rejected(ProposalOutcome.Rejected refused) {
            return false;
        }

        @Override
        public Boolean unknown(String message) {
            return false;
        }
    }

    ShareService(
            Platform platform,
            RaftGroups hosted,
            Logs logs,
            GroupSettings settings,
            DeadLetters deadLetters,
            IntFunction<SharesMachine> machines) {
        this.platform = platform;
        this.settings = settings;
        this.deadLetters = deadLetters;
        this.logs = logs;
        for (RaftGroup group : hosted.hosted(GroupKind.QUEUES)) {
            SharesMachine machine = machines.apply(group.id());
            machine.listener(watches::changed);
            members.put(
                    group.id(),
                    new Member(
                            machine,
                            new CommandBatcher<>(
                                    group, MachineId.SHARES, MAX_PENDING_BYTES, new NotTaken())));
        }
        this.ticker = platform.threads().every("mainstay-share-groups", TICK, this::tick);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(platform.clock().nanoTime());
    }

    private @Nullable Member member(ShareKey key) {
        TopicView topic = logs.topics().topic(TopicView.numberOf(key.partition()));
        int index = TopicView.indexOf(key.partition());
        return topic == null || !topic.has(index) ? null : members.get(topic.groups().get(index));
    }

    private CompletableFuture<Boolean> write(
            Member member, Kind kind, ShareKey key, int term, ShareProgress progress) {
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        member.commands.submit(
                ShareCommand.LEVEL,
                new ShareCommand(kind, key, term, progress).encode(),
                kind != Kind.BEGIN,
                taken::complete);
        return taken;
    }

    // --- the table -------------------------------------------------------------------------------

    @Override
    public CompletableFuture<Boolean> begin(ShareKey key, int epoch, long start) {
        Member member = member(key);
        return member == null
                ? CompletableFuture.completedFuture(false)
                : write(member, Kind.BEGIN, key, 0, new ShareProgress(epoch, start, List.of()));
    }

    @Override
    public CompletableFuture<Boolean> forget(ShareKey key) {
        Member member = member(key);
        // A topic that is gone takes what was known of it along, see tick.
        return member == null
                ? CompletableFuture.completedFuture(true)
                : write(member, Kind.DELETE, key, 0, new ShareProgress(0, 0, List.of()));
    }

    @Override
    public @Nullable ShareProgress progress(ShareKey key) {
        Member member = member(key);
        return member == null ? null : member.machine.progress(key);
    }

    // --- records ---------------------------------------------------------------------------------

    private static ShareKey key(String group, TopicView topic, int partition) {
        return new ShareKey(group, topic.partition(partition));
    }

    /// With the group's present settings. Under the monitor.
    private SharedRecords records(ShareKey key, Open its) {
        return its.records.limits(
                lockMs(key.group()),
                settings.number(key.group(), GroupSetting.SHARE_DELIVERIES),
                deadLetters.areKept(key.group()));
    }

    @Override
    public int lockMs(String group) {
        return settings.number(group, GroupSetting.SHARE_LOCK_MS);
    }

    @Override
    public boolean committedOnly(String group) {
        return settings.value(group, GroupSetting.SHARE_ISOLATION).equals("read_committed");
    }

    /// `null`: another node leads the partition, or the group does not read it.
    private @Nullable Open opened(ShareKey key, TopicView topic, int partition) {
        LogPosition position = logs.position(topic, partition);
        Member member = member(key);
        ShareProgress kept = member == null ? null : member.machine.progress(key);
        if (position == null || member == null || kept == null) {
            return null;
        }
        Open known = open.get(key);
        if (known != null && known.term == position.leaderEpoch() && known.epoch == kept.epoch()) {
            return known;
        }
        boolean first = kept.start() == ShareProgress.UNKNOWN;
        ShareProgress from =
                first
                        ? new ShareProgress(kept.epoch(), first(key.group(), position), List.of())
                        : kept;
        Open made =
                new Open(
                        position.leaderEpoch(),
                        kept.epoch(),
                        new SharedRecords(from),
                        new AtomicBoolean());
        boolean placed =
                known == null
                        ? open.putIfAbsent(key, made) == null
                        : open.replace(key, known, made);
        if (placed && first) {
            // Whoever leads next begins at the same record.
            write(member, Kind.GO_ON, key, made.term, from)
                    .thenAccept(taken -> keep(taken, key, made));
        }
        return placed ? made : open.get(key);
    }

    private long first(String group, LogPosition position) {
        return settings.value(group, GroupSetting.SHARE_RESET).equals("earliest")
                ? position.start()
                : position.end();
    }

    /// What is not certainly in the table is read from there again.
    private void keep(boolean taken, ShareKey key, Open of) {
        if (!taken) {
            open.remove(key, of);
            watches.changed(key.partition());
        }
    }

    @Override
    public long next(String group, TopicView topic, int partition) {
        Open its = opened(key(group, topic, partition), topic, partition);
        LogPosition position = logs.position(topic, partition);
        if (its == null || position == null) {
            return -1;
        }
        synchronized (its) {
            long next = records(key(group, topic, partition), its).next(position.start());
            long end = committedOnly(group) ? position.stableEnd() : position.end();
            return next < end ? next : -1;
        }
    }

    @Override
    public List<Taken> take(
            String group,
            TopicView topic,
            int partition,
            String member,
            long from,
            ReadOutcome.Found found,
            int most) {
        Open its = opened(key(group, topic, partition), topic, partition);
        if (its == null) {
            return List.of();
        }
        List<GivenUp> givenUp = GivenUpRecords.in(found.records(), found.aborted());
        long to = found.records().next();
        synchronized (its) {
            return records(key(group, topic, partition), its)
                    .take(member, from, to, givenUp, most, nowMs());
        }
    }

    @Override
    public CompletableFuture<Settled> settle(
            String group, TopicView topic, int partition, String member, List<Verdicts> verdicts) {
        ShareKey key = key(group, topic, partition);
        Open its = opened(key, topic, partition);
        Member log = member(key);
        if (its == null || log == null) {
            return CompletableFuture.completedFuture(Settled.MOVED);
        }
        CompletableFuture<Boolean> taken;
        synchronized (its) {
            if (!records(key, its).settle(member, verdicts, nowMs())) {
                return CompletableFuture.completedFuture(Settled.NOT_TAKEN);
            }
            taken = write(log, Kind.GO_ON, key, its.term, its.records.progress());
        }
        return taken.thenApply(
                done -> {
                    keep(done, key, its);
                    if (done) {
                        bury(key, its);
                    }
                    return done ? Settled.DONE : Settled.MOVED;
                });
    }

    /// Brings what is dead to the dead letters, a piece at a time; what is left then waits for the next tick.
    private void bury(ShareKey key, Open its) {
        TopicView topic = logs.topics().topic(TopicView.numberOf(key.partition()));
        if (topic == null || open.get(key) != its || !its.buries.compareAndSet(false, true)) {
            return;
        }
        List<DeadRecord> dead;
        synchronized (its) {
            dead = its.records.dead(MOST_DEAD);
        }
        if (dead.isEmpty()) {
            its.buries.set(false);
            return;
        }
        CompletableFuture.completedFuture(dead)
                .thenCompose(each -> deadLetters.write(key, topic, each))
                .whenComplete(
                        (written, failure) -> {
                            if (failure != null) {
                                LOG.error("dead letters of {} cannot be written", key, failure);
                            }
                            if (failure == null && written > 0) {
                                buried(key, its, dead.subList(0, written));
                            }
                            its.buries.set(false);
                            if (failure == null && written > 0) {
                                bury(key, its);
                            }
                        });
    }

    private void buried(ShareKey key, Open its, List<DeadRecord> written) {
        Member log = member(key);
        if (log != null) {
            CompletableFuture<Boolean> taken;
            synchronized (its) {
                records(key, its).bury(written);
                taken = write(log, Kind.GO_ON, key, its.term, its.records.progress());
            }
            taken.thenAccept(done -> keep(done, key, its));
        }
    }

    @Override
    public void release(String group, String member) {
        open.forEach(
                (key, its) -> {
                    if (key.group().equals(group) && released(key, its, member)) {
                        watches.changed(key.partition());
                        bury(key, its);
                    }
                });
    }

    private boolean released(ShareKey key, Open its, String member) {
        synchronized (its) {
            return records(key, its).release(member);
        }
    }

    private boolean expired(ShareKey key, Open its) {
        synchronized (its) {
            return records(key, its).expire(nowMs());
        }
    }

    @Override
    public AutoCloseable watch(List<Long> partitions, Runnable free) {
        return watches.add(partitions, free);
    }

    private void tick() {
        TopicsView topics = logs.topics();
        open.forEach(
                (key, its) -> {
                    TopicView topic = topics.topic(TopicView.numberOf(key.partition()));
                    if (topic == null
                            || logs.position(topic, TopicView.indexOf(key.partition())) == null) {
                        open.remove(key, its);
                        return;
                    }
                    if (expired(key, its)) {
                        watches.changed(key.partition());
                    }
                    bury(key, its);
                });
        for (Member member : members.values()) {
            for (ShareKey key : member.machine.all().keySet()) {
                int topic = TopicView.numberOf(key.partition());
                if (topics.topic(topic) == null && topics.hasSeen(topic)) {
                    write(member, Kind.DELETE, key, 0, new ShareProgress(0, 0, List.of()));
                }
            }
        }
    }

    @Override
    public void close() {
        ticker.close();
    }
}

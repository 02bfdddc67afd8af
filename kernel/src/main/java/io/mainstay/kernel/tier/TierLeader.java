package io.mainstay.kernel.tier;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.payload.PayloadReleasedException;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.platform.ObjectStore;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Uploads, evicts and deletes the segments of one raft group during one leadership term.
///
/// A *pass* visits each owner on the apply thread. An owner with more work returns to the end of
/// the queue. Calls to the store run on an upload thread. A pass does one thing at a time, so the
/// fields are handed from thread to thread and need no lock.
final class TierLeader implements AutoCloseable {

    /// Bounds the time for which a pass occupies the apply thread.
    private static final int VISITS_PER_STEP = 16;

    /// A pass ends after this many repeated visits, so that a busy owner cannot starve new owners or deletion.
    private static final int MAX_REVISITS = 256;

    private static final int MAX_DELETES = 256;
    private static final int MAX_EVICTIONS = 64;
    private static final int MAX_BACKOFF_TICKS = 16;
    private static final long HELD_RETRY_MS = 60_000;

    private final TieredStorage node;
    private final Replica<TierMachine, Boolean> replica;
    private final RaftGroup group;
    private final TierMachine catalog;
    private final GroupObjects objects;
    private final Executor uploads;
    private final AtomicBoolean inPass = new AtomicBoolean();
    private final Queue<OwnerId> pending = new ArrayDeque<>();
    private final Map<OwnerId, UploadBacklog> backlogs = new HashMap<>();

    /// For each owner, the address up to which this round of copying has looked for foreign segments.
    private final Map<OwnerId, Long> copiedUpTo = new HashMap<>();

    private boolean mayHaveForeign = true;
    private boolean copiedInPass;
    private int revisitsLeft;

    /// The reserved key, until a write to it starts. A key is written only once, because a write that failed may arrive later.
    private String unusedKey = "";

    private int backoffTicks;
    private int ticksToSkip;
    private long postponedAtMs;
    private volatile boolean closed;

    private interface Task {
        void run() throws IOException;
    }

    private interface ContentSource {
        GroupObjects.Content get(String key) throws IOException;
    }

    TierLeader(
            TieredStorage node,
            Replica<TierMachine, Boolean> replica,
            GroupObjects objects,
            Executor uploads) {
        this.node = node;
        this.replica = replica;
        this.group = replica.group();
        this.catalog = replica.machine();
        this.objects = objects;
        this.uploads = uploads;
        // After a long downtime, holders first need to renew their holds.
        postponeDeletion();
    }

    /// Starts a pass, or resumes one that a failure has interrupted. Any thread.
    void tick() {
        if (inPass.compareAndSet(false, true)) {
            if (ticksToSkip > 0) {
                ticksToSkip--;
                pause();
            } else {
                onApplyThread(pending.isEmpty() ? this::startPass : this::step);
            }
        }
    }

    private void startPass() {
        SortedSet<OwnerId> owners = new TreeSet<>(catalog.owners().keySet());
        catalog.sources()
                .forEach(
                        (machine, source) ->
                                source.owners().stream()
                                        .map(id -> new OwnerId(machine, id))
                                        .filter(owner -> node.policyOf(owner) != null)
                                        .forEach(owners::add));
        backlogs.keySet().retainAll(owners);
        pending.addAll(owners);
        revisitsLeft = MAX_REVISITS;
        if (mayHaveForeign && !copiedInPass) {
            copiedUpTo.clear();
            mayHaveForeign = owners.stream().anyMatch(owner -> nextForeign(owner) != null);
        }
        copiedInPass = false;
        deleteGarbage();
    }

    private void deleteGarbage() {
        long nowMs = group.retentionTimeMs();
        boolean isPostponed =
                Math.abs(group.timeMs() - postponedAtMs)
                        < Math.min(HELD_RETRY_MS, node.config().deleteDelayMs());
        Map<String, Long> due = new LinkedHashMap<>();
        catalog.garbage().entrySet().stream()
                .takeWhile(
                        object ->
                                !isPostponed
                                        && nowMs - object.getValue()
                                                >= node.config().deleteDelayMs())
                .limit(MAX_DELETES)
                .forEach(object -> due.put(object.getKey(), object.getValue()));
        if (due.isEmpty()) {
            step();
            return;
        }
        onUploadThread(
                "a deletion",
                () -> {
                    List<String> deleted = objects.delete(due);
                    if (deleted.isEmpty()) {
                        postponeDeletion();
                        onApplyThread(this::step);
                    } else {
                        write(
                                new TierCommand.Forget(deleted),
                                () -> onApplyThread(this::deleteGarbage));
                    }
                });
    }

    private void postponeDeletion() {
        postponedAtMs = group.timeMs();
    }

    private void step() {
        for (int i = 0; i < VISITS_PER_STEP; i++) {
            OwnerId owner = pending.poll();
            if (owner == null) {
                finishPass();
                return;
            }
            ContentSource next = visit(owner);
            List<RemoteSegment> due = dueForEviction(owner);
            if (!due.isEmpty()) {
                onUploadThread(
                        "an eviction",
                        () -> {
                            evict(owner, due);
                            onApplyThread(next == null ? this::step : () -> upload(owner, next));
                        });
                return;
            }
            if (next != null) {
                upload(owner, next);
                return;
            }
        }
        // The detour lets the apply thread apply entries first.
        uploads.execute(() -> onApplyThread(this::step));
    }

    private void finishPass() {
        if (!catalog.reserved().isEmpty() && !catalog.reserved().equals(unusedKey)) {
            write(new TierCommand.Reserve(""), this::pause);
        } else if (!mayHaveForeign && objects.isHoldReviewDue()) {
            Map<String, Long> lastUseMs = objects.lastUseOfOrigins(catalog.garbage());
            onUploadThread(
                    "releasing a hold",
                    () -> {
                        objects.reviewHolds(lastUseMs);
                        pause();
                    });
        } else {
            pause();
        }
    }

    /// Retires what is due, and returns the owner's next upload, if any.
    private @Nullable ContentSource visit(OwnerId owner) {
        TieredMachine source =
                Check.present(
                        catalog.sources().get(owner.machine()), "no state machine for %s", owner);
        OwnerSegments segments = catalog.segmentsOf(owner);
        long lowest = source.lowestAddressOf(owner.id());
        // The bound is a segment's end, since `lowest` of an empty owner would also cover later
        // segments.
        segments.all().stream()
                .mapToLong(RemoteSegment::end)
                .takeWhile(end -> end <= lowest)
                .max()
                .ifPresent(end -> submit(new TierCommand.Retire(owner, end), _ -> {}));
        RemoteSegment foreign = mayHaveForeign ? nextForeign(owner) : null;
        if (foreign != null) {
            copiedUpTo.put(owner, foreign.end());
            copiedInPass = true;
            return key -> objects.copy(key, foreign);
        }
        TierPolicy policy = node.policyOf(owner);
        if (policy == null) {
            return null;
        }

        return nextSegment(owner, source, policy, Math.max(lowest, segments.uploadedEnd()));
    }

    private @Nullable RemoteSegment nextForeign(OwnerId owner) {
        return catalog.segmentsOf(owner).after(copiedUpTo.getOrDefault(owner, 0L)).stream()
                .filter(segment -> objects.isForeign(segment.key()))
                .findFirst()
                .orElse(null);
    }

    private List<RemoteSegment> dueForEviction(OwnerId owner) {
        TierPolicy policy = node.policyOf(owner);
        if (policy == null || node.isEvictionPaused()) {
            return List.of();
        }
        OwnerSegments segments = catalog.segmentsOf(owner);
        long localBytes = segments.bytes() - segments.evictedBytes();
        List<RemoteSegment> due = new ArrayList<>();
        for (RemoteSegment segment : segments.after(segments.localFrom())) {
            localBytes -= segment.bytes();
            boolean isOld =
                    policy.localMs() >= 0
                            && group.timeMs() - segment.uploadedMs() >= policy.localMs();
            boolean isExcess = policy.localBytes() >= 0 && localBytes >= policy.localBytes();
            if (!(isOld || isExcess)
                    || objects.isForeign(segment.key())
                    || due.size() == MAX_EVICTIONS) {
                break;
            }
            due.add(segment);
        }
        return due;
    }

    /// Evicts the leading segments that the store still has. Their upload may have been long ago, or to another bucket. Blocks.
    private void evict(OwnerId owner, List<RemoteSegment> due) throws IOException {
        long end = 0;
        try {
            for (RemoteSegment segment : due) {
                objects.requirePresent(segment);
                end = segment.end();
            }
        } catch (ObjectStore.MissingObjectException e) {
            node.stats().onFailure("an eviction in raft group " + group.name(), e);
        }
        if (end > 0) {
            submit(new TierCommand.Evict(owner, end), _ -> {});
        }
    }

    private @Nullable ContentSource nextSegment(
            OwnerId owner, TieredMachine source, TierPolicy policy, long from) {
        UploadBacklog backlog =
                backlogs.computeIfAbsent(owner, _ -> new UploadBacklog(source, owner.id()));
        long maxBytes = lower(node.config().segmentBytes(), policy.segmentBytes());
        long to = Math.min(group.completePayloadsEnd(), source.lowestUnassignedAddress());
        if (backlog.scan(from, to, maxBytes, group.timeMs())) {
            revisit(owner);
            return null;
        }
        if (!backlog.isDue(
                maxBytes, lower(node.config().segmentMs(), policy.segmentMs()), group.timeMs())) {
            return null;
        }
        List<PayloadStore.Chunk> payloads = backlog.select(maxBytes, group.payloads());
        return payloads.isEmpty() ? null : key -> objects.build(key, payloads);
    }

    private static long lower(long limit, long ownLimit) {
        return ownLimit > 0 ? Math.min(limit, ownLimit) : limit;
    }

    private void revisit(OwnerId owner) {
        if (revisitsLeft > 0) {
            revisitsLeft--;
            pending.add(owner);
        }
    }

    private void upload(OwnerId owner, ContentSource source) {
        Runnable transfer = () -> onUploadThread("an upload", () -> transfer(owner, source));
        if (!unusedKey.isEmpty() && unusedKey.equals(catalog.reserved())) {
            transfer.run();
        } else {
            unusedKey = objects.newKey(replica.leaderTerm(), node.random());
            write(new TierCommand.Reserve(unusedKey), transfer);
        }
    }

    private void transfer(OwnerId owner, ContentSource source) throws IOException {
        if (backoffTicks > 0) {
            // An outage then costs neither disk reads nor a key per attempt.
            objects.probe();
        }
        GroupObjects.Content content = source.get(unusedKey);
        unusedKey = "";
        objects.putVerified(content.segment().key(), content.bytes());
        node.stats().uploadedBytes.add(content.bytes().length);
        backoffTicks = 0;
        revisit(owner);
        write(new TierCommand.Add(owner, content.segment()), () -> onApplyThread(this::step));
    }

    private void write(TierCommand command, Runnable then) {
        submit(
                command,
                result -> {
                    if (result.orElse(false)) {
                        then.run();
                    } else {
                        pause();
                    }
                });
    }

    /// Tiering frees disk space, so its commands are accepted when the disk is full.
    private void submit(TierCommand command, Consumer<Result<Boolean>> done) {
        replica.writeAsLeader(EncodedCommand.of(TierCommand.CODEC, command, true), done);
    }

    private void onApplyThread(Task task) {
        group.execute(() -> run("planning", task), this::pause);
    }

    private void onUploadThread(String operation, Task task) {
        uploads.execute(() -> run(operation, task));
    }

    private void run(String operation, Task task) {
        try {
            if (!closed) {
                task.run();
            }
        } catch (PayloadReleasedException consumedMeanwhile) {
            pause();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            if (!closed) {
                node.stats().onFailure(operation + " in raft group " + group.name(), e);
            }
            backoffTicks = Math.clamp(2L * backoffTicks, 1, MAX_BACKOFF_TICKS);
            ticksToSkip = backoffTicks;
            pause();
        }
    }

    private void pause() {
        inPass.set(false);
    }

    @Override
    public void close() {
        closed = true;
    }
}

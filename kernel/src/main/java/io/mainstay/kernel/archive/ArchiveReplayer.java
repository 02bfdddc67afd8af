package io.mainstay.kernel.archive;

import io.mainstay.kernel.archive.ArchivePoint.LogObject;
import io.mainstay.kernel.archive.LogArchive.DamagedException;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.NewerFormatException;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.engine.GroupEngine;
import io.mainstay.kernel.group.engine.LocalGroup;
import io.mainstay.kernel.group.engine.LogMarker.Mark;
import io.mainstay.kernel.group.log.BatchRef;
import io.mainstay.kernel.group.log.JournalRaftLog;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/// Replays an archive into replicas that are no voters and have no peers. They apply, snapshot and
/// seal as any follower does. Confined to one thread, which it blocks.
///
/// Entries are committed only up to a restore point that is durable here, because a snapshot cannot
/// be undone. So after a crash or a damaged object, truncating the logs gives exactly that point.
public final class ArchiveReplayer {

    /// Waits for the raft groups' threads.
    public interface Waiter {
        void await(BooleanSupplier condition) throws IOException;
    }

    private final LogArchive archive;
    private final RaftGroups groups;
    private final Journal journal;
    private final IntPredicate includes;
    private final Waiter waiter;

    /// @param includes selects the groups to replay
    public ArchiveReplayer(
            LogArchive archive,
            RaftGroups groups,
            Journal journal,
            IntPredicate includes,
            Waiter waiter) {
        this.archive = archive;
        this.groups = groups;
        this.journal = journal;
        this.includes = includes;
        this.waiter = waiter;
    }

    /// Appends the entries of a point that the logs lack, and returns the size of its objects.
    ///
    /// @throws DamagedException if the logs do not reach the point afterwards
    public long append(LogArchive.Loaded loaded) throws IOException {
        ArchivePoint point = loaded.point();
        addReplicas(point);
        for (LogObject object : point.logs()) {
            if (journal.isFull()) {
                throw new IOException(
                        "The disk is below disk.watermark-bytes: free space for the restored data");
            }
            ByteBuffer content = loaded.logs().get(object);
            for (var batches :
                    split(content != null ? content : archive.readLog(object)).entrySet()) {
                if (point.cut().ends().containsKey(batches.getKey())) {
                    append(batches.getKey(), batches.getValue(), point);
                }
            }
        }
        for (var end : endsOf(point).entrySet()) {
            requireReached(end.getKey(), end.getValue(), point);
        }
        return point.logBytes();
    }

    private Map<Integer, Mark> endsOf(ArchivePoint point) {
        Map<Integer, Mark> ends = new TreeMap<>(point.cut().ends());
        ends.keySet().removeIf(group -> !includes.test(group));
        return ends;
    }

    private void addReplicas(ArchivePoint point) throws IOException {
        Set<Integer> missing = new TreeSet<>(endsOf(point).keySet());
        missing.removeIf(group -> groups.find(group) != null);
        if (missing.remove(GroupKind.KEYSPACE.id(1))) {
            await(groups.addKeyspaceReplica(Map.of()));
        }
        if (!missing.isEmpty()) {
            await(groups.addReplicas(missing, point.cut().initialGroups()));
        }
    }

    private Map<Integer, List<ByteBuffer>> split(ByteBuffer object) {
        Map<Integer, List<ByteBuffer>> byGroup = new TreeMap<>();
        while (object.hasRemaining()) {
            int group = object.getInt();
            int bytes = object.getInt();
            if (includes.test(group)) {
                byGroup.computeIfAbsent(group, _ -> new ArrayList<>())
                        .add(object.slice(object.position(), bytes));
            }
            object.position(object.position() + bytes);
        }
        return byGroup;
    }

    private void append(int group, List<ByteBuffer> batches, ArchivePoint point)
            throws IOException {
        long end = logOf(group).end();
        // A batch begins with its base offset.
        List<ByteBuffer> missing =
                batches.stream().dropWhile(batch -> batch.getLong(0) < end).toList();
        if (missing.isEmpty()) {
            return;
        }
        if (missing.getFirst().getLong(0) != end) {
            throw gap(group, end, point);
        }
        onDriver(group, engine -> engine.appendArchived(missing));
    }

    private void requireReached(int group, Mark end, ArchivePoint point) throws IOException {
        JournalRaftLog log = logOf(group);
        if (log.end() < end.endOffset()) {
            throw gap(group, log.end(), point);
        }
        if (log.batchContaining(end.endOffset() - 1) instanceof BatchRef last
                && last.epoch != end.term()) {
            throw new DamagedException(
                    "Archive point %s is foreign: it does not continue the log of raft group %d"
                            .formatted(point.id(), group));
        }
    }

    private static DamagedException gap(int group, long offset, ArchivePoint point) {
        return new DamagedException(
                "The archive has a gap before point %s: it lacks the entries of raft group %d from offset %d"
                        .formatted(point.id(), group, offset));
    }

    /// Makes all appended entries durable.
    public void sync() throws IOException {
        long end = groups.hosted().stream().mapToLong(this::endPosition).max().orElse(0);
        waiter.await(() -> journal.synced() >= end || journal.hasFailed());
        if (journal.hasFailed()) {
            throw new IOException("The journal cannot be written: see the log");
        }
    }

    private long endPosition(RaftGroup group) {
        return groups.findLog(group.id()) instanceof JournalRaftLog log
                ? log.positionAfter(log.end() - 1)
                : 0;
    }

    /// Lets the state machines apply everything up to a point, which the caller has durably recorded.
    public void commit(ArchivePoint point) throws IOException {
        Map<Integer, Mark> ends = endsOf(point);
        for (var end : ends.entrySet()) {
            if (logOf(end.getKey()).committedEnd() < end.getValue().endOffset()) {
                onDriver(end.getKey(), engine -> engine.commitArchived(end.getValue().endOffset()));
            }
        }
        Set<Integer> lost =
                groups.hostedPlaced().stream()
                        .map(RaftGroup::id)
                        .filter(group -> !ends.containsKey(group))
                        .collect(Collectors.toSet());
        if (!lost.isEmpty()) {
            await(groups.discardReplicas(lost));
        }
    }

    /// Waits until everything that is committed is applied.
    public void awaitApplied() throws IOException {
        for (GroupEngine engine : groups.engines()) {
            LocalGroup group = engine.group();
            long end = logOf(group.id()).committedEnd();
            CompletableFuture<Boolean> applied = new CompletableFuture<>();
            group.whenApplied(end - 1, () -> applied.complete(true), _ -> applied.complete(false));
            waiter.await(() -> applied.isDone() || group.newerFormat() != null);
            logOf(group.id());
        }
    }

    private JournalRaftLog logOf(int group) throws IOException {
        if (groups.engine(group).group().newerFormat() instanceof NewerFormatException newer) {
            throw new IOException(
                    "The archive needs a later release of Mainstay: " + newer.getMessage());
        }
        if (groups.findLog(group) instanceof JournalRaftLog log) {
            return log;
        }
        throw new IOException("Raft group %d has failed: see the log".formatted(group));
    }

    private void onDriver(int id, Consumer<GroupEngine> task) throws IOException {
        GroupEngine engine = groups.engine(id);
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        engine.group()
                .runOnDriver(
                        () -> {
                            // A rebuild may have replaced the engine.
                            try {
                                task.accept(groups.engine(id));
                                done.complete(true);
                            } catch (RuntimeException e) {
                                done.completeExceptionally(e);
                                throw e;
                            }
                        });
        waiter.await(() -> done.isDone() || engine.group().isFenced());
        logOf(id);
        await(done);
    }

    private void await(CompletableFuture<Boolean> work) throws IOException {
        waiter.await(work::isDone);
        if (work.isCompletedExceptionally()) {
            throw new IOException(work.exceptionNow().getMessage(), work.exceptionNow());
        }
    }
}

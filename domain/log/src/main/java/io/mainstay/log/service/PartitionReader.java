package io.mainstay.log.service;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.log.api.LogPosition;
import io.mainstay.log.api.Logs;
import io.mainstay.log.api.ReadOutcome;
import io.mainstay.log.api.ReadOutcome.AbortedTransaction;
import io.mainstay.log.api.ReadOutcome.Damaged;
import io.mainstay.log.api.ReadOutcome.Found;
import io.mainstay.log.api.ReadOutcome.NoPartition;
import io.mainstay.log.api.ReadOutcome.OutOfRange;
import io.mainstay.log.api.StoredRecords;
import io.mainstay.log.rules.BatchRules;
import io.mainstay.log.view.BatchPlace;
import io.mainstay.log.view.PartitionView;
import io.mainstay.platform.WorkerPool;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Reads records of partitions: at once what is in memory, the rest on a thread that may block.
final class PartitionReader {

    /// Of each thread that reads for clients; holds any small batch, or a chunk of a large one.
    private static final ThreadLocal<ByteBuffer> SCRATCH =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(1 << 20));

    /// One thread each. The partitions of a raft group have the same one: what a read of the disk brought beyond what was wanted is at hand there for the next.
    private final List<WorkerPool> workers;

    private final ReadFailures failures;

    PartitionReader(List<WorkerPool> workers, ReadFailures failures) {
        this.workers = workers;
        this.failures = failures;
    }

    private void readFar(
            LogGroup group,
            PartitionView view,
            Consumer<Exception> failed,
            Consumer<ReadOutcome> done,
            Reading reading) {
        workers.get(group.group().id() % workers.size())
                .submit(() -> done.accept(far(group, view, failed, reading)));
    }

    static LogPosition position(PartitionView view, int leaderEpoch) {
        return new LogPosition(
                view.start(), view.end(), view.stableEnd(), leaderEpoch, view.bytes());
    }

    /// See [Logs#read].
    void read(LogGroup group, Logs.Read read, Consumer<ReadOutcome> done) {
        long offset = read.offset();
        int maxBytes = read.maxBytes();
        boolean committedOnly = read.committedOnly();
        PartitionView view = group.machine().partition(read.topic().partition(read.partition()));
        if (view == null) {
            done.accept(new NoPartition());
            return;
        }
        LogPosition position = position(view, group.leaderEpoch());
        if (offset < view.start() || offset > view.end()) {
            done.accept(new OutOfRange(position));
            return;
        }
        long end = committedOnly ? view.stableEnd() : view.end();
        if (offset >= end) {
            done.accept(new Found(position, StoredRecords.NONE, List.of()));
            return;
        }
        PayloadStore bodies = group.group().payloads();
        if (view.isNear(offset)) {
            List<BatchPlace> places = sameKind(view.batches(offset, end, maxBytes));
            List<ByteBuffer> near = near(bodies, places);
            if (!near.isEmpty()) {
                StoredRecords records = StoredBatches.of(view, places, near);
                done.accept(found(view, position, offset, records, committedOnly));
                return;
            }
        }
        readFar(
                group,
                view,
                why -> failures.failed(read.topic(), read.partition(), why),
                done,
                seen -> {
                    List<BatchPlace> places = sameKind(seen.batches(offset, end, maxBytes));
                    StoredRecords records =
                            read.forClient() && !isLarge(places)
                                    ? LateBatches.read(seen, places, bodies, SCRATCH.get())
                                    : all(seen, places, bodies);
                    return found(seen, position, offset, records, committedOnly);
                });
    }

    private interface Reading {
        ReadOutcome read(PartitionView seen) throws IOException;
    }

    /// Records may go while they are read, and nothing is damaged: then the offset is out of range, or compaction has written them anew, and they are there.
    private static ReadOutcome far(
            LogGroup group, PartitionView view, Consumer<Exception> failed, Reading reading) {
        PartitionView seen = view;
        while (true) {
            try {
                return reading.read(seen);
            } catch (IOException | RuntimeException e) {
                PartitionView now = group.machine().partition(view.id());
                if (now == null) {
                    return new NoPartition();
                }
                if (now.start() != seen.start()) {
                    return new OutOfRange(position(now, group.leaderEpoch()));
                }
                if (now.compaction().end() == seen.compaction().end()) {
                    failed.accept(e);
                    return new Damaged(String.valueOf(e.getMessage()));
                }
                seen = now;
            }
        }
    }

    private static ReadOutcome found(
            PartitionView view,
            LogPosition position,
            long offset,
            StoredRecords records,
            boolean committedOnly) {
        List<AbortedTransaction> aborted = List.of();
        if (committedOnly && records.bytes() > 0 && !view.aborted().isEmpty()) {
            aborted =
                    view.abortedBetween(offset, records.next()).stream()
                            .map(one -> new AbortedTransaction(one.producerId(), one.firstOffset()))
                            .toList();
        }
        return new Found(position, records, aborted);
    }

    /// A large batch is read by itself: the first batch if it is large, else those before the first
    /// large one.
    private static List<BatchPlace> sameKind(List<BatchPlace> places) {
        for (int i = 0; i < places.size(); i++) {
            if (places.get(i).bytes() > BatchRules.MAX_SMALL_BYTES) {
                return places.subList(0, Math.max(1, i));
            }
        }
        return places;
    }

    private static boolean isLarge(List<BatchPlace> places) {
        return !places.isEmpty() && places.getFirst().bytes() > BatchRules.MAX_SMALL_BYTES;
    }

    /// Those from the first on that are in memory.
    private static List<ByteBuffer> near(PayloadStore bodies, List<BatchPlace> places) {
        List<ByteBuffer> found = new ArrayList<>(places.size());
        for (BatchPlace place : places) {
            @Nullable ByteBuffer body = bodies.cached(place.address(), place.bytes());
            if (body == null) {
                break;
            }
            found.add(body);
        }
        return found;
    }

    private static StoredRecords all(PartitionView view, List<BatchPlace> places, PayloadStore bodies)
            throws IOException {
        if (places.isEmpty()) {
            // Compaction left nothing there.
            return StoredRecords.NONE;
        }
        if (isLarge(places)) {
            BatchPlace place = places.getFirst();
            return LargeBatch.read(place, view.epochOf(place.baseOffset()), bodies, SCRATCH.get());
        }
        List<ByteBuffer> found = new ArrayList<>(places.size());
        for (BatchPlace place : places) {
            found.add(bodies.read(place.address(), place.bytes()));
        }
        return StoredBatches.of(view, places, found);
    }
}

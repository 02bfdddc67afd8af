package io.mainstay.rocketmq.pop.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.rocketmq.pop.state.PopCommand.Drop;
import io.mainstay.rocketmq.pop.state.PopCommand.Parked;
import io.mainstay.rocketmq.pop.state.PopCommand.Seek;
import io.mainstay.rocketmq.pop.state.PopCommand.Settle;
import io.mainstay.rocketmq.pop.state.PopCommand.Take;
import io.mainstay.rocketmq.pop.state.PopReply.Status;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Stores the cursors of consumer groups in the partitions of its raft group. A cursor is the next new offset, and the unacked messages below it.
///
/// ```
/// new ──take──▶ invisible ──ack──▶ done
///  │            │       ▲
///  │    timeout │       │ take
///  │            ▼       │
///  └──park────▶  visible ──skip──▶ done
/// ```
public final class PopMachine extends SmallMachine<PopCommand, PopReply> {
    public static final int MAX_BATCH = 32;
    public static final int MAX_CURSORS = 20_000;
    static final int MAX_UNACKED_PER_CURSOR = 10_000;

    /// Above this total, each cursor still has room for one batch.
    static final int MAX_UNACKED = 100_000;

    private static final int CURSOR_BYTES = 160;
    private static final int UNACKED_BYTES = 112;

    public static final Query<PopMachine, CursorView.Request, CursorView> VIEW =
            new Query<>(
                    MachineId.POP,
                    1,
                    FieldCodec.of(CursorView.Request.class),
                    FieldCodec.of(CursorView.class),
                    PopMachine::view);

    /// @param changedMs the time of the cursor's last command
    public record Progress(
            CursorKey key,
            long epoch,
            long version,
            long floor,
            boolean hasUnacked,
            long changedMs) {}

    /// @param receipt 0 unless a consumer has the message
    /// @param topic with `filter`, the subscription that it is parked for; otherwise 0
    private record Unacked(int deliveries, long receipt, long visibleAtMs, int topic, long filter) {
        static final Unacked NEW = new Unacked(0, 0, 0, 0, 0);

        boolean isFor(CursorView.Request request) {
            return topic == 0
                    || (topic == request.topic() && !request.otherFilters().contains(filter));
        }
    }

    private static final class Cursor {
        final TreeMap<Long, Unacked> unacked = new TreeMap<>();
        final long epoch;
        long version;
        long next;
        long changedMs;

        Cursor(long epoch, long version, long next, long changedMs) {
            this.epoch = epoch;
            this.version = version;
            this.next = next;
            this.changedMs = changedMs;
        }

        long floor() {
            return unacked.isEmpty() ? next : unacked.firstKey();
        }

        int deliveries(long offset) {
            return unacked.getOrDefault(offset, Unacked.NEW).deliveries();
        }

        boolean hasInvisible(long nowMs) {
            return unacked.values().stream().anyMatch(message -> message.visibleAtMs() > nowMs);
        }

        boolean isAvailable(long offset, long nowMs) {
            Unacked message = unacked.get(offset);
            return message == null ? offset >= next : message.visibleAtMs() <= nowMs;
        }
    }

    private final TreeMap<CursorKey, Cursor> cursors = new TreeMap<>();
    private final NamespaceBytes heapBytes = new NamespaceBytes();
    private long lastVersion;
    private int totalUnacked;
    private volatile boolean hasCursors;

    public PopMachine() {
        super(MachineId.POP, PopCommand.CODEC);
    }

    /// Returns the estimated heap. Any thread.
    public NamespaceBytes heapBytes() {
        return heapBytes;
    }

    private static long sizeOf(CursorKey key, @Nullable Cursor cursor) {
        return cursor == null
                ? 0
                : CURSOR_BYTES
                        + HeapSize.of(key.group())
                        + (long) UNACKED_BYTES * cursor.unacked.size();
    }

    @Override
    public Applied<PopReply> apply(long offset, long timeMs, PopCommand command) {
        Cursor cursor = cursors.get(command.key());
        int before = unackedOf(cursor);
        long bytesBefore = sizeOf(command.key(), cursor);
        PopReply reply =
                switch (command) {
                    case Seek seek -> PopReply.of(seek(cursor, seek, timeMs));
                    case Drop drop -> PopReply.of(drop(cursor, drop));
                    case Take take -> take(cursor, take, timeMs);
                    case Settle settle ->
                            PopReply.of(
                                    cursor == null ? Status.GONE : settle(cursor, settle, timeMs));
                };
        Cursor after = cursors.get(command.key());
        totalUnacked += unackedOf(after) - before;
        heapBytes.add(
                QualifiedName.namespaceOf(command.key().group()),
                sizeOf(command.key(), after) - bytesBefore);
        return Applied.of(reply);
    }

    private static int unackedOf(@Nullable Cursor cursor) {
        return cursor == null ? 0 : cursor.unacked.size();
    }

    /// Includes the time, so that a restored backup does not issue a receipt again.
    private long nextVersion(long timeMs) {
        lastVersion = Math.max(lastVersion + 1, timeMs << 10);
        return lastVersion;
    }

    private Status seek(@Nullable Cursor cursor, Seek seek, long timeMs) {
        if (seek.expectedEpoch() != (cursor == null ? 0 : cursor.epoch)) {
            return Status.CONFLICT;
        }
        if (cursor == null && cursors.size() >= MAX_CURSORS) {
            return Status.FULL;
        }
        cursors.put(
                seek.key(), new Cursor(seek.epoch(), nextVersion(timeMs), seek.offset(), timeMs));
        return Status.DONE;
    }

    private Status drop(@Nullable Cursor cursor, Drop drop) {
        if (cursor == null || cursor.version != drop.version()) {
            return Status.CONFLICT;
        }
        cursors.remove(drop.key());
        return Status.DONE;
    }

    private PopReply take(@Nullable Cursor cursor, Take take, long timeMs) {
        long reachedMs = take.clock().reachedMs(timeMs);
        if (cursor == null
                || cursor.version != take.version()
                || (take.isOrdered() && cursor.hasInvisible(reachedMs))
                || !Stream.of(
                                take.delivered(),
                                take.skipped(),
                                take.parked().stream().map(Parked::offset).toList())
                        .flatMap(List::stream)
                        .allMatch(offset -> cursor.isAvailable(offset, reachedMs))) {
            return PopReply.of(Status.CONFLICT);
        }
        cursor.version = nextVersion(timeMs);
        cursor.next = take.next();
        cursor.changedMs = timeMs;
        cursor.unacked
                .headMap(take.start())
                .values()
                .removeIf(deleted -> deleted.visibleAtMs() <= reachedMs);
        take.skipped().forEach(cursor.unacked::remove);
        for (long offset : take.delivered()) {
            cursor.unacked.put(
                    offset,
                    new Unacked(
                            cursor.deliveries(offset) + 1,
                            cursor.version,
                            take.clock().endMs(timeMs, take.invisibleMs()),
                            0,
                            0));
        }
        for (Parked parked : take.parked()) {
            cursor.unacked.put(
                    parked.offset(),
                    new Unacked(
                            cursor.deliveries(parked.offset()),
                            0,
                            0,
                            parked.topic(),
                            parked.filter()));
        }
        return new PopReply(Status.DONE, cursor.version);
    }

    private static Status settle(Cursor cursor, Settle settle, long timeMs) {
        Status status = Status.GONE;
        for (long offset : settle.offsets()) {
            Unacked message = cursor.unacked.get(offset);
            if (message != null
                    && message.receipt() != 0
                    && message.receipt() == settle.receipt()) {
                switch (settle.settlement()) {
                    case ACK -> cursor.unacked.remove(offset);
                    case HIDE ->
                            cursor.unacked.put(
                                    offset,
                                    new Unacked(
                                            message.deliveries(),
                                            message.receipt(),
                                            settle.clock().endMs(timeMs, settle.invisibleMs()),
                                            0,
                                            0));
                    case RELEASE ->
                            cursor.unacked.put(
                                    offset, new Unacked(message.deliveries() - 1, 0, 0, 0, 0));
                }
                cursor.changedMs = timeMs;
                status = Status.DONE;
            } else if (message != null && status == Status.GONE) {
                status = Status.CONFLICT;
            }
        }
        return status;
    }

    /// Apply thread only.
    CursorView view(CursorView.Request request) {
        Cursor cursor = cursors.get(request.key());
        if (cursor == null) {
            return CursorView.NONE;
        }
        int limit = totalUnacked < MAX_UNACKED ? MAX_UNACKED_PER_CURSOR : MAX_BATCH;
        List<CursorView.Visible> visible = new ArrayList<>();
        cursor.unacked.forEach(
                (offset, message) -> {
                    if (visible.size() < MAX_BATCH
                            && message.visibleAtMs() <= request.nowMs()
                            && message.isFor(request)) {
                        visible.add(new CursorView.Visible(offset, message.deliveries()));
                    }
                });
        return new CursorView(
                cursor.epoch,
                cursor.version,
                cursor.next,
                cursor.floor(),
                Math.max(0, limit - cursor.unacked.size()),
                cursor.hasInvisible(request.nowMs()),
                visible);
    }

    /// Apply thread only.
    public List<Progress> progress() {
        List<Progress> all = new ArrayList<>();
        cursors.forEach(
                (key, cursor) ->
                        all.add(
                                new Progress(
                                        key,
                                        cursor.epoch,
                                        cursor.version,
                                        cursor.floor(),
                                        !cursor.unacked.isEmpty(),
                                        cursor.changedMs)));
        return all;
    }

    /// Any thread.
    public boolean hasCursors() {
        return hasCursors;
    }

    @Override
    public void publish(long appliedOffset) {
        hasCursors = !cursors.isEmpty();
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        out.number(lastVersion);
        cursors.forEach(
                (key, cursor) -> {
                    CursorKey.CODEC.write(out, key);
                    out.number(cursor.epoch).number(cursor.version);
                    out.number(cursor.next).number(cursor.changedMs).number(cursor.unacked.size());
                    cursor.unacked.forEach(
                            (offset, message) -> {
                                out.number(offset).number(message.deliveries());
                                out.number(message.receipt()).number(message.visibleAtMs());
                                out.number(message.topic()).number(message.filter());
                            });
                    endOfItem.run();
                });
    }

    @Override
    protected void read(FieldReader in) {
        cursors.clear();
        totalUnacked = 0;
        heapBytes.clear();
        lastVersion = in.number();
        while (in.hasMore()) {
            CursorKey key = CursorKey.CODEC.read(in);
            Cursor cursor = new Cursor(in.number(), in.number(), in.number(), in.number());
            for (int left = in.count(1); left > 0; left--) {
                cursor.unacked.put(
                        in.number(),
                        new Unacked(
                                (int) in.number(),
                                in.number(),
                                in.number(),
                                (int) in.number(),
                                in.number()));
            }
            cursors.put(key, cursor);
            totalUnacked += cursor.unacked.size();
            heapBytes.add(QualifiedName.namespaceOf(key.group()), sizeOf(key, cursor));
        }
    }
}

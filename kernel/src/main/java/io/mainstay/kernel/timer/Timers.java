package io.mainstay.kernel.timer;

import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// The timers of a state machine, in the order of their time, however many there are and however far away. Deterministic; changed by commands, on the apply
/// thread only.
///
/// What came last is in a table in the heap. A full table becomes a run of level 0; the first two runs of a level are merged into one run of the next: their
/// timers are moved, the earliest first, two with each that comes, so none waits for a long merge. A run's blocks are in the [BlockStore]. So heap is some
/// blocks for each run and 100 bytes for each block, whatever waits; and a timer is written once for each level.
///
/// Invariant: a timer is in the table or in exactly one run.
public final class Timers {

    /// The same as long as there are snapshots.
    ///
    /// @param table timers in the table
    /// @param block timers in a block
    public record Sizing(int table, int block) {

        /// A block takes 32 KiB.
        public static final Sizing DEFAULT = new Sizing(16_384, 4_096 / TimerRun.LONGS_PER_TIMER);
    }

    /// Timers that a merge moves with each that comes: so a level is merged before the next two runs of it are there.
    private static final int MOVES_PER_INSERT = 2;

    final Sizing sizing;
    private final BlockStore store;
    final TreeSet<Timer> table = new TreeSet<>();
    final List<Level> levels = new ArrayList<>();

    /// Runs of about the same length.
    static final class Level {
        final List<TimerRun> runs = new ArrayList<>();

        /// What the first two runs of the level below are being merged into; it holds timers that are earlier than those that are left there.
        @Nullable TimerRun incoming;
    }

    /// @param store takes full blocks; [BlockStore#NONE] leaves all in the heap
    public Timers(BlockStore store) {
        this(store, Sizing.DEFAULT);
    }

    public Timers(BlockStore store, Sizing sizing) {
        this.store = store;
        this.sizing = sizing;
    }

    /// Adds a timer; there must be none of its time and key.
    public void add(Timer timer) {
        table.add(timer);
        merge();
        if (table.size() == sizing.table) {
            TimerRun run = newRun();
            for (Timer each : table) {
                run.add(each.dueMs(), each.key(), each.value());
            }
            run.seal();
            table.clear();
            level(0).runs.add(run);
        }
    }

    TimerRun newRun() {
        return new TimerRun(store, sizing.block);
    }

    Level level(int number) {
        while (levels.size() <= number) {
            levels.add(new Level());
        }
        return levels.get(number);
    }

    private void merge() {
        for (int i = 0; i < levels.size(); i++) {
            Level level = levels.get(i);
            if (i + 1 == levels.size() || levels.get(i + 1).incoming == null) {
                level.runs.removeIf(TimerRun::isEmpty);
                if (level.runs.size() < 2) {
                    continue;
                }
            }
            Level next = level(i + 1);
            TimerRun into = next.incoming;
            if (into == null) {
                into = newRun();
                next.incoming = into;
            }
            TimerRun one = level.runs.get(0);
            TimerRun other = level.runs.get(1);
            boolean more = true;
            for (int moves = 0; moves < MOVES_PER_INSERT && more; moves++) {
                more = TimerRun.moveFirst(one, other, into);
            }
            if (!more) {
                into.seal();
                level.runs.subList(0, 2).clear();
                next.runs.add(into);
                next.incoming = null;
            }
        }
    }

    /// Takes a timer away, because it has fired or is not wanted any more; `null` if there is none.
    public @Nullable Timer remove(long dueMs, long key) {
        Timer probe = new Timer(dueMs, key, 0);
        Timer found = table.ceiling(probe);
        if (found != null && found.compareTo(probe) == 0) {
            table.remove(found);
            return found;
        }
        for (TimerRun run : runs()) {
            Timer removed = run.remove(dueMs, key);
            if (removed != null) {
                return removed;
            }
        }
        return null;
    }

    /// Those that are due, the earliest first. They stay until they are taken.
    ///
    /// @param nowMs the raft group's time
    /// @param max how many are wanted
    public List<Timer> due(long nowMs, int max) {
        List<Timer> due = new ArrayList<>();
        forEach(
                timer -> {
                    if (timer.dueMs() > nowMs) {
                        return false;
                    }
                    due.add(timer);
                    return due.size() < max;
                });
        return due;
    }

    /// When the next one is due; [Long#MAX_VALUE] if there is none.
    public long nextDueMs() {
        long[] next = {Long.MAX_VALUE};
        forEach(
                timer -> {
                    next[0] = timer.dueMs();
                    return false;
                });
        return next[0];
    }

    private List<TimerRun> runs() {
        List<TimerRun> all = new ArrayList<>();
        for (Level level : levels) {
            if (level.incoming != null) {
                all.add(level.incoming);
            }
            all.addAll(level.runs);
        }
        return all;
    }

    /// Shows what waits, in order, until `visitor` has enough. Nothing may change meanwhile.
    public void forEach(Predicate<Timer> visitor) {
        List<TimerRun.Cursor> cursors = new ArrayList<>();
        for (TimerRun run : runs()) {
            cursors.add(run.cursor());
        }
        var inTable = table.iterator();
        Timer nextInTable = inTable.hasNext() ? inTable.next() : null;
        while (true) {
            Timer first = nextInTable;
            TimerRun.Cursor at = null;
            for (TimerRun.Cursor cursor : cursors) {
                Timer current = cursor.current();
                if (current != null && (first == null || current.compareTo(first) < 0)) {
                    first = current;
                    at = cursor;
                }
            }
            if (first == null || !visitor.test(first)) {
                return;
            }
            if (at != null) {
                at.advance();
            } else {
                nextInTable = inTable.hasNext() ? inTable.next() : null;
            }
        }
    }

    /// The lowest key of all; [Long#MAX_VALUE] if there is no timer.
    public long lowestKey() {
        long lowest = Long.MAX_VALUE;
        for (Timer each : table) {
            lowest = Math.min(lowest, each.key());
        }
        for (TimerRun run : runs()) {
            lowest = Math.min(lowest, run.lowestKey());
        }
        return lowest;
    }

    /// Shows what has a key from `from` to before `to`, in no order that means anything. Timers lie in the order of their times, so each block is looked at that
    /// has a low enough key.
    public void forEachInKeyRange(long from, long to, Consumer<Timer> visitor) {
        for (Timer each : table) {
            if (each.key() >= from && each.key() < to) {
                visitor.accept(each);
            }
        }
        runs().forEach(run -> run.forEachInKeyRange(from, to, visitor));
    }

    /// Frees the blocks of all timers; this is of no use any more.
    public void drop() {
        runs().forEach(TimerRun::dropAll);
    }

    /// Names the blocks in use, for [BlockStore#onRestored].
    public void forEachHandle(LongConsumer each) {
        runs().forEach(run -> run.forEachHandle(each));
    }

    /// Writes all for [#read], as longs.
    ///
    /// @param asHandles blocks in the store as their handles, which mean something to this member
    ///     only; otherwise their content
    public void write(LongConsumer out, boolean asHandles) {
        TimersSnapshotCodec.write(this, out, asHandles);
    }

    /// Reads what [#write] wrote, big-endian.
    public static Timers read(ByteBuffer in, BlockStore store, Sizing sizing) {
        return TimersSnapshotCodec.read(in, new Timers(store, sizing));
    }
}

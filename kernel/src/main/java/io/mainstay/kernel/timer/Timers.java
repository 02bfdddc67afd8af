package io.mainstay.kernel.timer;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.blocks.BlockStore;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// The timers of a state machine, sorted by due time, with no limit on their number or delay.
/// Deterministic: only commands change it, on the apply thread.
///
/// It is organized like an LSM tree. New timers go into a table on the heap, and a full table
/// becomes a run of level 0. The first two runs of a level are merged into one run of the next
/// level. The merge is incremental: each insert moves two timers, earliest first, so no insert
/// waits for a long merge.
///
/// The blocks of a run are in the [BlockStore]. Heap use is therefore a few blocks per run plus 100
/// bytes per block, and a timer is written once per level.
///
/// Invariant: a timer is in the table or in exactly one run.
public final class Timers {

    /// The sizes of the table and the blocks. They must not change while snapshots exist.
    ///
    /// @param table the number of timers in the table
    /// @param block the number of timers in a block
    public record Sizing(int table, int block) {

        /// A block takes 32 KiB.
        public static final Sizing DEFAULT = new Sizing(16_384, 4_096 / TimerRun.LONGS_PER_TIMER);
    }

    /// The number of timers that a merge moves per insert. This completes a merge before the
    /// level's next two runs exist.
    private static final int MOVES_PER_INSERT = 2;

    final Sizing sizing;
    private final BlockStore store;
    final TreeSet<Timer> table = new TreeSet<>();
    final List<Level> levels = new ArrayList<>();

    /// Runs of about the same length.
    static final class Level {
        final List<TimerRun> runs = new ArrayList<>();

        /// The run into which the first two runs of the level below are being merged. Its timers
        /// are earlier than those left in these two runs.
        @Nullable TimerRun incoming;
    }

    /// @param store receives full blocks; [BlockStore#NONE] keeps them on the heap
    public Timers(BlockStore store) {
        this(store, Sizing.DEFAULT);
    }

    public Timers(BlockStore store, Sizing sizing) {
        this.store = store;
        this.sizing = sizing;
    }

    /// Adds a timer. There must be no other timer with the same time and key.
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

    /// Removes and returns a timer that has fired or was canceled; `null` if there is none.
    public @Nullable Timer remove(long dueMs, long key) {
        return find(dueMs, key, true);
    }

    /// Returns the timer with this time and key; `null` if there is none.
    public @Nullable Timer find(long dueMs, long key) {
        return find(dueMs, key, false);
    }

    private @Nullable Timer find(long dueMs, long key, boolean removes) {
        Timer probe = new Timer(dueMs, key, 0);
        Timer found = table.ceiling(probe);
        if (found != null && found.compareTo(probe) == 0) {
            if (removes) {
                table.remove(found);
            }
            return found;
        }
        for (TimerRun run : runs()) {
            Timer inRun = run.find(dueMs, key, removes);
            if (inRun != null) {
                return inRun;
            }
        }
        return null;
    }

    /// Returns the due timers, earliest first, without removing them.
    ///
    /// @param nowMs the raft group's time
    /// @param max the max number of timers to return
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

    /// Returns the earliest due time, or [Long#MAX_VALUE] if there is no timer.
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

    /// Visits the timers in order until `visitor` returns false. The timers must not be changed
    /// meanwhile.
    public void forEach(Predicate<Timer> visitor) {
        forEachFrom(Long.MIN_VALUE, Long.MIN_VALUE, visitor);
    }

    /// Like [#forEach], but skips the timers before this time and key without reading their blocks.
    public void forEachFrom(long dueMs, long key, Predicate<Timer> visitor) {
        Timer from = new Timer(dueMs, key, 0);
        List<TimerRun.Cursor> cursors = new ArrayList<>();
        for (TimerRun run : runs()) {
            cursors.add(run.cursor(from));
        }
        var inTable = table.tailSet(from).iterator();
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

    /// Returns the lowest key, or [Long#MAX_VALUE] if there is no timer.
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

    /// Visits the timers with keys from `from` to `to`, exclusive, in no particular order. Timers
    /// are sorted by time, so this reads every block whose keys span a part of the range.
    public void forEachInKeyRange(long from, long to, Consumer<Timer> visitor) {
        for (Timer each : table) {
            if (each.key() >= from && each.key() < to) {
                visitor.accept(each);
            }
        }
        runs().forEach(run -> run.forEachInKeyRange(from, to, visitor));
    }

    /// Frees the blocks of all timers. The instance must not be used afterwards.
    public void drop() {
        runs().forEach(TimerRun::dropAll);
    }

    /// Visits the handles of the blocks in use, for [BlockStore#onRestored].
    public void forEachHandle(LongConsumer each) {
        runs().forEach(run -> run.forEachHandle(each));
    }

    /// Writes all timers as longs, for [#read].
    ///
    /// @param asHandles whether stored blocks are written as handles, which are valid on this
    ///     replica only, rather than as their content
    public void write(LongConsumer out, boolean asHandles) {
        TimersSnapshotCodec.write(this, out, asHandles);
    }

    /// Reads the output of [#write], big-endian.
    public static Timers read(StoredInput in, BlockStore store, Sizing sizing) {
        return TimersSnapshotCodec.read(in, new Timers(store, sizing));
    }
}

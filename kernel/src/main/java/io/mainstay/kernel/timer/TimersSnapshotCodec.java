package io.mainstay.kernel.timer;

import io.mainstay.common.StoredInput;
import io.mainstay.common.StoredLength;

import java.util.function.LongConsumer;

/// Encodes and decodes [Timers] in a snapshot.
///
/// ```
/// table (dueMs, key, value of each), levels
/// for each level: 1 and its incoming run, or 0 | runs
/// for each run:   blocks
/// for each block: dueMs and key of the first timer, count, lowest key, removal bitmap, handle, or 0 and its longs
/// ```
/// All numbers are longs; a list is prefixed with its length.
final class TimersSnapshotCodec {

    private TimersSnapshotCodec() {}

    static void write(Timers timers, LongConsumer out, boolean asHandles) {
        out.accept(timers.table.size());
        for (Timer each : timers.table) {
            out.accept(each.dueMs());
            out.accept(each.key());
            out.accept(each.value());
        }
        out.accept(timers.levels.size());
        for (Timers.Level level : timers.levels) {
            TimerRun incoming = level.incoming;
            out.accept(incoming == null ? 0 : 1);
            if (incoming != null) {
                run(incoming, out, asHandles);
            }
            out.accept(level.runs.size());
            for (TimerRun run : level.runs) {
                run(run, out, asHandles);
            }
        }
    }

    private static void run(TimerRun run, LongConsumer out, boolean asHandles) {
        out.accept(run.blocks().size());
        for (TimerRun.Block block : run.blocks()) {
            out.accept(block.firstDueMs);
            out.accept(block.firstKey);
            out.accept(block.count);
            out.accept(run.lowestKey(block));
            long[] removedBits = block.removedBits;
            out.accept(removedBits == null ? 0 : removedBits.length);
            if (removedBits != null) {
                for (long mark : removedBits) {
                    out.accept(mark);
                }
            }
            long handle = asHandles ? block.handle : 0;
            out.accept(handle);
            if (handle == 0) {
                long[] longs = run.longs(block);
                for (int i = 0; i < block.count * TimerRun.LONGS_PER_TIMER; i++) {
                    out.accept(longs[i]);
                }
            }
        }
    }

    static Timers read(StoredInput in, Timers timers) {
        for (long left = in.getLong(); left > 0; left--) {
            timers.table.add(new Timer(in.getLong(), in.getLong(), in.getLong()));
        }
        int levels = (int) in.getLong();
        for (int number = 0; number < levels; number++) {
            Timers.Level level = timers.level(number);
            if (in.getLong() != 0) {
                level.incoming = run(in, timers);
            }
            for (long runs = in.getLong(); runs > 0; runs--) {
                level.runs.add(run(in, timers));
            }
        }
        return timers;
    }

    private static TimerRun run(StoredInput in, Timers timers) {
        TimerRun run = timers.newRun();
        for (long blocks = in.getLong(); blocks > 0; blocks--) {
            TimerRun.Block block = new TimerRun.Block(in.getLong(), in.getLong());
            block.count = (int) in.getLong();
            block.lowest = in.getLong();
            readRemovedBits(in, block);
            block.handle = in.getLong();
            if (block.handle == 0) {
                // Allocate a full block, since the last one may still grow.
                long[] longs = new long[timers.sizing.block() * TimerRun.LONGS_PER_TIMER];
                for (int i = 0; i < block.count * TimerRun.LONGS_PER_TIMER; i++) {
                    longs[i] = in.getLong();
                }
                block.longs = longs;
            }
            run.blocks().add(block);
        }
        return run;
    }

    private static void readRemovedBits(StoredInput in, TimerRun.Block block) {
        int words = StoredLength.readLongCount(in);
        if (words > 0) {
            long[] removedBits = new long[words];
            for (int i = 0; i < words; i++) {
                removedBits[i] = in.getLong();
                block.removedCount += Long.bitCount(removedBits[i]);
            }
            block.removedBits = removedBits;
            while (block.front < block.count && block.isRemoved(block.front)) {
                block.front++;
            }
        }
    }
}

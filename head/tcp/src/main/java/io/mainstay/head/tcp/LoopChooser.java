package io.mainstay.head.tcp;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorChooserFactory;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/// Gives sockets their event loops in turn: the first few loops while there are few sockets, whose requests then share their wake-ups, and all of them for a crowd.
///
/// @param few loops, at least 1
/// @param sockets that are open
record LoopChooser(int few, IntSupplier sockets) implements EventExecutorChooserFactory {

    /// For each of the first loops.
    static final int CROWD = 512;

    @Override
    public EventExecutorChooser newChooser(EventExecutor[] loops) {
        AtomicInteger turn = new AtomicInteger();
        return () -> {
            int full = sockets.getAsInt() / CROWD;
            // The others catch up before all get their turns.
            boolean catchUp = full >= few && full < loops.length;
            int from = catchUp ? few : 0;
            int to = full < few ? few : loops.length;
            return loops[from + Math.floorMod(turn.getAndIncrement(), to - from)];
        };
    }
}

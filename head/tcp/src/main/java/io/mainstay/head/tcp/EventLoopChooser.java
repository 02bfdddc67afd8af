package io.mainstay.head.tcp;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorChooserFactory;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/// Gives sockets their event loops in turn: the first few loops while there are few sockets, whose
/// requests then share their wake-ups, and all of them for a crowd.
///
/// @param initialLoops loops, at least 1
/// @param openSockets that are open
record EventLoopChooser(int initialLoops, IntSupplier openSockets) implements EventExecutorChooserFactory {

    /// For each of the first loops.
    static final int SOCKETS_PER_LOOP = 512;

    @Override
    public EventExecutorChooser newChooser(EventExecutor[] loops) {
        AtomicInteger counter = new AtomicInteger();
        return () -> {
            int fullLoops = openSockets.getAsInt() / SOCKETS_PER_LOOP;
            // The others catch up before all get their turns.
            boolean catchUp = fullLoops >= initialLoops && fullLoops < loops.length;
            int from = catchUp ? initialLoops : 0;
            int to = fullLoops < initialLoops ? initialLoops : loops.length;
            return loops[from + Math.floorMod(counter.getAndIncrement(), to - from)];
        };
    }
}

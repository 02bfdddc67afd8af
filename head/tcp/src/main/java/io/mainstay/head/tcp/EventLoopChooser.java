package io.mainstay.head.tcp;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorChooserFactory;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/// Assigns sockets to event loops round-robin. With few sockets it uses only the first loops, so
/// that requests share wake-ups. With many sockets it uses all loops.
///
/// @param initialLoops the number of loops used at first, at least 1
/// @param openSockets the current number of open sockets
record EventLoopChooser(int initialLoops, IntSupplier openSockets)
        implements EventExecutorChooserFactory {

    /// The number of sockets that each initial loop gets before further loops are used.
    static final int SOCKETS_PER_LOOP = 512;

    @Override
    public EventExecutorChooser newChooser(EventExecutor[] loops) {
        AtomicInteger counter = new AtomicInteger();
        return () -> {
            int fullLoops = openSockets.getAsInt() / SOCKETS_PER_LOOP;
            // Fill the remaining loops to the same level before rotating over all of them.
            boolean catchUp = fullLoops >= initialLoops && fullLoops < loops.length;
            int from = catchUp ? initialLoops : 0;
            int to = fullLoops < initialLoops ? initialLoops : loops.length;
            return loops[from + Math.floorMod(counter.getAndIncrement(), to - from)];
        };
    }
}

package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryPool;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Pauses a connection within a large request while the memory for socket buffers is full. Only a
/// complete request frees its memory, so the connections of a server take turns: one of them
/// always continues. Confined to the event loop.
final class InputThrottle {

    /// The memory that a connection takes before it can be paused again.
    private static final int RESUMED_BYTES = 256 << 10;

    private final ConnectionMemory memory;
    private final Executor loop;
    private final Runnable onResumed;
    private final Runnable onRoom = () -> execute(this::resume);
    private @Nullable Turn turn;
    private boolean hasTurn;
    private long inputBytes;

    /// @param onResumed runs on `loop` when [#isPaused] may have become false
    InputThrottle(ConnectionMemory memory, Executor loop, Runnable onResumed) {
        this.memory = memory;
        this.loop = loop;
        this.onResumed = onResumed;
    }

    boolean isPaused() {
        return turn != null && !hasTurn;
    }

    boolean hasTurn() {
        return hasTurn;
    }

    /// Call it after a read, so that a client that sends nothing never counts as paused.
    ///
    /// @param bytes the incomplete input, or 0 if it is within the allowance
    void onInput(long bytes) {
        MemoryPool pool = memory.held();
        if (bytes < inputBytes || !pool.isFull()) {
            stop();
        }
        inputBytes = bytes;
        if (bytes == 0 || turn != null || !pool.isFull()) {
            return;
        }
        // A release that comes first is noticed at the next one, or at the turn.
        pool.whenRoom(onRoom, RESUMED_BYTES);
        Turn requested = new Turn();
        turn = requested;
        hasTurn = memory.turns().join(requested);
    }

    /// One place in the [TurnQueue].
    private final class Turn implements Runnable {
        @Override
        public void run() {
            execute(this::onGranted);
        }

        private void onGranted() {
            if (turn == this) {
                hasTurn = true;
                onResumed.run();
            }
        }
    }

    private void resume() {
        stop();
        onResumed.run();
    }

    /// Releases the turn, or the wait for it.
    void stop() {
        if (turn != null) {
            memory.held().cancel(onRoom);
            memory.turns().leave(turn);
            turn = null;
            hasTurn = false;
        }
    }

    private void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // The event loop has shut down and closed its connections.
        }
    }
}

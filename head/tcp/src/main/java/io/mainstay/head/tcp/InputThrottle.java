package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.TurnQueue;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/// Pauses a connection within a large request while the memory for socket buffers is full. Only a
/// complete request frees its memory, so the connections of a server take turns: one of them
/// always continues. While the node's direct memory is short, the servers take turns too.
/// Confined to the event loop.
final class InputThrottle {
    /// The memory that a connection takes before it can be paused again.
    private static final int RESUMED_BYTES = 256 << 10;

    private final ConnectionMemory memory;
    private final Executor loop;
    private final Runnable onResumed;
    private final Runnable onRoom = () -> execute(this::resume);

    private @Nullable Turn serverTurn;
    private @Nullable Turn nodeTurn;
    private long inputBytes;

    /// @param onResumed runs on `loop` when [#isPaused] may have become false
    InputThrottle(ConnectionMemory memory, Executor loop, Runnable onResumed) {
        this.memory = memory;
        this.loop = loop;
        this.onResumed = onResumed;
    }

    boolean isPaused() {
        return (serverTurn != null && !serverTurn.isGranted)
                || (nodeTurn != null && !nodeTurn.isGranted);
    }

    /// Whether it has its server's turn. It may still wait for the node's.
    boolean hasTurn() {
        return serverTurn != null && serverTurn.isGranted;
    }

    /// Whether other connections wait until this one has completed its request.
    boolean blocksOthers() {
        return hasTurn()
                && !isPaused()
                && (memory.turns().hasWaiters()
                        || (nodeTurn != null && memory.nodeTurns().hasWaiters()));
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
        if (bytes == 0 || !pool.isFull()) {
            return;
        }
        if (serverTurn == null) {
            // A release that comes first is noticed at the next one, or at the turn.
            pool.whenRoom(onRoom, RESUMED_BYTES);
            serverTurn = new Turn(memory.turns()).join();
        }
        if (serverTurn.isGranted && nodeTurn == null && memory.requiresNodeTurn()) {
            nodeTurn = new Turn(memory.nodeTurns()).join();
        }
    }

    /// One place in a [TurnQueue].
    private final class Turn implements Runnable {
        private final TurnQueue queue;
        private boolean isGranted;

        Turn(TurnQueue queue) {
            this.queue = queue;
        }

        Turn join() {
            isGranted = queue.join(this);
            return this;
        }

        @Override
        public void run() {
            execute(this::onGranted);
        }

        private void onGranted() {
            if (serverTurn == this || nodeTurn == this) {
                isGranted = true;
                onResumed.run();
            }
        }
    }

    private void resume() {
        stop();
        onResumed.run();
    }

    /// Releases the turns, or the wait for them.
    void stop() {
        if (nodeTurn != null) {
            memory.nodeTurns().leave(nodeTurn);
            nodeTurn = null;
        }
        if (serverTurn != null) {
            memory.held().cancel(onRoom);
            memory.turns().leave(serverTurn);
            serverTurn = null;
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

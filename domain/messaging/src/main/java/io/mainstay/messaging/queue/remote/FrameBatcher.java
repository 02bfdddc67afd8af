package io.mainstay.messaging.queue.remote;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;

/// Frames on their way to a node: two calls at a time, so that what comes meanwhile goes together. A call costs both nodes as much as dozens of frames. Thread-safe.
final class FrameBatcher {

    /// Calls that may be unanswered.
    private static final int MAX_IN_FLIGHT = 2;

    /// Of a call, unless one frame has more.
    private static final int MAX_BATCH_BYTES = 768 << 10;

    private final Transport transport;
    private final ArrayDeque<ByteBuffer> waiting = new ArrayDeque<>();
    private long number;
    private int inFlight;
    private boolean closed;

    /// Where calls go.
    interface Transport {
        /// @param number of the call, from 0 on
        /// @param frames each with its length (4) in front
        CompletionStage<ByteBuffer> call(long number, ByteBuffer frames);
    }

    FrameBatcher(Transport transport) {
        this.transport = transport;
    }

    synchronized void send(ByteBuffer frame) {
        if (!closed) {
            waiting.add(frame);
            drain();
        }
    }

    private synchronized void onCallCompleted() {
        inFlight--;
        drain();
    }

    private void drain() {
        while (!closed && inFlight < MAX_IN_FLIGHT && !waiting.isEmpty()) {
            call(nextBatch());
        }
    }

    private void call(ByteBuffer frames) {
        inFlight++;
        transport.call(number++, frames).whenComplete((response, failure) -> onCallCompleted());
    }

    /// Gives a sign of life if there is nothing to send.
    synchronized void sendHeartbeat() {
        if (!closed && inFlight == 0) {
            call(ByteBuffer.allocate(0));
        }
    }

    private ByteBuffer nextBatch() {
        int bytes = 0;
        int count = 0;
        for (ByteBuffer frame : waiting) {
            int more = Integer.BYTES + frame.remaining();
            if (count > 0 && bytes + more > MAX_BATCH_BYTES) {
                break;
            }
            bytes += more;
            count++;
        }
        ByteBuffer frames = ByteBuffer.allocate(bytes);
        for (; count > 0; count--) {
            ByteBuffer frame = waiting.remove();
            frames.putInt(frame.remaining()).put(frame);
        }
        return frames.flip();
    }

    /// Nobody takes anything any more.
    synchronized void close() {
        closed = true;
        waiting.clear();
    }
}

package io.mainstay.messaging.queue.remote;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// Batches the frames for one node into RPC calls. At most two calls are in flight, so frames that
/// arrive meanwhile share the next one. A call costs both nodes as much as dozens of frames.
/// Thread-safe.
final class FrameBatcher {

    /// The maximum number of calls without a response.
    private static final int MAX_IN_FLIGHT = 2;

    /// The maximum size of a call, unless a single frame is larger.
    private static final int MAX_BATCH_BYTES = 768 << 10;

    private final Transport transport;
    private final ArrayDeque<ByteBuffer> waiting = new ArrayDeque<>();
    private final List<Runnable> probes = new ArrayList<>();
    private long number;
    private int inFlight;
    private boolean closed;

    /// Sends the calls.
    interface Transport {
        /// @param number the call number, starting at 0
        /// @param frames the frames, each prefixed with its length (4 bytes)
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

    /// Runs `onResponse` if the next call succeeds, which may be an empty one.
    synchronized void probe(Runnable onResponse) {
        if (!closed) {
            probes.add(onResponse);
            drain();
        }
    }

    private synchronized void onCallCompleted() {
        inFlight--;
        drain();
    }

    private void drain() {
        while (!closed && inFlight < MAX_IN_FLIGHT && !(waiting.isEmpty() && probes.isEmpty())) {
            call(nextBatch());
        }
    }

    private void call(ByteBuffer frames) {
        inFlight++;
        List<Runnable> carried = List.copyOf(probes);
        probes.clear();
        transport
                .call(number++, frames)
                .whenComplete(
                        (response, failure) -> {
                            onCallCompleted();
                            if (failure == null) {
                                carried.forEach(Runnable::run);
                            }
                        });
    }

    /// Sends an empty call if none is in flight.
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

    /// Discards the waiting frames and all later ones.
    synchronized void close() {
        closed = true;
        waiting.clear();
    }
}

package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.BulkLink;
import io.netty.channel.EventLoop;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// Throttles bulk transfers by delaying each response to match a byte rate. A caller that requests
/// chunks one after another thus uses no more of the network and of the remote disk.
final class ThrottledBulkLink implements BulkLink {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PeerCalls files;
    private final EventLoop loop;
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    ThrottledBulkLink(PeerCalls files, EventLoop loop) {
        this.files = files;
        this.loop = loop;
    }

    /// Sets the max bytes per second. Callable on any thread.
    void setRateLimit(long bytes) {
        bytesPerSecond = bytes;
    }

    @Override
    public CompletionStage<ByteBuffer> request(int node, ByteBuffer request) {
        long startNanos = loop.ticker().nanoTime();
        CompletableFuture<ByteBuffer> throttled = new CompletableFuture<>();
        files.call(node, CallKind.REPLICAS, request, TIMEOUT)
                .whenComplete(
                        (response, failure) -> {
                            if (response == null) {
                                throttled.completeExceptionally(failure);
                                return;
                            }
                            long due = transferNanos(response.remaining(), bytesPerSecond);
                            completeAfter(
                                    due - (loop.ticker().nanoTime() - startNanos),
                                    throttled,
                                    response);
                        });
        return throttled;
    }

    /// Returns the time that `bytes` take at this rate.
    static long transferNanos(int bytes, long bytesPerSecond) {
        return (long) ((double) bytes / bytesPerSecond * TimeUnit.SECONDS.toNanos(1));
    }

    private void completeAfter(
            long nanos, CompletableFuture<ByteBuffer> throttled, ByteBuffer response) {
        if (nanos <= 0) {
            throttled.complete(response);
            return;
        }
        try {
            loop.schedule(() -> throttled.complete(response), nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopped) {
            throttled.completeExceptionally(stopped);
        }
    }

    @Override
    public void setHandler(Handler handler) {
        files.serve(CallKind.REPLICAS, handler::onRequest);
    }
}

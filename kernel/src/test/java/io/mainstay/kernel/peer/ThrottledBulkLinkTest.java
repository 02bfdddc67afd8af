package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.MockTicker;
import io.netty.util.concurrent.Ticker;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

class ThrottledBulkLinkTest {

    private static final int CHUNK = 1 << 20;

    private final MockTicker ticker = Ticker.newMockTicker();
    private final EmbeddedChannel channel = EmbeddedChannel.builder().ticker(ticker).build();
    private CompletableFuture<ByteBuffer> response = new CompletableFuture<>();

    private final ThrottledBulkLink bulk =
            new ThrottledBulkLink(
                    new PeerCalls() {
                        @Override
                        public void serve(CallKind kind, Handler handler) {}

                        @Override
                        public CompletionStage<ByteBuffer> call(
                                int node, CallKind kind, ByteBuffer request, Duration timeout) {
                            response = new CompletableFuture<>();
                            return response;
                        }
                    },
                    channel.eventLoop());

    private CompletableFuture<ByteBuffer> request() {
        return bulk.request(2, ByteBuffer.allocate(0)).toCompletableFuture();
    }

    private void advance(long ms) {
        ticker.advance(ms, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    @Test
    void chunkIsDelayedToMatchTheRateLimit() {
        bulk.setRateLimit(4L * CHUNK);
        CompletableFuture<ByteBuffer> piece = request();
        advance(100);
        response.complete(ByteBuffer.allocate(CHUNK));
        advance(149);
        assertThat(piece).isNotDone();
        advance(1);
        assertThat(piece).isCompletedWithValueMatching(bytes -> bytes.remaining() == CHUNK);
        CompletableFuture<ByteBuffer> slow = request();
        advance(300);
        response.complete(ByteBuffer.allocate(CHUNK));
        assertThat(slow).as("slower than the limit by itself").isCompleted();
    }

    @Test
    void failuresAreReportedImmediately() {
        bulk.setRateLimit(1);
        CompletableFuture<ByteBuffer> piece = request();
        response.completeExceptionally(new IllegalStateException("away"));
        assertThat(piece).isCompletedExceptionally();
    }
}

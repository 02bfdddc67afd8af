package io.mainstay.kernel.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

class ClusterClockTest {
    private final SimClock local = new SimClock(1_000_000_000);
    private final Peer peer = new Peer();
    private final ClusterClock clock = new ClusterClock(local, new PeerRpc(peer));

    private static final class Peer implements RpcTransport {
        CompletableFuture<ByteBuffer> response;

        @Override
        public int self() {
            return 1;
        }

        @Override
        public Set<Integer> others() {
            return Set.of(2);
        }

        @Override
        public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
            response = new CompletableFuture<>();
            return response;
        }

        @Override
        public void serve(Handler handler) {}
    }

    private void poll(long skewMs, long transitMs) {
        local.advance(Duration.ofSeconds(5));
        clock.tick();
        ByteBuffer time = new FieldWriter(16).number(local.wallMs() + skewMs).finish();
        local.advance(Duration.ofMillis(transitMs));
        peer.response.complete(time);
    }

    private long lagMs() {
        return local.wallMs() - clock.read().reachedMs(local.wallMs());
    }

    @Test
    void slowestClockCountsEvenWhileItsNodeIsDown() {
        poll(3_000, 0);
        assertThat(lagMs()).isZero();
        poll(-3_000, 0);
        local.advance(Duration.ofHours(1));
        assertThat(lagMs()).isBetween(3_000L, 3_001L);
    }

    @Test
    void slowResponseDelaysNothing() {
        poll(0, 0);
        poll(0, 900);
        assertThat(lagMs()).isBetween(0L, 1L);
    }

    @Test
    void wrongClockDelaysByAtMostTheLimit() {
        poll(-86_400_000, 0);
        assertThat(lagMs()).isEqualTo(ClockReading.MAX_SKEW_MS);
        long peerMs = local.wallMs() - 86_400_000;
        assertThat(clock.read().endMs(peerMs, 10) - peerMs)
                .isBetween(10L, 10 + ClockReading.MAX_SKEW_MS);
    }

    @Test
    void unknownClockDelaysOnlyAfterAStart() {
        assertThat(lagMs()).isEqualTo(ClockReading.MAX_SKEW_MS);
        local.advance(Duration.ofMillis(ClusterClock.STARTUP_WAIT_MS));
        assertThat(lagMs()).isZero();
    }
}

package io.mainstay.head.rocketmq.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ResponseScheduler;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

class ConnectionReadsTest {
    @Test
    void responseKeepsItsMemoryUntilTheClientReadsIt() {
        EmbeddedChannel channel = new EmbeddedChannel();
        var reads =
                new ConnectionReads(channel, new ResponseScheduler(MemoryPool.withLimit(64 << 20)));
        AtomicInteger retries = new AtomicInteger();
        CompletableFuture<Boolean> responded = new CompletableFuture<>();
        assertThat(reads.throttleUntil(responded).tryAcquireLarge(4 << 20, () -> {})).isTrue();
        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        responded.complete(true);
        channel.runPendingTasks();
        var next = reads.throttleUntil(new CompletableFuture<>());
        assertThat(next.tryAcquireLarge(4 << 20, retries::incrementAndGet)).isFalse();

        channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        reads.startWaiting();
        assertThat(retries).hasValue(1);
        assertThat(next.tryAcquireLarge(4 << 20, retries::incrementAndGet)).isTrue();
    }
}

package io.mainstay.head.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.netty.channel.ChannelPipeline;

import org.junit.jupiter.api.Test;

import java.util.List;

/// Tests what the server's guards learn about a protocol behind WebSocket.
class WebSocketConnectionTest {

    @Test
    void clientWaitsForThePoolOfItsProtocol() {
        MemoryPool pool = MemoryPool.withLimit(1 << 20);
        TcpConnection protocol =
                new TcpConnection() {
                    @Override
                    public void addHandlers(ChannelPipeline pipeline) {}

                    @Override
                    public void onShutdown() {}

                    @Override
                    public MemoryPool poolToAwait() {
                        return pool;
                    }
                };
        WebSocketEndpoint endpoint =
                new WebSocketEndpoint(List.of("/"), List.of(), List.of(), 1024, false);

        assertThat(endpoint.wrap(protocol).poolToAwait()).isSameAs(pool);
    }
}

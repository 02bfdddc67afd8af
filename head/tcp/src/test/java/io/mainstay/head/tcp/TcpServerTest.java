package io.mainstay.head.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Tests the server with an echo protocol.
@Timeout(600)
class TcpServerTest {

    private TcpServer<Echo> server =
            new TcpServer<>(ProtocolTraffic.untracked("echo"), new TcpLimits(2, Duration.ZERO));

    private static final class Echo extends SimpleChannelInboundHandler<ByteBuf>
            implements TcpConnection {

        private ChannelPipeline pipeline;

        @Override
        public void addHandlers(ChannelPipeline to) {
            pipeline = to;
            to.addLast(this);
        }

        @Override
        public void onShutdown() {
            pipeline.writeAndFlush(Unpooled.copiedBuffer("bye", StandardCharsets.US_ASCII))
                    .addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf sent) {
            context.writeAndFlush(sent.retain());
        }
    }

    private static TcpPort port(int port) {
        return new TcpPort("echo", "echo", "127.0.0.1", port, null);
    }

    private Socket connected(Endpoint to) throws IOException {
        return new Socket(to.host(), to.port());
    }

    private static String exchange(Socket socket, String sent) throws IOException {
        socket.getOutputStream().write(sent.getBytes(StandardCharsets.US_ASCII));
        return new String(
                socket.getInputStream().readNBytes(sent.length()), StandardCharsets.US_ASCII);
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void portIsClosedDuringEachOutageAndOpensAgain() throws Exception {
        ProtocolTraffic traffic = ProtocolTraffic.untracked("echo");
        server.close();
        server = new TcpServer<>(traffic, new TcpLimits(100, Duration.ZERO));
        Endpoint endpoint = server.listen(port(0), Echo::new);
        for (int outage = 0; outage < 2; outage++) {
            try (Socket socket = connected(endpoint)) {
                assertThat(exchange(socket, "hello")).isEqualTo("hello");
                traffic.setRejecting(true);
                assertThat(socket.getInputStream().read()).isEqualTo(-1);
            }
            awaitListening(endpoint, false);
            traffic.setRejecting(false);
            awaitListening(endpoint, true);
        }
    }

    private void awaitListening(Endpoint endpoint, boolean wanted) throws InterruptedException {
        while (isListening(endpoint) != wanted) {
            Thread.sleep(10);
        }
    }

    private boolean isListening(Endpoint endpoint) {
        try (Socket _ = connected(endpoint)) {
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    @Test
    void clientsAreServedAndNotifiedOnShutdown() throws Exception {
        Endpoint endpoint = server.listen(port(0), Echo::new);
        assertThat(endpoint.url()).isEqualTo("echo://127.0.0.1:" + endpoint.port());
        try (Socket socket = connected(endpoint)) {
            assertThat(exchange(socket, "hello")).isEqualTo("hello");
            assertThat(server.connectionCount()).isEqualTo(1);

            server.close();

            assertThat(socket.getInputStream().readAllBytes()).asString().isEqualTo("bye");
            assertThat(server.connectionCount()).isZero();
        }
    }

    @Test
    void socketAboveTheLimitIsClosed() throws Exception {
        Endpoint endpoint = server.listen(port(0), Echo::new);
        try (Socket one = connected(endpoint);
                Socket two = connected(endpoint)) {
            exchange(one, "1");
            exchange(two, "2");
            try (Socket three = connected(endpoint)) {
                assertThat(three.getInputStream().read()).isEqualTo(-1);
            }
            assertThat(exchange(two, "2")).isEqualTo("2");
        }
    }

    @Test
    void idleSocketIsClosed() throws Exception {
        server.close();
        server =
                new TcpServer<>(
                        ProtocolTraffic.untracked("echo"), new TcpLimits(2, Duration.ofMillis(50)));
        try (Socket silent = connected(server.listen(port(0), Echo::new))) {
            assertThat(silent.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void portInUseErrorNamesTheKey() throws Exception {
        try (ServerSocket owner = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> server.listen(port(owner.getLocalPort()), Echo::new))
                    .isInstanceOf(PortUnavailableException.class)
                    .hasMessageContaining("set echo.port");
        }
    }
}

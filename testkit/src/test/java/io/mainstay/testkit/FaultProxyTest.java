package io.mainstay.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Tests the proxy between a client and an echo server.
class FaultProxyTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final AtomicLong receivedBytes = new AtomicLong();
    private ServerSocket node;
    private FaultProxy proxy;

    @BeforeEach
    void open() throws IOException {
        node = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::acceptAll);
        proxy = FaultProxy.open(node.getLocalPort());
    }

    @AfterEach
    void close() throws IOException {
        proxy.close();
        node.close();
    }

    private void acceptAll() {
        while (!node.isClosed()) {
            try {
                Socket socket = node.accept();
                Thread.ofVirtual().start(() -> echo(socket));
            } catch (IOException e) {
                return;
            }
        }
    }

    private void echo(Socket socket) {
        byte[] buffer = new byte[4096];
        try (socket) {
            int read;
            while ((read = socket.getInputStream().read(buffer)) >= 0) {
                receivedBytes.addAndGet(read);
                socket.getOutputStream().write(buffer, 0, read);
            }
        } catch (IOException e) {
            // The connection has ended.
        }
    }

    private Socket client() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), proxy.port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    private static int roundTrip(Socket socket, int value) throws IOException {
        socket.getOutputStream().write(value);
        return socket.getInputStream().read();
    }

    @Test
    void bytesAndHalfCloseAreForwarded() throws IOException {
        try (Socket client = client()) {
            assertThat(roundTrip(client, 7)).isEqualTo(7);
            client.shutdownOutput();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
        Conditions.await("the connection to be over", TIMEOUT, () -> proxy.connections() == 0);
    }

    @Test
    void resetAffectsOnlyOpenConnections() throws IOException {
        try (Socket client = client();
                Socket next = resetAndConnect(client)) {
            assertThatThrownBy(() -> client.getInputStream().read())
                    .isInstanceOf(SocketException.class)
                    .hasMessageContaining("reset");
            assertThat(roundTrip(next, 2)).isEqualTo(2);
        }
    }

    private Socket resetAndConnect(Socket client) throws IOException {
        assertThat(roundTrip(client, 1)).isEqualTo(1);
        proxy.resetConnections();
        return client();
    }

    @Test
    void closedConnectionEndsWithoutAReset() throws IOException {
        try (Socket client = client()) {
            assertThat(roundTrip(client, 1)).isEqualTo(1);
            proxy.closeConnections();
            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void newConnectionsAreRefusedUntilAcceptedAgain() throws IOException {
        try (Socket client = client()) {
            assertThat(roundTrip(client, 1)).isEqualTo(1);
            proxy.refuseConnections();
            assertThatThrownBy(this::client).isInstanceOf(ConnectException.class);
            assertThat(roundTrip(client, 2)).as("who was there goes on").isEqualTo(2);
            proxy.acceptConnections();
            try (Socket next = client()) {
                assertThat(roundTrip(next, 3)).isEqualTo(3);
            }
        }
    }

    @Test
    void halfOpenConnectionIsSilentUntilHealResetsIt() throws IOException {
        try (Socket client = client()) {
            assertThat(roundTrip(client, 1)).isEqualTo(1);
            proxy.halfOpen();
            try (Socket next = client()) {
                client.getOutputStream().write(2);
                next.getOutputStream().write(2);
                for (Socket socket : new Socket[] {client, next}) {
                    socket.setSoTimeout(200);
                    assertThatThrownBy(() -> socket.getInputStream().read())
                            .isInstanceOf(SocketTimeoutException.class);
                }
                assertThat(receivedBytes).hasValue(1);

                proxy.heal();
                for (Socket socket : new Socket[] {client, next}) {
                    socket.setSoTimeout((int) TIMEOUT.toMillis());
                    assertThatThrownBy(() -> socket.getInputStream().read())
                            .isInstanceOf(SocketException.class)
                            .hasMessageContaining("reset");
                }
            }
        }
        try (Socket client = client()) {
            assertThat(roundTrip(client, 3)).isEqualTo(3);
        }
    }

    @Test
    void stalledBytesArriveInOrderAfterResume() throws IOException {
        try (Socket client = client()) {
            assertThat(roundTrip(client, 1)).isEqualTo(1);
            proxy.stall();
            client.getOutputStream().write(new byte[] {2, 3});
            client.setSoTimeout(200);
            assertThatThrownBy(() -> client.getInputStream().read())
                    .isInstanceOf(SocketTimeoutException.class);
            client.setSoTimeout((int) TIMEOUT.toMillis());
            proxy.resume();
            assertThat(client.getInputStream().readNBytes(2)).containsExactly(2, 3);
        }
    }

    @Test
    void slowReaderThrottlesTheSender() throws Exception {
        int bytes = 8 * 1024 * 1024;
        proxy.bytesPerSecond(1);
        try (Socket client = client()) {
            // Send from another thread: the sender soon blocks, because the server waits for the
            // throttled return path.
            Thread sender =
                    Thread.ofVirtual()
                            .start(
                                    () -> {
                                        try {
                                            client.getOutputStream().write(new byte[bytes]);
                                        } catch (IOException e) {
                                            // The server's byte count shows the result.
                                        }
                                    });
            assertThat(client.getInputStream().read()).isZero();
            assertThat(receivedBytes.get()).isPositive().isLessThan(bytes);
            proxy.bytesPerSecond(0);
            assertThat(client.getInputStream().readNBytes(bytes - 1)).hasSize(bytes - 1);
            sender.join();
            assertThat(receivedBytes).hasValue(bytes);
        }
    }
}

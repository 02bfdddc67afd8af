package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestCertificate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/// More HTTP and gRPC clients than fit in a heap of 256 MiB. While they are connected, the node
/// responds to health checks and accepts AMQP publishes.
@Timeout(600)
@LongTest
class HttpAndGrpcMemoryTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int CONNECTIONS = 14_000;
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(UTF_8);

    @TempDir static Path directory;
    private static NodeProcess node;
    private final List<Socket> sockets = new ArrayList<>();
    private long slowestCheckNanos;

    @BeforeAll
    static void start() {
        node = NodeProcess.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void theNodeStillWorks(TestInfo test) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        try (var rabbit = factory.newConnection()) {
            checkLiveness();
            var channel = rabbit.createChannel();
            channel.confirmSelect();
            channel.basicPublish("", channel.queueDeclare().getQueue(), null, new byte[1]);
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());

        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        System.out.printf(
                "%s: slowest /livez %d ms%n", test.getDisplayName(), slowestCheckNanos / 1_000_000);
        assertThat(node.process().log())
                .doesNotContain("OutOfMemory", "live heap")
                .hasSizeLessThan(4 << 20);
    }

    private void checkLiveness() throws IOException {
        long start = System.nanoTime();
        try (Socket socket = new Socket("127.0.0.1", URI.create(node.httpUrl()).getPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write("GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(UTF_8)
                    .isEqualTo("HTTP/1.1 200");
        }
        slowestCheckNanos = Math.max(slowestCheckNanos, System.nanoTime() - start);
    }

    private void connect(int port, int connections, byte[] bytes) throws IOException {
        for (int i = 1; i <= connections; i++) {
            sockets.add(new Socket("127.0.0.1", port));
            try {
                sockets.getLast().getOutputStream().write(bytes);
            } catch (SocketException closedByTheNode) {
                sockets.removeLast().close();
            }
            if (i % (connections / 10) == 0) {
                checkLiveness();
            }
        }
    }

    /// Returns the start of a connection whose calls send no message.
    private static byte[] calls(String path, int calls, int metadataBytes) throws Exception {
        var headers =
                new DefaultHttp2Headers()
                        .method("POST")
                        .scheme("http")
                        .path(path)
                        .add("content-type", "application/grpc")
                        .add("te", "trailers")
                        .add("padding", "x".repeat(metadataBytes));
        ByteBuf bytes = Unpooled.buffer().writeBytes(PREFACE);
        try (var encoder = new DefaultHttp2HeadersEncoder()) {
            for (int stream = 1; stream < 2 * calls; stream += 2) {
                ByteBuf block = Unpooled.buffer();
                encoder.encodeHeaders(stream, headers, block);
                bytes.writeMedium(block.readableBytes())
                        .writeByte(Http2FrameTypes.HEADERS)
                        .writeByte(Http2Flags.END_HEADERS)
                        .writeInt(stream)
                        .writeBytes(block);
            }
        }
        return ByteBufUtil.getBytes(bytes);
    }

    @Test
    void openDtmCalls() throws Exception {
        connect(node.dtmGrpcPort(), 60, calls("/dtmgimp.Dtm/Submit", 1_000, 1));
        Conditions.await(
                "a call is rejected",
                TIMEOUT,
                () -> node.process().log().contains("Rejected a gRPC call"));
    }

    @Test
    void registryStreamsWithLargeMetadata() throws Exception {
        connect(
                node.grpcPort(),
                1_000,
                calls("/mainstay.registry.v1.Registry/Connect", 16, 15_000));
    }

    @Test
    void grpcConnectionsWithACallEach() throws Exception {
        connect(node.dtmGrpcPort(), CONNECTIONS, calls("/dtmgimp.Dtm/Submit", 1, 1));
    }

    @Test
    void incompleteHttp2Frames() throws Exception {
        connect(node.grpcPort(), CONNECTIONS, Arrays.copyOf(calls("/a/b", 1, 15_000), 12_000));
    }

    @Test
    void idleConnectionsToTheAdminPort() throws Exception {
        connect(URI.create(node.httpUrl()).getPort(), CONNECTIONS, new byte[0]);
        sockets.getFirst().setSoTimeout((int) TIMEOUT.toMillis());
        assertThat(sockets.getFirst().getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void incompleteHeadersBehindACompleteRequest() throws Exception {
        String start = "GET /livez HTTP/1.1\r\nHost: localhost\r\n";
        connect(
                URI.create(node.httpUrl()).getPort(),
                2_000,
                (start + "\r\n" + start + "a:b\r\n".repeat(6_000)).getBytes(UTF_8));
    }

    @Test
    void unreadEurekaResponses(@TempDir Path home) throws Exception {
        // The connection limits of the other cases leave no room for this data.
        try (NodeProcess registry = NodeProcess.start(home)) {
            leaveLargeResponsesUnread(registry);
            assertThat(registry.process().log()).doesNotContain("OutOfMemory", "live heap");
        }
    }

    private void leaveLargeResponsesUnread(NodeProcess registry) throws Exception {
        String body =
                "{\"host\":\"127.0.0.1\",\"port\":%d,\"metadata\":{\"a\":\"%s\"}}"
                        .formatted(registry.dtmPort(), "x".repeat(60_000));
        try (HttpClient client = HttpClient.newHttpClient()) {
            for (int i = 0; i < 100; i++) {
                var response =
                        client.send(
                                HttpRequest.newBuilder(
                                                URI.create(
                                                        registry.httpUrl()
                                                                + "/api/v1/registry/instances/a/i"
                                                                + i))
                                        .PUT(HttpRequest.BodyPublishers.ofString(body))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString());
                assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
            }
        }
        connect(
                URI.create(registry.eurekaUrl()).getPort(),
                100,
                "GET /eureka/apps HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(3).getBytes(UTF_8));
        Conditions.await(
                "a client is closed",
                TIMEOUT,
                () -> registry.process().log().contains("bytes of unread output"));
    }

    @Test
    void incompleteTlsHandshakes(@TempDir Path home) throws Exception {
        TestCertificate certificate = TestCertificate.create(home.resolve("tls"), "EC");
        try (NodeProcess secure =
                NodeProcess.start(
                        home.resolve("node"),
                        "tls.certificate=" + certificate.certificate(),
                        "tls.key=" + certificate.key())) {
            for (int port :
                    List.of(
                            secure.amqpsPort(),
                            URI.create(secure.httpUrl()).getPort(),
                            secure.grpcPort())) {
                connect(port, 9_000, incompleteClientHello());
                // The node takes connections in order, so it has seen all when this one works.
                Conditions.await(
                        "a handshake succeeds", TIMEOUT, () -> canShakeHands(certificate, port));
                while (!sockets.isEmpty()) {
                    sockets.removeLast().close();
                }
            }

            assertThat(secure.process().log())
                    .contains("pending TLS")
                    .doesNotContain("OutOfMemory", "live heap")
                    .hasSizeLessThan(4 << 20);
        }
    }

    private static boolean canShakeHands(TestCertificate certificate, int port) throws Exception {
        var trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(
                KeyStore.getInstance(
                        certificate.trustStore().toFile(), TestCertificate.PASSWORD.toCharArray()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trusted.getTrustManagers(), null);
        try (var socket = (SSLSocket) tls.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            return !socket.getSession().getProtocol().equals("NONE");
        }
    }

    /// Returns two records with most of a 32 KiB handshake message, and most of a third record.
    private static byte[] incompleteClientHello() {
        int recordBytes = 16_000;
        ByteBuffer bytes = ByteBuffer.allocate(3 * recordBytes);
        for (int i = 0; i < 3; i++) {
            bytes.position(i * (5 + recordBytes))
                    .put(new byte[] {22, 3, 3})
                    .putShort((short) recordBytes);
        }
        return bytes.putInt(5, 1 << 24 | 32 << 10).array();
    }
}

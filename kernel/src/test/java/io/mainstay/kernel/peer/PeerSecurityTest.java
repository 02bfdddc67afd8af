package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.cluster.ClusterCa;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.platform.Threads;
import io.mainstay.platform.real.FileDisk;
import io.mainstay.platform.real.SystemClock;
import io.mainstay.platform.real.SystemThreads;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/// Tests connections between nodes with and without certificates.
class PeerSecurityTest {

    private static final String CLUSTER = "secured";
    private static final Duration LONG = Duration.ofSeconds(60);
    private static ClusterCa ca;

    private final Threads threads = new SystemThreads();
    private final List<TcpPeerLink> links = new ArrayList<>();
    private final AtomicInteger frames = new AtomicInteger();

    @BeforeAll
    static void createCa() throws Exception {
        ca = ClusterCa.create(CLUSTER, Instant.now());
    }

    @AfterEach
    void close() {
        links.forEach(TcpPeerLink::close);
    }

    private TcpPeerLink link(int node, @Nullable PeerKeys keys) throws IOException {
        TcpPeerLink link = new TcpPeerLink(threads);
        links.add(link);
        if (keys != null) {
            link.enableTls(keys, new SystemClock());
        }
        link.start(
                node,
                CLUSTER,
                new PeerLink.Receiver() {
                    @Override
                    public void onFrame(int from, ByteBuffer frame) {
                        frames.incrementAndGet();
                    }

                    @Override
                    public void onDisconnected(int other) {}
                });
        return link;
    }

    private static PeerKeys keys(int node) throws Exception {
        return ca.issueKeys(CLUSTER, node, Instant.now());
    }

    private static InetSocketAddress listen(TcpPeerLink link) throws IOException {
        return link.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static boolean reaches(TcpPeerLink link, int node) {
        return link.sendRequest(node, bytes("here"));
    }

    @Test
    void nodesOfOneClusterConnect() throws Exception {
        TcpPeerLink one = link(1, keys(1));
        TcpPeerLink two = link(2, keys(2));
        InetSocketAddress ofOne = listen(one);
        InetSocketAddress ofTwo = listen(two);
        one.connect(Map.of(2, ofTwo));
        two.connect(Map.of(1, ofOne));
        await().atMost(LONG).until(() -> reaches(one, 2) && reaches(two, 1));
        await().atMost(LONG).until(() -> frames.get() >= 2);
        // The next connection uses the renewed certificate.
        two.enableTls(keys(2), new SystemClock());
        one.connect(Map.of());
        one.connect(Map.of(2, ofTwo));
        await().atMost(LONG).until(() -> reaches(one, 2));
    }

    @Test
    void nodeWithoutAClusterCertificateForItsIdIsRejected() throws Exception {
        TcpPeerLink one = link(1, keys(1));
        InetSocketAddress ofOne = listen(one);
        one.connect(Map.of(2, ofOne, 3, ofOne));
        ClusterCa others = ClusterCa.create(CLUSTER, Instant.now());
        Instant longAgo = Instant.now().minus(Duration.ofDays(91));
        List<TcpPeerLink> refused =
                List.of(
                        link(2, null),
                        link(2, keys(3)),
                        link(2, others.issueKeys(CLUSTER, 2, Instant.now())),
                        link(2, ca.issueKeys(CLUSTER, 2, longAgo)),
                        link(2, ca.issueKeys("another", 2, Instant.now())));
        refused.forEach(each -> each.connect(Map.of(1, ofOne)));
        TcpPeerLink good = link(3, keys(3));
        for (int i = 0; i < 3; i++) {
            // The other nodes had as much time to connect as this one.
            good.connect(Map.of());
            good.connect(Map.of(1, ofOne));
            await().atMost(LONG).until(() -> reaches(good, 1));
        }
        assertThat(refused).noneMatch(each -> reaches(each, 1));
        // The called node must be the intended one too.
        assertThat(reaches(one, 2)).isFalse();
        int counted = frames.get();
        try (Socket plain = new Socket(ofOne.getAddress(), ofOne.getPort())) {
            RawPeer raw = new RawPeer(plain);
            try {
                raw.send(new PeerHello(PeerLane.RAFT, 2, 1, CLUSTER).encode());
                raw.send(io.netty.buffer.Unpooled.wrappedBuffer(new byte[100]));
            } catch (SocketException closed) {
                // The node closes the connection at the first bytes that are not TLS.
            }
            raw.awaitClose();
        }
        assertThat(frames).hasValueLessThanOrEqualTo(counted + 3);
    }

    @Test
    void joiningNodeAuthenticatesTheClusterByFingerprint() throws Exception {
        TcpPeerLink one = link(1, keys(1));
        InetSocketAddress ofOne = listen(one);
        one.joinCalls()
                .serve(
                        CallKind.CLUSTER,
                        (node, request) -> {
                            String asked = StandardCharsets.UTF_8.decode(request).toString();
                            return asked.equals("please")
                                    ? CompletableFuture.completedFuture(bytes("welcome"))
                                    : CompletableFuture.failedFuture(new IOException("no"));
                        });
        byte[] print = ca.fingerprint();
        assertThat(JoinClient.call(ofOne, print, bytes("please"), LONG))
                .isEqualTo(bytes("welcome"));
        assertThatThrownBy(() -> JoinClient.call(ofOne, print, bytes("now"), LONG))
                .isInstanceOf(PeerCallException.class)
                .hasMessage("no");
        assertThatThrownBy(() -> JoinClient.call(ofOne, new byte[32], bytes("please"), LONG))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("another cluster");
    }

    @Test
    void joinIsRetriedAfterAPrematureClose() throws Exception {
        TcpPeerLink one = link(1, keys(1));
        InetSocketAddress ofOne = listen(one);
        one.joinCalls()
                .serve(
                        CallKind.CLUSTER,
                        (node, request) -> CompletableFuture.completedFuture(bytes("welcome")));
        try (ServerSocket front = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = new InetSocketAddress("127.0.0.1", front.getLocalPort());
            Thread.ofVirtual().start(() -> dropTwiceThenForward(front, ofOne));
            assertThat(JoinClient.call(address, ca.fingerprint(), bytes("please"), LONG))
                    .isEqualTo(bytes("welcome"));
        }
    }

    private static void dropTwiceThenForward(ServerSocket front, InetSocketAddress to) {
        try {
            front.accept().close();
            front.accept().close();
            Socket caller = front.accept();
            Socket called = new Socket(to.getAddress(), to.getPort());
            Thread.ofVirtual().start(() -> forward(called, caller));
            forward(caller, called);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void forward(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException over) {
            // One side closed the connection.
        }
    }

    @Test
    void keysAreReadableByTheirOwnerOnly(@TempDir Path directory) throws Exception {
        FileDisk disk = new FileDisk(directory);
        assertThat(PeerKeys.read(disk)).isNull();
        PeerKeys kept = keys(7);
        kept.write(disk);
        assertThat(PeerKeys.read(disk)).isEqualTo(kept);
        assertThat(
                        PosixFilePermissions.toString(
                                Files.getPosixFilePermissions(directory.resolve("peer.pem"))))
                .isEqualTo("rw-------");
        assertThat(ClusterCa.needsRenewal(kept, Instant.now())).isFalse();
        assertThat(ClusterCa.needsRenewal(kept, Instant.now().plus(Duration.ofDays(61)))).isTrue();
        Files.writeString(directory.resolve("peer.pem"), "-----BEGIN NOTHING-----");
        assertThatThrownBy(() -> PeerKeys.read(disk))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("peer.pem is corrupt");
    }
}

package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.group.transport.MessageVersions;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.platform.Threads;
import io.mainstay.platform.real.SystemThreads;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

class TcpPeerLinkTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final PeerLimits LIMITS =
            new PeerLimits(
                    1 << 20,
                    2 << 20,
                    1 << 10,
                    10,
                    12,
                    Duration.ofMillis(300),
                    Duration.ofMillis(20),
                    Duration.ofMillis(200),
                    Duration.ofMillis(100),
                    Duration.ofMillis(400));

    private final Threads threads = new SystemThreads();
    private final List<TcpPeerLink> links = new ArrayList<>();
    private final Map<TcpPeerLink, InetSocketAddress> addresses = new HashMap<>();

    /// Records received frames and closed connections.
    private static final class RecordingReceiver implements PeerLink.Receiver {
        final List<Integer> from = new CopyOnWriteArrayList<>();
        final List<ByteBuffer> frames = new CopyOnWriteArrayList<>();
        final List<Integer> ended = new CopyOnWriteArrayList<>();

        @Override
        public void onFrame(int node, ByteBuffer frame) {
            from.add(node);
            frames.add(frame);
        }

        @Override
        public void onDisconnected(int node) {
            ended.add(node);
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private TcpPeerLink listen(int node, int port, RecordingReceiver receiver) throws IOException {
        return listen(node, port, receiver, HostResolver.SYSTEM);
    }

    private TcpPeerLink listen(
            int node, int port, RecordingReceiver receiver, HostResolver resolver)
            throws IOException {
        return listen(
                node,
                port,
                receiver,
                new TcpPeerLink(threads, PeerThreads.MINIMAL, resolver, LIMITS));
    }

    private TcpPeerLink listen(int node, int port, RecordingReceiver receiver, TcpPeerLink link)
            throws IOException {
        links.add(link);
        link.start(node, RawPeer.CLUSTER, receiver);
        addresses.put(link, link.listen(loopback(port)));
        return link;
    }

    @AfterEach
    void close() {
        links.forEach(TcpPeerLink::close);
    }

    private static void sendWhenConnected(TcpPeerLink link, int node, ByteBuffer frame) {
        await().atMost(LONG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> link.sendRequest(node, frame.duplicate()));
    }

    private static ByteBuffer frame(int bytes, int number) {
        return ByteBuffer.allocate(bytes).putInt(0, number);
    }

    @Test
    void requestsAndResponsesArriveIntactAndInOrder() throws IOException {
        RecordingReceiver asker = new RecordingReceiver();
        RecordingReceiver asked = new RecordingReceiver();
        TcpPeerLink one = listen(1, 0, asker);
        TcpPeerLink two = listen(2, 0, asked);
        // Node 1 gets its responses even if node 2 cannot connect to it.
        two.connect(Map.of(1, loopback(1)));
        one.connect(Map.of(2, addresses.get(two)));
        for (int i = 0; i < 300; i++) {
            sendWhenConnected(one, 2, frame(4 + i * 97, i));
        }
        sendWhenConnected(one, 2, frame(1 << 20, 300));
        await().atMost(LONG).until(() -> asked.frames.size() == 301);
        for (int i = 0; i <= 300; i++) {
            assertThat(asked.from.get(i)).isEqualTo(1);
            assertThat(asked.frames.get(i).getInt(0)).isEqualTo(i);
            assertThat(asked.frames.get(i).remaining()).isEqualTo(i == 300 ? 1 << 20 : 4 + i * 97);
        }
        two.sendResponse(1, frame(8, 1));
        two.sendResponse(1, frame(100_000, 2));
        await().atMost(LONG).until(() -> asker.frames.size() == 2);
        assertThat(asker.from).containsExactly(2, 2);
        assertThat(asker.frames.get(1).getInt(0)).isEqualTo(2);
        assertThat(one.versionsOf(2)).isEqualTo(MessageVersions.SUPPORTED);
        assertThat(one.versionsOf(3)).isNull();
    }

    @Test
    void senderIsNotifiedOfADisconnectAndReconnects() throws IOException {
        RecordingReceiver asker = new RecordingReceiver();
        TcpPeerLink one = listen(1, 0, asker);
        TcpPeerLink two = listen(2, 0, new RecordingReceiver());
        int port = addresses.get(two).getPort();
        two.connect(Map.of(1, addresses.get(one)));
        one.connect(Map.of(2, addresses.get(two)));
        sendWhenConnected(one, 2, frame(8, 1));
        two.close();
        await().atMost(LONG).until(() -> asker.ended.equals(List.of(2)));
        assertThat(one.sendRequest(2, frame(8, 2))).isFalse();
        RecordingReceiver again = new RecordingReceiver();
        listen(2, port, again).connect(Map.of(1, addresses.get(one)));
        sendWhenConnected(one, 2, frame(8, 3));
        await().atMost(LONG).until(() -> !again.frames.isEmpty());
        assertThat(again.frames.getFirst().getInt(0)).isEqualTo(3);
    }

    @Test
    void unresponsiveConnectionIsClosedAndReopened() throws IOException {
        RecordingReceiver asker = new RecordingReceiver();
        TcpPeerLink one = listen(1, 0, asker);
        try (ServerSocket server = new ServerSocket()) {
            server.bind(loopback(0));
            one.connect(Map.of(2, loopback(server.getLocalPort())));
            for (int i = 0; i < 2; i++) {
                try (RawPeer silent =
                        RawPeer.acceptHandshake(server, 2, MessageVersions.SUPPORTED)) {
                    assertThat(silent.receive().readableBytes()).as("a question for life").isZero();
                    silent.awaitClose();
                }
            }
        }
        assertThat(asker.ended).contains(2);
    }

    @Test
    void idleConnectionWithHeartbeatsStaysOpen() throws Exception {
        RecordingReceiver asker = new RecordingReceiver();
        TcpPeerLink one = listen(1, 0, asker);
        TcpPeerLink two = listen(2, 0, new RecordingReceiver());
        two.connect(Map.of(1, loopback(1)));
        one.connect(Map.of(2, addresses.get(two)));
        sendWhenConnected(one, 2, frame(8, 1));
        try (ServerSocket server = new ServerSocket()) {
            // This connection must outlive the timeout that closes an unresponsive one.
            server.bind(loopback(0));
            one.connect(Map.of(2, addresses.get(two), 3, loopback(server.getLocalPort())));
            for (int i = 0; i < 2; i++) {
                try (RawPeer silent =
                        RawPeer.acceptHandshake(server, 3, MessageVersions.SUPPORTED)) {
                    silent.awaitClose();
                }
            }
        }
        assertThat(asker.ended).doesNotContain(2);
        assertThat(one.sendRequest(2, frame(8, 2))).isTrue();
    }

    @Test
    void sendQueueOfASlowPeerIsBounded() throws IOException {
        // Without timeouts, only a full queue can reject a frame.
        PeerLimits limits =
                new PeerLimits(
                        1 << 20,
                        2 << 20,
                        1 << 10,
                        10,
                        12,
                        LONG,
                        LIMITS.initialBackoff(),
                        LONG,
                        LONG,
                        LONG);
        TcpPeerLink one =
                listen(
                        1,
                        0,
                        new RecordingReceiver(),
                        new TcpPeerLink(threads, PeerThreads.MINIMAL, HostResolver.SYSTEM, limits));
        try (ServerSocket server = new ServerSocket()) {
            server.setReceiveBufferSize(64 << 10);
            server.bind(loopback(0));
            one.connect(Map.of(2, loopback(server.getLocalPort())));
            try (RawPeer slow = RawPeer.acceptHandshake(server, 2, MessageVersions.SUPPORTED)) {
                sendWhenConnected(one, 2, frame(8, 0));
                int taken = 0;
                // The queue drains into the socket's buffers until those are full, too.
                while (one.sendRequest(2, frame(100_000, taken))
                        || one.sendRequest(2, frame(8, taken))) {
                    taken++;
                    assertThat(taken).isLessThan(200);
                }
                assertThat(taken).isGreaterThanOrEqualTo(limits.queueBytes() / 100_000);
            }
        }
    }

    @Test
    void messageVersionsOfAnOlderNodeAreKnown() throws IOException {
        TcpPeerLink one = listen(1, 0, new RecordingReceiver());
        MessageVersions older =
                new MessageVersions(
                        Map.of((short) 1, new MessageVersions.Range((short) 4, (short) 17)));
        try (ServerSocket server = new ServerSocket()) {
            server.bind(loopback(0));
            one.connect(Map.of(2, loopback(server.getLocalPort())));
            try (RawPeer old = RawPeer.acceptHandshake(server, 2, older)) {
                await().atMost(LONG).until(() -> older.equals(one.versionsOf(2)));
            }
        }
    }

    @Test
    void peersCanBeReplacedWhileItRuns() throws IOException {
        RecordingReceiver asker = new RecordingReceiver();
        TcpPeerLink one = listen(1, 0, asker);
        RecordingReceiver first = new RecordingReceiver();
        TcpPeerLink two = listen(2, 0, first);
        RecordingReceiver second = new RecordingReceiver();
        TcpPeerLink elsewhere = listen(2, 0, second);
        two.connect(Map.of(1, addresses.get(one)));
        elsewhere.connect(Map.of(1, addresses.get(one)));
        one.connect(Map.of(2, addresses.get(two)));
        sendWhenConnected(one, 2, frame(8, 1));
        await().atMost(LONG).until(() -> first.frames.size() == 1);
        one.connect(Map.of(2, addresses.get(elsewhere)));
        sendWhenConnected(one, 2, frame(8, 2));
        await().atMost(LONG).until(() -> second.frames.size() == 1);
        sendWhenConnected(elsewhere, 1, frame(8, 3));
        // A node that is removed from the peer list is rejected.
        one.connect(Map.of());
        await().atMost(LONG).until(() -> !elsewhere.sendRequest(1, frame(8, 4)));
        assertThat(one.sendRequest(2, frame(8, 5))).isFalse();
    }

    @Test
    void hostIsResolvedPerAttemptWithoutBlockingOtherPeers() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        CountDownLatch never = new CountDownLatch(1);
        HostResolver resolver =
                host -> {
                    if (host.equals("slow")) {
                        try {
                            never.await();
                        } catch (InterruptedException e) {
                            throw new UnknownHostException(host);
                        }
                    }
                    if (asked.incrementAndGet() < 3) {
                        throw new UnknownHostException(host);
                    }
                    return new InetAddress[] {InetAddress.getLoopbackAddress()};
                };
        TcpPeerLink one = listen(1, 0, new RecordingReceiver(), resolver);
        RecordingReceiver receiver = new RecordingReceiver();
        TcpPeerLink two = listen(2, 0, receiver);
        two.connect(Map.of(1, addresses.get(one)));
        one.connect(
                Map.of(
                        3, InetSocketAddress.createUnresolved("slow", 1),
                        2,
                                InetSocketAddress.createUnresolved(
                                        "two", addresses.get(two).getPort())));
        sendWhenConnected(one, 2, frame(8, 1));
        await().atMost(LONG).until(() -> receiver.frames.size() == 1);
        assertThat(asked).hasValueGreaterThanOrEqualTo(3);
        never.countDown();
    }

    private RawPeer callTwo(TcpPeerLink two) throws IOException {
        return new RawPeer(
                new Socket(InetAddress.getLoopbackAddress(), addresses.get(two).getPort()));
    }

    private TcpPeerLink two(RecordingReceiver receiver) throws IOException {
        TcpPeerLink two = listen(2, 0, receiver);
        two.connect(Map.of(1, loopback(1)));
        return two;
    }

    @Test
    void rejectingPeerIsDistinguishedFromUnreachablePeer() throws IOException {
        TcpPeerLink one = listen(1, 0, new RecordingReceiver());
        TcpPeerLink two = listen(2, 0, new RecordingReceiver());
        one.connect(Map.of(2, addresses.get(two)));
        await().atMost(LONG).until(() -> one.isRejectedBy(2));
        two.connect(Map.of(1, addresses.get(one)));
        await().atMost(LONG).until(() -> one.isConnected(2) && !one.isRejectedBy(2));
        two.connect(Map.of());
        await().atMost(LONG).until(() -> one.isRejectedBy(2));
        two.close();
        await().atMost(LONG).until(() -> !one.isRejectedBy(2));
        assertThat(one.isConnected(2)).isFalse();
    }

    @Test
    void onlyAnUnknownNodeOfThisClusterMayBeEarly() throws IOException {
        TcpPeerLink two = listen(2, 0, new RecordingReceiver());
        assertThat(two.isEarly(RawPeer.hello(1, 2))).isTrue();
        assertThat(two.isEarly(RawPeer.hello(3, 2))).isTrue();
        assertThat(two.isEarly(new PeerHello(PeerLane.RAFT, 1, 2, "others"))).isFalse();
    }

    @Test
    void rejectedClientsReceiveTheReason() throws IOException {
        RecordingReceiver receiver = new RecordingReceiver();
        TcpPeerLink two = two(receiver);
        PeerHello good = RawPeer.hello(1, 2);
        Map<PeerHello, String> refused =
                Map.of(
                        RawPeer.hello(3, 2),
                        "node 3 is not a member of the cluster",
                        RawPeer.hello(1, 3),
                        "the caller expected node 3 but reached node 2",
                        new PeerHello(PeerLane.RAFT, 1, 2, "others"),
                        "another cluster",
                        new PeerHello(7, 9, good.lane(), 1, 2, RawPeer.CLUSTER, good.reads()),
                        "versions 7 to 9",
                        new PeerHello(1, 2, good.lane(), 1, 2, RawPeer.CLUSTER, good.reads()),
                        "before 0.4.0",
                        new PeerHello(3, 3, (byte) 99, 1, 2, RawPeer.CLUSTER, good.reads()),
                        "does not support");
        for (var each : refused.entrySet()) {
            try (RawPeer caller = callTwo(two)) {
                caller.send(each.getKey().encode());
                assertThat(PeerHello.decodeRejection(caller.receive())).contains(each.getValue());
                caller.awaitClose();
            }
        }
        for (String other : List.of("GET / HTTP/1.1\r\n\r\n", "\0\0\0\4abcd", "\0\0\0\5MSPL\1")) {
            try (RawPeer caller = callTwo(two)) {
                caller.write(other.getBytes("US-ASCII"));
                caller.awaitClose();
            }
        }
        assertThat(receiver.frames).isEmpty();
    }

    @Test
    void handshakeTimesOut() throws IOException {
        try (RawPeer caller = callTwo(two(new RecordingReceiver()))) {
            caller.awaitClose();
        }
    }

    @Test
    void oversizedFrameClosesTheConnectionBeforeItArrives() throws IOException {
        RecordingReceiver receiver = new RecordingReceiver();
        TcpPeerLink two = two(receiver);
        for (int length : new int[] {LIMITS.frameBytes() + 1, Integer.MAX_VALUE, -1}) {
            try (RawPeer caller = callTwo(two)) {
                caller.send(RawPeer.hello(1, 2).encode());
                caller.receive();
                caller.write(ByteBuffer.allocate(1_000).putInt(0, length).array());
                caller.awaitClose();
            }
        }
        try (RawPeer stranger = callTwo(two)) {
            stranger.write(ByteBuffer.allocate(100).putInt(0, PeerHello.MAX_BYTES + 1).array());
            stranger.awaitClose();
        }
        assertThat(receiver.frames).isEmpty();
    }

    @Test
    void inboundConnectionsAreLimited() throws IOException {
        RecordingReceiver receiver = new RecordingReceiver();
        PeerLimits patient =
                new PeerLimits(1 << 20, 2 << 20, 1 << 10, 10, 4, LONG, LONG, LONG, LONG, LONG);
        TcpPeerLink two =
                listen(
                        2,
                        0,
                        receiver,
                        new TcpPeerLink(
                                threads, PeerThreads.MINIMAL, HostResolver.SYSTEM, patient));
        two.connect(Map.of(1, loopback(1)));
        List<RawPeer> kept = new ArrayList<>();
        for (int i = 0; i < PeerLane.MAX_MEMBER_LANES + patient.maxExtraConnections(); i++) {
            RawPeer caller = callTwo(two);
            kept.add(caller);
            caller.send(RawPeer.hello(1, 2).encode());
            caller.send(Unpooled.wrappedBuffer(new byte[4]));
            int expected = i + 1;
            await().pollInterval(Duration.ofMillis(2))
                    .atMost(LONG)
                    .until(() -> receiver.frames.size() == expected);
        }
        try (RawPeer oneTooMany = callTwo(two)) {
            oneTooMany.awaitClose();
        }
        for (RawPeer caller : kept) {
            caller.close();
        }
    }

    @Test
    void linkWithoutTlsListensOnLoopbackOnly() {
        TcpPeerLink link = new TcpPeerLink(threads);
        links.add(link);
        assertThatThrownBy(() -> link.listen(new InetSocketAddress("0.0.0.0", 0)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("loopback only");
    }
}

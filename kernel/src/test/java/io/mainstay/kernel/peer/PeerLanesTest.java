package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.platform.real.SystemThreads;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Tests which connection, and so which thread, each kind of traffic takes.
class PeerLanesTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int SMALL = 100;

    private final List<AutoCloseable> resources = new ArrayList<>();
    private final BlockingQueue<String> receivingThreads = new LinkedBlockingQueue<>();

    private TcpPeerLink link(int node, int threads) {
        TcpPeerLink link = new TcpPeerLink(new SystemThreads(), PeerThreads.of(threads, threads));
        resources.add(link);
        link.start(
                node,
                RawPeer.CLUSTER,
                new PeerLink.Receiver() {
                    @Override
                    public void onFrame(int from, ByteBuffer frame) {
                        receivingThreads.add(Thread.currentThread().getName());
                    }

                    @Override
                    public void onDisconnected(int other) {}
                });
        return link;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private static ByteBuffer frame(int group, int bytes) {
        return ByteBuffer.allocate(bytes).putInt(0, group);
    }

    /// Repeats a send until its lane is connected.
    private void awaitReceivedOn(String thread, Runnable send) {
        await().atMost(LONG)
                .untilAsserted(
                        () -> {
                            send.run();
                            assertThat(receivingThreads.poll(200, TimeUnit.MILLISECONDS))
                                    .startsWith(thread);
                        });
    }

    @Test
    void controlDataAndBulkFramesUseSeparateThreads() throws IOException {
        TcpPeerLink one = link(1, 3);
        TcpPeerLink two = link(2, 2);
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        two.connect(Map.of(1, one.listen(any)));
        one.connect(Map.of(2, two.listen(any)));

        awaitReceivedOn("mainstay-driver", () -> one.sendRequest(2, frame(0, SMALL)));
        awaitReceivedOn("data-driver-2", () -> one.sendRequest(2, frame(2, SMALL)));
        awaitReceivedOn("data-driver-1", () -> one.sendRequest(2, frame(3, SMALL)));
        awaitReceivedOn("data-driver-3", () -> two.sendResponse(1, frame(3, SMALL)));
        awaitReceivedOn(
                "peer-link-",
                () -> two.sendResponse(1, frame(3, RaftLaneHandler.BULK_FRAME_BYTES)));
        awaitReceivedOn("mainstay-driver", () -> two.sendResponse(1, frame(0, SMALL)));
    }

    @Test
    void bulkLaneSendsHeartbeatsWhileResponsesKeepArriving() throws IOException {
        ServerSocket server = listenAsPeerOf(link(1, 1));
        while (true) {
            RawPeer peer = new RawPeer(server.accept());
            resources.add(peer);
            PeerLane lane = PeerLane.of(PeerHello.decode(peer.receive()).lane());
            peer.send(new PeerHello(lane, 2, 1, RawPeer.CLUSTER).encode());
            if (lane.kind() == PeerLane.Kind.RAFT_BULK) {
                await().atMost(LONG)
                        .until(
                                () -> {
                                    peer.send(Unpooled.wrappedBuffer(frame(1, SMALL)));
                                    return peer.hasInput();
                                });
                assertThat(peer.receive().readableBytes()).isZero();
                return;
            }
        }
    }

    private ServerSocket listenAsPeerOf(TcpPeerLink link) throws IOException {
        ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        resources.add(server);
        server.setSoTimeout((int) LONG.toMillis());
        link.connect(Map.of(2, (InetSocketAddress) server.getLocalSocketAddress()));
        return server;
    }

    private static ByteBuffer skipHeartbeats(RawPeer peer) throws IOException {
        ByteBuffer frame = peer.receive().nioBuffer();
        return frame.hasRemaining() ? frame : skipHeartbeats(peer);
    }
}

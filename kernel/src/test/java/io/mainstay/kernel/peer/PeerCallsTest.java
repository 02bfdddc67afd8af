package io.mainstay.kernel.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.group.transport.BulkLink;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.peer.PeerCallException.Reason;
import io.mainstay.platform.Threads;
import io.mainstay.platform.real.SystemClock;
import io.mainstay.platform.real.SystemThreads;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class PeerCallsTest {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int TOO_LARGE = BulkLink.MAX_RESPONSE_BYTES + 1;

    private static final PeerLink.Receiver NO_OP_RECEIVER =
            new PeerLink.Receiver() {
                @Override
                public void onFrame(int node, ByteBuffer frame) {}

                @Override
                public void onDisconnected(int node) {}
            };

    private final Threads threads = new SystemThreads();
    private final List<TcpPeerLink> links = new ArrayList<>();
    private final Map<Integer, InetSocketAddress> addresses = new HashMap<>();
    private TcpPeerLink one;
    private TcpPeerLink two;

    private TcpPeerLink listen(int node, int port) throws IOException {
        TcpPeerLink link = new TcpPeerLink(threads);
        links.add(link);
        link.start(node, "calls", NO_OP_RECEIVER);
        addresses.put(
                node, link.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
        return link;
    }

    @BeforeEach
    void connect() throws IOException {
        one = listen(1, 0);
        two = listen(2, 0);
        one.connect(Map.of(2, addresses.get(2)));
        two.connect(Map.of(1, addresses.get(1)));
    }

    @AfterEach
    void close() {
        links.forEach(TcpPeerLink::close);
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }

    private static ByteBuffer get(CompletionStage<ByteBuffer> response) throws Exception {
        return response.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private static PeerCallException failure(CompletionStage<ByteBuffer> response)
            throws Exception {
        try {
            get(response);
            throw new AssertionError("it was answered");
        } catch (ExecutionException e) {
            return (PeerCallException) e.getCause();
        }
    }

    /// Retries the call until the connection is established.
    private static ByteBuffer callWhenConnected(PeerCalls calls, String request) {
        AtomicInteger tried = new AtomicInteger();
        return await().atMost(LONG)
                .ignoreExceptions()
                .until(
                        () -> {
                            tried.incrementAndGet();
                            return get(calls.call(2, CallKind.PROBE, bytes(request), LONG));
                        },
                        response -> true);
    }

    @Test
    void remoteAndLocalCallsGetResponses() throws Exception {
        PeerCalls.Handler greet =
                (node, request) ->
                        CompletableFuture.completedFuture(
                                bytes("node " + node + ", " + text(request)));
        one.calls().serve(CallKind.PROBE, greet);
        two.calls().serve(CallKind.PROBE, greet);
        assertThat(text(callWhenConnected(one.calls(), "hello"))).isEqualTo("node 1, hello");
        assertThat(text(get(one.calls().call(1, CallKind.PROBE, bytes("me"), LONG))))
                .isEqualTo("node 1, me");
        List<CompletionStage<ByteBuffer>> many = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            many.add(one.calls().call(2, CallKind.PROBE, bytes("" + i), LONG));
        }
        for (int i = 0; i < 500; i++) {
            assertThat(text(get(many.get(i)))).isEqualTo("node 1, " + i);
        }
    }

    @Test
    void failedCallReportsItsReason() throws Exception {
        List<CompletableFuture<ByteBuffer>> open = new ArrayList<>();
        two.calls()
                .serve(
                        CallKind.PROBE,
                        (node, request) -> {
                            switch (text(request)) {
                                case "throw" -> throw new IllegalArgumentException("not so");
                                case "fail" -> {
                                    return CompletableFuture.failedFuture(
                                            new IOException("later no"));
                                }
                                case "large" -> {
                                    return CompletableFuture.completedFuture(
                                            ByteBuffer.allocate(TOO_LARGE));
                                }
                                case "wait" -> {
                                    open.add(new CompletableFuture<>());
                                    return open.getLast();
                                }
                                default -> {
                                    return CompletableFuture.completedFuture(request);
                                }
                            }
                        });
        callWhenConnected(one.calls(), "there");
        for (var each :
                Map.of("throw", "not so", "fail", "later no", "large", TOO_LARGE + " bytes")
                        .entrySet()) {
            PeerCallException rejected =
                    failure(one.calls().call(2, CallKind.PROBE, bytes(each.getKey()), LONG));
            assertThat(rejected.reason()).isEqualTo(Reason.REJECTED);
            assertThat(rejected)
                    .hasMessageContaining("node 2")
                    .hasMessageContaining(each.getValue());
        }
        assertThat(failure(one.calls().call(2, CallKind.CLUSTER, bytes(""), LONG)))
                .hasMessageContaining("no handler");
        assertThat(failure(one.calls().call(3, CallKind.PROBE, bytes(""), LONG)).reason())
                .isEqualTo(Reason.UNREACHABLE);
        ByteBuffer large = ByteBuffer.allocate(TOO_LARGE);
        assertThat(failure(one.calls().call(2, CallKind.PROBE, large, LONG)).reason())
                .isEqualTo(Reason.REJECTED);
        Duration short_ = Duration.ofMillis(50);
        assertThat(failure(one.calls().call(2, CallKind.PROBE, bytes("wait"), short_)).reason())
                .isEqualTo(Reason.UNKNOWN);
        CompletionStage<ByteBuffer> waits =
                one.calls().call(2, CallKind.PROBE, bytes("wait"), LONG);
        await().atMost(LONG).until(() -> open.size() == 2);
        two.close();
        assertThat(failure(waits)).hasMessageContaining("connection to node 2 was closed");
    }

    @Test
    void pendingCallsAreLimited() throws Exception {
        CompletableFuture<ByteBuffer> never = new CompletableFuture<>();
        two.calls()
                .serve(
                        CallKind.PROBE,
                        (node, request) ->
                                request.hasRemaining()
                                        ? CompletableFuture.completedFuture(request)
                                        : never);
        callWhenConnected(one.calls(), "there");
        for (int i = 0; i < PeerLimits.DEFAULT.maxPendingCalls(); i++) {
            one.calls().call(2, CallKind.PROBE, bytes(""), LONG);
        }
        assertThat(failure(one.calls().call(2, CallKind.PROBE, bytes("one more"), LONG)))
                .hasMessageContaining("1024 calls to node 2 are already pending");
        never.complete(bytes(""));
        assertThat(text(callWhenConnected(one.calls(), "again"))).isEqualTo("again");
    }

    private static final byte[] FILE = new byte[5 * PeerFileTransfer.CHUNK_BYTES / 2];

    static {
        new Random(3).nextBytes(FILE);
    }

    private static void serveFile(TcpPeerLink link, Threads threads) {
        new PeerFileTransfer(link.bulkCalls(), new SystemClock(), threads)
                .serve(
                        CallKind.PROBE,
                        (node, request, position, target) -> {
                            switch (text(request)) {
                                case "file" ->
                                        target.put(
                                                FILE,
                                                (int) position,
                                                (int)
                                                        Math.min(
                                                                target.remaining(),
                                                                FILE.length - position));
                                case "empty" -> {
                                    return 0;
                                }
                                default -> throw new IOException("no such file");
                            }
                            return FILE.length;
                        });
    }

    @Test
    void fileStreamResumesAfterAReconnect() throws Exception {
        serveFile(two, threads);
        PeerFileTransfer files = new PeerFileTransfer(one.bulkCalls(), new SystemClock(), threads);
        try (InputStream stream = files.open(2, CallKind.PROBE, bytes("file"), LONG)) {
            byte[] read = new byte[FILE.length];
            assertThat(stream.readNBytes(read, 0, 100_000)).isEqualTo(100_000);
            int port = addresses.get(2).getPort();
            two.close();
            TcpPeerLink again = listen(2, port);
            again.connect(Map.of(1, addresses.get(1)));
            serveFile(again, threads);
            assertThat(stream.readNBytes(read, 100_000, FILE.length - 100_000))
                    .isEqualTo(FILE.length - 100_000);
            assertThat(read).isEqualTo(FILE);
            assertThat(stream.read()).isEqualTo(-1);
        }
        try (InputStream stream = files.open(2, CallKind.PROBE, bytes("empty"), LONG)) {
            assertThat(stream.read()).isEqualTo(-1);
        }
        try (InputStream stream = files.open(2, CallKind.PROBE, bytes("other"), LONG)) {
            assertThatThrownBy(stream::read).hasMessageContaining("no such file");
        }
        try (InputStream stream = files.open(3, CallKind.PROBE, bytes("file"), Duration.ZERO)) {
            assertThatThrownBy(stream::read).hasMessageContaining("node 3 is unreachable");
        }
    }

    @Test
    void blockedDriverDelaysNoCall() throws Exception {
        two.calls().serve(CallKind.PROBE, (_, asked) -> CompletableFuture.completedFuture(asked));
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<Void> goesOn = new CompletableFuture<>();
        two.ioPoller(0)
                .runDriver(
                        () -> {
                            hangs.complete(null);
                            goesOn.join();
                        });
        try {
            hangs.get(60, TimeUnit.SECONDS);
            assertThat(text(callWhenConnected(one.calls(), "anybody?"))).isEqualTo("anybody?");
        } finally {
            goesOn.complete(null);
        }
        await().atMost(LONG).until(() -> one.versionsOf(2) != null && two.versionsOf(1) != null);
    }
}

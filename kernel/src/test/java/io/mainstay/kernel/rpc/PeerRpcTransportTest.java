package io.mainstay.kernel.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.platform.real.SystemThreads;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests two nodes on loopback with the production link.
class PeerRpcTransportTest {

    private static final Duration LONG = Duration.ofSeconds(60);

    private static final PeerLink.Receiver NO_OP_RECEIVER =
            new PeerLink.Receiver() {
                @Override
                public void onFrame(int node, ByteBuffer frame) {}

                @Override
                public void onDisconnected(int node) {}
            };

    private static PeerRpc node(TcpPeerLink link, int self) {
        return new PeerRpc(
                new PeerRpcTransport(link.calls(), CallKind.PROBE, self, () -> Set.of(1, 2)));
    }

    private static Optional<String> callNode(
            PeerRpc from, int node, RpcMethod<String, String> kind, String question)
            throws Exception {
        CompletableFuture<Optional<String>> response = new CompletableFuture<>();
        from.call(node, kind, question, response::complete);
        return response.get(60, TimeUnit.SECONDS);
    }

    @Test
    void requestsTravelOverThePeerLink() throws Exception {
        RpcMethod<String, String> echo =
                new RpcMethod<>(900, LONG.toMillis(), PeerRpcTest.TEXT, PeerRpcTest.TEXT);
        RpcMethod<String, String> unknown =
                new RpcMethod<>(901, LONG.toMillis(), PeerRpcTest.TEXT, PeerRpcTest.TEXT);
        SystemThreads threads = new SystemThreads();
        InetSocketAddress free = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (TcpPeerLink one = new TcpPeerLink(threads);
                TcpPeerLink two = new TcpPeerLink(threads)) {
            one.start(1, "questions", NO_OP_RECEIVER);
            two.start(2, "questions", NO_OP_RECEIVER);
            InetSocketAddress first = one.listen(free);
            InetSocketAddress second = two.listen(free);
            one.connect(Map.of(2, second));
            two.connect(Map.of(1, first));
            PeerRpc here = node(one, 1);
            node(two, 2).serve(echo, (from, said, done) -> done.accept(from + " said " + said));

            assertThat(here.transport().others()).containsExactly(2);
            await().atMost(LONG).until(() -> callNode(here, 2, echo, "grüß dich").isPresent());
            assertThat(callNode(here, 2, echo, "x".repeat(900_000)).orElseThrow()).hasSize(900_007);
            assertThat(callNode(here, 2, unknown, "what?")).isEmpty();
        }
    }
}

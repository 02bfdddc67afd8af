package io.mainstay.kernel.rpc;

import io.mainstay.kernel.group.SimHost;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/// Carries RPCs between the nodes of a simulation. It drops some and delays others.
public final class SimulatedRpcNetwork {

    private static final long MS = 1_000_000;

    private final double loss;
    private final long maxTimeoutNanos;

    /// The link of each node's current incarnation.
    private final TreeMap<Integer, Link> links = new TreeMap<>();

    public SimulatedRpcNetwork() {
        this(0.03, Duration.ofDays(1));
    }

    /// @param maxTimeout stands for the closing of a link, which fails its calls early
    public SimulatedRpcNetwork(double loss, Duration maxTimeout) {
        this.loss = loss;
        this.maxTimeoutNanos = maxTimeout.toNanos();
    }

    /// Returns the transport for one incarnation of a node.
    public RpcTransport link(SimHost host) {
        Link link = new Link(host);
        links.put(host.node(), link);
        return link;
    }

    private final class Link implements RpcTransport {
        private final SimHost host;
        private @Nullable Handler handler;

        private Link(SimHost host) {
            this.host = host;
        }

        @Override
        public int self() {
            return host.node();
        }

        @Override
        public Set<Integer> others() {
            Set<Integer> others = new TreeSet<>(Set.of(1, 2, 3));
            others.addAll(links.keySet());
            others.remove(self());
            return others;
        }

        @Override
        public CompletionStage<ByteBuffer> call(int to, ByteBuffer request, Duration timeout) {
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            host.schedule(
                    Math.min(maxTimeoutNanos, timeout.toNanos()),
                    () -> response.completeExceptionally(new TimeoutException()));
            Link target = links.get(to);
            if (target == null || target.handler == null || host.random().nextDouble() < loss) {
                return response;
            }
            Handler asked = target.handler;
            host.scheduleExternal(
                    delay(),
                    () ->
                            target.host.schedule(
                                    0,
                                    () ->
                                            asked.onRequest(self(), request)
                                                    .thenAccept(
                                                            said ->
                                                                    host.schedule(
                                                                            delay(),
                                                                            () ->
                                                                                    response
                                                                                            .complete(
                                                                                                    said)))));
            return response;
        }

        private long delay() {
            return host.random().nextLong(host.random().nextInt(20) == 0 ? 300 * MS : 2 * MS);
        }

        @Override
        public void serve(Handler answering) {
            handler = answering;
        }
    }
}

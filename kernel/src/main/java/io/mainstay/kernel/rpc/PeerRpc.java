package io.mainstay.kernel.rpc;

import io.mainstay.kernel.peer.PeerCallException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Sends typed requests to other nodes for state that only they have, and serves their requests.
/// Thread-safe.
///
/// On the wire, a request is its method number (4 bytes, big-endian) followed by its payload. A
/// response is just its payload. A node that does not know a method, such as one of an older
/// release, rejects the request.
public final class PeerRpc {

    /// The max size of a request or response.
    public static final int MAX_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(PeerRpc.class);

    private final RpcTransport transport;
    private final ConcurrentHashMap<Integer, Registration<?, ?>> registrations =
            new ConcurrentHashMap<>();

    public PeerRpc(RpcTransport transport) {
        this.transport = transport;
        transport.serve(this::onRequest);
    }

    /// Handles the requests of one method.
    @FunctionalInterface
    public interface RequestHandler<Q, A> {

        /// @param node the requesting node
        /// @param done receives the response, immediately or later, on any thread
        void handle(int node, Q request, Consumer<A> done);
    }

    private record Registration<Q, A>(RpcMethod<Q, A> method, RequestHandler<Q, A> handler) {

        CompletionStage<ByteBuffer> handle(int node, ByteBuffer bytes) {
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            handler.handle(
                    node,
                    method.requestCodec().decode(bytes),
                    result -> response.complete(method.responseCodec().encode(result)));
            return response.thenApply(PeerRpc::checkSize);
        }
    }

    /// Returns the transport, which knows the ids of this node and its peers.
    public RpcTransport transport() {
        return transport;
    }

    /// Registers the handler of a method, for remote and local requests.
    public <Q, A> void serve(RpcMethod<Q, A> method, RequestHandler<Q, A> handler) {
        registrations.put(method.number(), new Registration<>(method, handler));
    }

    /// @param done called once, on any thread. The result is empty if the node is unreachable, does
    ///     not support the method, or exceeds the method's timeout
    public <Q, A> void call(
            int node, RpcMethod<Q, A> method, Q request, Consumer<Optional<A>> done) {
        call(
                node,
                method,
                request,
                response -> done.accept(Optional.ofNullable(response)),
                _ -> done.accept(Optional.empty()));
    }

    /// What is known about a request without a response.
    public enum Failure {
        /// The request did not reach the node.
        NOT_SENT,
        /// The node may have executed the request.
        NO_RESPONSE
    }

    /// Calls exactly one of `done` and `failed`, on any thread.
    public <Q, A> void call(
            int node,
            RpcMethod<Q, A> method,
            Q request,
            Consumer<A> done,
            Consumer<Failure> failed) {
        ByteBuffer bytes = method.requestCodec().encode(request);
        ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(method.number())
                        .put(bytes)
                        .flip();
        boolean isLocal = node == transport.self();
        if (frame.remaining() > MAX_BYTES || !(isLocal || transport.others().contains(node))) {
            failed.accept(Failure.NOT_SENT);
            return;
        }
        CompletionStage<ByteBuffer> response =
                isLocal
                        ? onRequest(node, frame)
                        : transport.call(node, frame, Duration.ofMillis(method.timeoutMs()));
        response.thenApply(method.responseCodec()::decode)
                .handle(
                        (result, failure) -> {
                            if (failure == null) {
                                done.accept(result);
                            } else {
                                failed.accept(classify(failure));
                            }
                            return true;
                        })
                .exceptionally(
                        error -> {
                            LOG.error(
                                    "Failed to process an RPC response from {}",
                                    transport.displayName(node),
                                    error);
                            return null;
                        });
    }

    private static Failure classify(Throwable failure) {
        return failure.getCause() instanceof PeerCallException cause
                        && cause.reason() == PeerCallException.Reason.UNREACHABLE
                ? Failure.NOT_SENT
                : Failure.NO_RESPONSE;
    }

    /// Sends the request to every node, including this one.
    public <Q, A> void callAll(RpcMethod<Q, A> method, Q request, Consumer<RpcResponses<A>> done) {
        TreeSet<Integer> pending = new TreeSet<>(transport.others());
        pending.add(transport.self());
        TreeSet<Integer> unresponsive = new TreeSet<>();
        TreeMap<Integer, A> result = new TreeMap<>();
        for (int node : pending.toArray(Integer[]::new)) {
            call(
                    node,
                    method,
                    request,
                    response -> {
                        synchronized (result) {
                            response.ifPresentOrElse(
                                    value -> result.put(node, value), () -> unresponsive.add(node));
                            pending.remove(node);
                            if (!pending.isEmpty()) {
                                return;
                            }
                        }
                        done.accept(
                                new RpcResponses<>(
                                        Collections.unmodifiableSortedMap(result),
                                        Collections.unmodifiableSortedSet(unresponsive)));
                    });
        }
    }

    private CompletionStage<ByteBuffer> onRequest(int node, ByteBuffer frame) {
        try {
            int number = frame.getInt();
            Registration<?, ?> registration = registrations.get(number);
            return registration == null
                    ? CompletableFuture.failedFuture(
                            new IllegalArgumentException(
                                    "RPC method " + number + " is not supported"))
                    : registration.handle(node, frame.slice());
        } catch (RuntimeException unreadable) {
            // A request from another release, or a bug. Keep serving other requests.
            LOG.warn(
                    "Failed to handle an RPC request from {}",
                    transport.displayName(node),
                    unreadable);
            return CompletableFuture.failedFuture(unreadable);
        }
    }

    private static ByteBuffer checkSize(ByteBuffer response) {
        if (response.remaining() > MAX_BYTES) {
            throw new IllegalStateException(
                    "response of %d bytes exceeds the limit of %d bytes"
                            .formatted(response.remaining(), MAX_BYTES));
        }
        return response;
    }
}

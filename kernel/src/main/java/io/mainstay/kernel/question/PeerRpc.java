package io.mainstay.kernel.question;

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

/// Asks other nodes what only they know, and answers what they ask. Thread-safe.
///
/// A question on the link is the number of its kind (4 bytes, big-endian) and its own bytes; an answer is its bytes. A node that does not know a kind, as one of an
/// older release, refuses it.
public final class PeerRpc {

    /// Of one question or answer.
    public static final int MAX_BYTES = 1 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(PeerRpc.class);

    private final RpcTransport transport;
    private final ConcurrentHashMap<Integer, Registration<?, ?>> registrations = new ConcurrentHashMap<>();

    public PeerRpc(RpcTransport transport) {
        this.transport = transport;
        transport.serve(this::onRequest);
    }

    /// Answers one kind of question.
    @FunctionalInterface
    public interface RequestHandler<Q, A> {

        /// @param node who asks
        /// @param done takes the answer, at once or later, on any thread
        void handle(int node, Q request, Consumer<A> done);
    }

    private record Registration<Q, A>(RpcMethod<Q, A> method, RequestHandler<Q, A> handler) {

        CompletionStage<ByteBuffer> handle(int node, ByteBuffer bytes) {
            CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
            handler.handle(
                    node,
                    method.requestCodec().read(bytes),
                    result -> response.complete(method.responseCodec().write(result)));
            return response.thenApply(PeerRpc::checkSize);
        }
    }

    /// Who is who.
    public RpcTransport transport() {
        return transport;
    }

    /// From now on `handler` is asked by others and by this node.
    public <Q, A> void serve(RpcMethod<Q, A> method, RequestHandler<Q, A> handler) {
        registrations.put(method.number(), new Registration<>(method, handler));
    }

    /// @param done told once, on any thread: empty if the node is not there, does not know, or said nothing for the kind's patience
    public <Q, A> void call(int node, RpcMethod<Q, A> method, Q request, Consumer<Optional<A>> done) {
        ByteBuffer bytes = method.requestCodec().write(request);
        ByteBuffer frame =
                ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(method.number())
                        .put(bytes)
                        .flip();
        boolean isLocal = node == transport.self();
        if (frame.remaining() > MAX_BYTES || !(isLocal || transport.others().contains(node))) {
            done.accept(Optional.empty());
            return;
        }
        CompletionStage<ByteBuffer> response =
                isLocal
                        ? onRequest(node, frame)
                        : transport.call(node, frame, Duration.ofMillis(method.timeoutMs()));
        response.thenApply(method.responseCodec()::read)
                .handle((result, failure) -> Optional.ofNullable(failure == null ? result : null))
                .thenAccept(done)
                .exceptionally(
                        error -> {
                            LOG.error(
                                    "Failed to process an RPC response from {}",
                                    transport.displayName(node),
                                    error);
                            return null;
                        });
    }

    /// Asks every node, this one included.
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
                            new IllegalArgumentException("RPC method " + number + " is not supported"))
                    : registration.handle(node, frame.slice());
        } catch (RuntimeException unreadable) {
            // Of another release, or a mistake of ours: no reason to stop answering others.
            LOG.warn("Failed to handle an RPC request from {}", transport.displayName(node), unreadable);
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

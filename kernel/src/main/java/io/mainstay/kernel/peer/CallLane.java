package io.mainstay.kernel.peer;

import io.mainstay.common.Check;
import io.mainstay.kernel.peer.PeerCallException.Reason;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Sends and serves the request-response calls between nodes on one [PeerLane], a class of traffic
/// with its own connection. Pending calls are confined to the event loop.
final class CallLane implements PeerCalls, LaneHandler {

    private static final Logger LOG = LoggerFactory.getLogger(CallLane.class);

    private final PeerLane lane;
    private final TcpPeerLink link;
    private final EventLoop loop;
    private final PeerLimits limits;
    private final Map<Integer, Handler> handlers = new ConcurrentHashMap<>();

    /// This node's calls that await a response, by node and call id.
    private final Map<Integer, Map<Long, PendingCall>> pendingCalls = new HashMap<>();

    /// The number of requests being handled on this node, by calling node.
    private final Map<Integer, Integer> inFlightRequests = new HashMap<>();

    private long lastId;

    CallLane(PeerLane lane, TcpPeerLink link, EventLoop loop, PeerLimits limits) {
        this.lane = lane;
        this.link = link;
        this.loop = loop;
        this.limits = limits;
    }

    private record PendingCall(
            CompletableFuture<ByteBuffer> dispatch, ScheduledFuture<?> fail, CallKind kind) {}

    @Override
    public String displayName(int node) {
        return link.displayName(node);
    }

    @Override
    public void serve(CallKind kind, Handler handler) {
        Handler before = handlers.putIfAbsent(kind.number(), handler);
        Check.that(before == null, "a handler for calls of kind %s is already registered", kind);
    }

    @Override
    public CompletionStage<ByteBuffer> call(
            int node, CallKind kind, ByteBuffer request, Duration timeout) {
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        if (request.remaining() > limits.callBytes()) {
            response.completeExceptionally(
                    new PeerCallException(
                            Reason.REJECTED,
                            "request of %d bytes exceeds the limit of %d bytes"
                                    .formatted(request.remaining(), limits.callBytes())));
            return response;
        }
        try {
            loop.execute(() -> sendRequest(node, kind, request, timeout, response));
        } catch (RejectedExecutionException stopped) {
            response.completeExceptionally(
                    new PeerCallException(Reason.UNREACHABLE, "this node is shutting down"));
        }
        return response;
    }

    private void sendRequest(
            int node,
            CallKind kind,
            ByteBuffer request,
            Duration timeout,
            CompletableFuture<ByteBuffer> response) {
        Map<Long, PendingCall> nodeCalls =
                pendingCalls.computeIfAbsent(node, id -> new HashMap<>());
        if (nodeCalls.size() >= limits.maxPendingCalls()) {
            fail(
                    response,
                    Reason.UNREACHABLE,
                    "%d calls to %s are already pending",
                    nodeCalls.size(),
                    link.displayName(node));
            return;
        }
        long id = ++lastId;
        ScheduledFuture<?> timeoutTask =
                loop.schedule(
                        () -> onTimeout(node, id, timeout),
                        timeout.toNanos(),
                        TimeUnit.NANOSECONDS);
        nodeCalls.put(id, new PendingCall(response, timeoutTask, kind));
        if (link.isSelf(node)) {
            dispatch(node, id, (byte) kind.number(), request, frame -> onResponse(node, frame));
        } else if (!link.sendCall(
                lane, kind, node, new CallFrame(id, (byte) kind.number(), request).encode())) {
            nodeCalls.remove(id);
            timeoutTask.cancel(false);
            fail(response, Reason.UNREACHABLE, "%s is unreachable", link.displayName(node));
        }
    }

    private static void fail(
            CompletableFuture<ByteBuffer> response, Reason reason, String message, Object... args) {
        response.completeExceptionally(new PeerCallException(reason, message.formatted(args)));
    }

    private void onTimeout(int node, long id, Duration timeout) {
        PendingCall call = removePending(node, id);
        if (call != null) {
            fail(
                    call.dispatch,
                    Reason.UNKNOWN,
                    "%s did not respond to a %s call within %d ms",
                    link.displayName(node),
                    call.kind,
                    timeout.toMillis());
        }
    }

    private @Nullable PendingCall removePending(int node, long id) {
        Map<Long, PendingCall> nodeCalls = pendingCalls.get(node);
        return nodeCalls == null ? null : nodeCalls.remove(id);
    }

    @Override
    public void onResponse(int node, ByteBuffer frame) {
        CallFrame response = CallFrame.decode(frame);
        runOnLoop(() -> onResponse(node, response));
    }

    /// Keeps the order of the events of one connection, which may have another event loop.
    private void runOnLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else if (!loop.isShuttingDown()) {
            loop.execute(task);
        }
    }

    private void onResponse(int node, CallFrame frame) {
        PendingCall call = removePending(node, frame.id());
        if (call == null) {
            return;
        }
        call.fail.cancel(false);
        if (frame.code() == CallFrame.RESPONSE) {
            call.dispatch.complete(frame.body());
        } else {
            fail(
                    call.dispatch,
                    Reason.REJECTED,
                    "%s: %s",
                    link.displayName(node),
                    frame.rejectionReason());
        }
    }

    @Override
    public void onDisconnected(int node) {
        runOnLoop(() -> failPendingCalls(node));
    }

    private void failPendingCalls(int node) {
        Map<Long, PendingCall> nodeCalls = pendingCalls.remove(node);
        if (nodeCalls != null) {
            for (PendingCall call : List.copyOf(nodeCalls.values())) {
                call.fail.cancel(false);
                fail(
                        call.dispatch,
                        Reason.UNKNOWN,
                        "the connection to %s was closed",
                        link.displayName(node));
            }
        }
    }

    @Override
    public void onRequest(int node, ByteBuffer request, Channel replyTo) {
        CallFrame call = CallFrame.decode(request);
        Consumer<CallFrame> reply =
                frame -> replyTo.writeAndFlush(frame.encode(), replyTo.voidPromise());
        runOnLoop(() -> dispatch(node, call.id(), call.code(), call.body(), reply));
    }

    private void dispatch(
            int node, long id, byte kind, ByteBuffer request, Consumer<CallFrame> replyTo) {
        Handler handler = handlers.get((int) kind);
        if (handler == null) {
            replyTo.accept(CallFrame.rejection(id, "no handler for calls of kind " + kind));
            return;
        }
        if (inFlightRequests.getOrDefault(node, 0) >= limits.maxPendingCalls()) {
            replyTo.accept(CallFrame.rejection(id, "too many pending calls"));
            return;
        }
        inFlightRequests.merge(node, 1, Integer::sum);
        invokeHandler(handler, node, request)
                .whenComplete(
                        (response, rejection) -> {
                            CallFrame frame = responseFrame(id, response, rejection);
                            runOnLoop(() -> respond(node, frame, replyTo));
                        });
    }

    private static CompletionStage<ByteBuffer> invokeHandler(
            Handler handler, int node, ByteBuffer request) {
        try {
            return handler.onCall(node, request);
        } catch (RuntimeException rejection) {
            return CompletableFuture.failedFuture(rejection);
        }
    }

    private CallFrame responseFrame(
            long id, @Nullable ByteBuffer response, @Nullable Throwable rejection) {
        if (response == null) {
            Throwable cause =
                    rejection instanceof CompletionException && rejection.getCause() != null
                            ? rejection.getCause()
                            : rejection;
            LOG.debug("Rejecting a call because its handler failed", cause);
            return CallFrame.rejection(
                    id,
                    cause == null
                            ? "the handler returned no response"
                            : String.valueOf(cause.getMessage()));
        }
        return response.remaining() > limits.callBytes()
                ? CallFrame.rejection(
                        id, "the response is too large: " + response.remaining() + " bytes")
                : new CallFrame(id, CallFrame.RESPONSE, response);
    }

    private void respond(int node, CallFrame frame, Consumer<CallFrame> replyTo) {
        inFlightRequests.merge(node, -1, Integer::sum);
        replyTo.accept(frame);
    }
}

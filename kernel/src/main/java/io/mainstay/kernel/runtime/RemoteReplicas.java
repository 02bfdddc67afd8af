package io.mainstay.kernel.runtime;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Codec;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Sends one attempt of a request to another node with a replica of its raft group. Thread-safe.
///
/// The receiving replica forwards a write to its leader, so the write survives a leader change.
/// The result is `Unknown` if the request was sent and no response came. It is rejected with
/// [Reason#NOT_LEADER] if no node executed it, but one may soon; [RequestRetrier] retries then.
final class RemoteReplicas {

    /// Longer than a replica waits for the result of a forwarded proposal.
    static final long TIMEOUT_MS = 12_000;

    /// Leaves room for the headers of a request or a response.
    static final int MAX_PAYLOAD_BYTES = PeerRpc.MAX_BYTES - 64;

    private static final long MAX_PENDING_BYTES = 16L << 20;

    /// Three quarters of a link's pending calls, so that a burst of writes leaves room for heartbeats and reads.
    private static final int MAX_WRITES_PER_NODE = 768;

    /// The heap of a pending request, beside its payload.
    private static final int OVERHEAD_BYTES = 512;

    static final RpcMethod<ServiceRequest, ServiceResponse> CALL =
            new RpcMethod<>(
                    RpcMethod.Numbers.SERVICE_CALL,
                    TIMEOUT_MS,
                    ServiceRequest.CODEC,
                    ServiceResponse.CODEC);

    private final PeerRpc rpc;
    private final ReplicaLocator locator;
    private final LargeResponses largeResponses;
    private final AtomicLong pendingBytes = new AtomicLong();
    private final Map<Integer, Semaphore> writePermits = new ConcurrentHashMap<>();

    RemoteReplicas(PeerRpc rpc, ReplicaLocator locator, LargeResponses largeResponses) {
        this.rpc = rpc;
        this.locator = locator;
        this.largeResponses = largeResponses;
    }

    static byte[] toArray(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    <A> void send(
            ServiceRequest request, long timeoutMs, Codec<A> replyCodec, Consumer<Result<A>> done) {
        int bytes =
                switch (request) {
                    case ServiceRequest.Write write -> write.command().length;
                    case ServiceRequest.Read read -> read.request().length;
                    case ServiceRequest.Call call -> call.request().length;
                };
        if (bytes > MAX_PAYLOAD_BYTES) {
            done.accept(
                    new Result.Rejected<>(
                            Reason.UNAVAILABLE,
                            "Request rejected: %d bytes exceed the limit of %d for raft group %s, which has no replica on this node"
                                    .formatted(bytes, MAX_PAYLOAD_BYTES, nameOf(request))));
            return;
        }
        long weight = bytes + OVERHEAD_BYTES;
        Consumer<Result<ByteBuffer>> releasing =
                result -> {
                    pendingBytes.addAndGet(-weight);
                    done.accept(decode(result, replyCodec));
                };
        if (pendingBytes.addAndGet(weight) > MAX_PENDING_BYTES) {
            releasing.accept(
                    new Result.Rejected<>(
                            Reason.OVERLOADED,
                            "Request rejected: more than %d bytes of requests to other nodes are pending; retry."
                                    .formatted(MAX_PENDING_BYTES)));
        } else {
            locator.locate(
                    request.group(), node -> sendIfAdmitted(node, request, timeoutMs, releasing));
        }
    }

    private static <A> Result<A> decode(Result<ByteBuffer> reply, Codec<A> codec) {
        try {
            return reply.map(codec::decode);
        } catch (RuntimeException unreadable) {
            return new Result.Unknown<>(
                    "The request was executed, but its response is unreadable: " + unreadable);
        }
    }

    private void sendIfAdmitted(
            int node, ServiceRequest request, long timeoutMs, Consumer<Result<ByteBuffer>> done) {
        Semaphore permits =
                writePermits.computeIfAbsent(node, _ -> new Semaphore(MAX_WRITES_PER_NODE));
        if (!(request instanceof ServiceRequest.Write)) {
            sendTo(node, request, timeoutMs, done);
        } else if (permits.tryAcquire()) {
            sendTo(
                    node,
                    request,
                    timeoutMs,
                    result -> {
                        permits.release();
                        done.accept(result);
                    });
        } else {
            done.accept(
                    new Result.Rejected<>(
                            Reason.NOT_LEADER,
                            "Too many writes to %s are pending; retry later"
                                    .formatted(rpc.transport().displayName(node))));
        }
    }

    private void sendTo(
            int node, ServiceRequest request, long timeoutMs, Consumer<Result<ByteBuffer>> done) {
        if (node == ReplicaLocator.NO_NODE) {
            done.accept(LeaderCalls.notLeader(request.group()));
            return;
        }
        rpc.call(
                node,
                CALL.withTimeout(timeoutMs),
                request,
                response -> onResponse(request, node, response, done),
                failure -> {
                    locator.forget(request.group(), node);
                    done.accept(
                            failure == PeerRpc.Failure.NOT_SENT
                                    ? LeaderCalls.notLeader(request.group())
                                    : noResponse(request, node));
                });
    }

    private void onResponse(
            ServiceRequest request,
            int node,
            ServiceResponse response,
            Consumer<Result<ByteBuffer>> done) {
        if (!(response instanceof ServiceResponse.Applied
                || response instanceof ServiceResponse.Large)) {
            locator.forget(request.group(), node);
        }
        switch (response) {
            case ServiceResponse.Applied(byte[] reply) ->
                    done.accept(new Result.Applied<>(ByteBuffer.wrap(reply)));
            case ServiceResponse.Large large ->
                    largeResponses.fetch(
                            node,
                            large,
                            reply -> done.accept(new Result.Applied<>(reply)),
                            () -> done.accept(noResponse(request, node)));
            case ServiceResponse.Rejected(Reason reason, String message) ->
                    done.accept(new Result.Rejected<>(reason, message));
            case ServiceResponse.Unknown(String message) ->
                    done.accept(new Result.Unknown<>(message));
            case ServiceResponse.NotServed _ -> done.accept(LeaderCalls.notLeader(request.group()));
        }
    }

    private Result<ByteBuffer> noResponse(ServiceRequest request, int node) {
        return new Result.Unknown<>(
                "No response from %s, which hosts raft group %s"
                        .formatted(rpc.transport().displayName(node), nameOf(request)));
    }

    private static String nameOf(ServiceRequest request) {
        return GroupInfo.of(request.group()).name();
    }
}

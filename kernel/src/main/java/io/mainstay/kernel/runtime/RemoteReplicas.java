package io.mainstay.kernel.runtime;

import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome.Reason;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Sends writes and reads to replicas on other nodes. Thread-safe.
///
/// The receiving replica forwards a write to its leader, so the write survives a leader change. A
/// write is sent again only if the node responded that it did not execute it. Without a response
/// its result is unknown.
final class RemoteReplicas {

    /// Longer than a replica waits for the result of a forwarded proposal.
    private static final long TIMEOUT_MS = 12_000;

    private static final int MAX_ATTEMPTS = 3;

    /// Leaves room for the headers of a request or a response.
    static final int MAX_PAYLOAD_BYTES = PeerRpc.MAX_BYTES - 64;

    private static final long MAX_PENDING_BYTES = 16L << 20;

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
    private final AtomicLong pendingBytes = new AtomicLong();

    RemoteReplicas(PeerRpc rpc, Clock clock) {
        this.rpc = rpc;
        this.locator = new ReplicaLocator(rpc, clock);
    }

    void write(
            int group,
            MachineId machine,
            EncodedCommand command,
            Consumer<Result<ByteBuffer>> done) {
        byte[] bytes = toArray(command.bytes());
        send(
                new ServiceRequest.Write(
                        group, machine.number(), command.level(), command.freesSpace(), bytes),
                bytes.length,
                done);
    }

    void read(
            int group,
            MachineId machine,
            int query,
            ByteBuffer request,
            Consumer<Result<ByteBuffer>> done) {
        byte[] bytes = toArray(request);
        send(new ServiceRequest.Read(group, machine.number(), query, bytes), bytes.length, done);
    }

    static byte[] toArray(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    private void send(ServiceRequest request, int bytes, Consumer<Result<ByteBuffer>> done) {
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
                    done.accept(result);
                };
        if (pendingBytes.addAndGet(weight) > MAX_PENDING_BYTES) {
            releasing.accept(
                    new Result.Rejected<>(
                            Reason.OVERLOADED,
                            "Request rejected: more than %d bytes of requests to other nodes are pending; retry."
                                    .formatted(MAX_PENDING_BYTES)));
        } else {
            attempt(request, 1, releasing);
        }
    }

    private void attempt(ServiceRequest request, int attempt, Consumer<Result<ByteBuffer>> done) {
        locator.locate(
                request.group(),
                node -> {
                    if (node == ReplicaLocator.NO_NODE) {
                        done.accept(noReplica(request));
                    } else {
                        rpc.call(
                                node,
                                CALL,
                                request,
                                response -> onResponse(request, attempt, node, response, done));
                    }
                });
    }

    private void onResponse(
            ServiceRequest request,
            int attempt,
            int node,
            Optional<ServiceResponse> response,
            Consumer<Result<ByteBuffer>> done) {
        if (!(response.orElse(null) instanceof ServiceResponse.Applied)) {
            locator.forget(request.group(), node);
        }
        switch (response.orElseGet(() -> withoutResponse(request, node))) {
            case ServiceResponse.Applied(byte[] reply) ->
                    done.accept(new Result.Applied<>(ByteBuffer.wrap(reply)));
            case ServiceResponse.Rejected(Reason reason, String message) ->
                    done.accept(new Result.Rejected<>(reason, message));
            case ServiceResponse.Unknown(String message) ->
                    done.accept(new Result.Unknown<>(message));
            case ServiceResponse.NotServed _ -> {
                if (attempt < MAX_ATTEMPTS) {
                    attempt(request, attempt + 1, done);
                } else {
                    done.accept(noReplica(request));
                }
            }
        }
    }

    private ServiceResponse withoutResponse(ServiceRequest request, int node) {
        String message =
                "No response from %s, which hosts raft group %s"
                        .formatted(rpc.transport().displayName(node), nameOf(request));
        return request instanceof ServiceRequest.Write
                ? new ServiceResponse.Unknown(message)
                : new ServiceResponse.Rejected(Reason.UNAVAILABLE, message);
    }

    private static Result<ByteBuffer> noReplica(ServiceRequest request) {
        return new Result.Rejected<>(
                Reason.UNAVAILABLE,
                "Raft group %s has no replica on this node, and no other node can serve it now; retry later"
                        .formatted(nameOf(request)));
    }

    private static String nameOf(ServiceRequest request) {
        return GroupInfo.of(request.group()).name();
    }
}

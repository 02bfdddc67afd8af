package io.mainstay.kernel.runtime;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.RpcMethod;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Runs an [RpcMethod] at the leader of a raft group, on this node or another. Thread-safe and
/// non-blocking; callbacks run on any thread.
///
/// While the group has no leader, a call is retried for the method's timeout, but at most five
/// seconds. A request may have 1 MiB, and a response any size.
public final class LeaderCalls {
    /// Handles the calls of one method. Runs on the caller's thread or a peer link's event loop,
    /// and must not block.
    @FunctionalInterface
    public interface Handler<Q, A> {
        /// @param group a local replica that has just been the leader. It may have been deposed, so
        ///     a linearizable read still needs [RaftGroup#awaitReadable]
        /// @param done must be called once, since a local call has no timeout. [#notLeader] causes
        ///     a retry
        void handle(RaftGroup group, Q request, Consumer<Result<A>> done);
    }

    private record Registration<Q, A>(RpcMethod<Q, A> method, Handler<Q, A> handler) {
        void handle(RaftGroup group, byte[] request, Consumer<Result<ByteBuffer>> done) {
            handler.handle(
                    group,
                    method.requestCodec().decode(ByteBuffer.wrap(request)),
                    result -> done.accept(result.map(method.responseCodec()::encode)));
        }
    }

    private final Map<Integer, RaftGroup> hosted;
    private final RemoteReplicas remote;
    private final RequestRetrier retrier;

    /// By method number.
    private final Map<Integer, Registration<?, ?>> registrations = new ConcurrentHashMap<>();

    LeaderCalls(Map<Integer, RaftGroup> hosted, RemoteReplicas remote, RequestRetrier retrier) {
        this.hosted = hosted;
        this.remote = remote;
        this.retrier = retrier;
    }

    /// The result of a handler that did nothing, because it does not lead the group now.
    public static <A> Result<A> notLeader(int group) {
        return new Result.Rejected<>(
                ProposalOutcome.Reason.NOT_LEADER,
                "Raft group %s has no reachable leader; retry later"
                        .formatted(GroupInfo.of(group).name()));
    }

    /// Registers the handler of a method, for all groups that this node leads.
    public <Q, A> void serve(RpcMethod<Q, A> method, Handler<Q, A> handler) {
        registrations.put(method.number(), new Registration<>(method, handler));
    }

    /// Executes a request at most once. The result is `Unknown` if the leader did not respond.
    public <Q, A> void call(
            int group, RpcMethod<Q, A> method, Q request, Consumer<Result<A>> done) {
        retrier.run(
                method.timeoutMs(),
                false,
                attempted -> attempt(group, method, request, attempted),
                done);
    }

    /// Executes a read, or another request that may run twice. The result is never `Unknown`, so a
    /// rejected request may have been executed.
    public <Q, A> void callIdempotent(
            int group, RpcMethod<Q, A> method, Q request, Consumer<Result<A>> done) {
        retrier.run(
                method.timeoutMs(),
                true,
                attempted -> attempt(group, method, request, attempted),
                done);
    }

    /// Runs [#callIdempotent] for each group.
    public <Q, A> void gather(
            Collection<Integer> groups,
            RpcMethod<Q, A> method,
            Q request,
            Consumer<GroupResponses<A>> done) {
        GroupResponses.gather(
                groups,
                (group, responded) -> callIdempotent(group, method, request, responded),
                done);
    }

    @SuppressWarnings("unchecked") // A method's number determines its types.
    private <Q, A> void attempt(
            int group, RpcMethod<Q, A> method, Q request, Consumer<Result<A>> done) {
        RaftGroup led = ledReplica(group);
        Registration<Q, A> registration = (Registration<Q, A>) registrations.get(method.number());
        if (led == null) {
            byte[] bytes = RemoteReplicas.toArray(method.requestCodec().encode(request));
            remote.send(
                    new ServiceRequest.Call(group, method.number(), bytes),
                    method.timeoutMs(),
                    method.responseCodec(),
                    done);
        } else if (registration == null) {
            done.accept(notLeader(group));
        } else {
            registration.handler.handle(led, request, done);
        }
    }

    /// Serves a call of another node, or returns false.
    boolean onCall(ServiceRequest.Call call, Consumer<Result<ByteBuffer>> done) {
        RaftGroup led = ledReplica(call.group());
        Registration<?, ?> registration = registrations.get(call.method());
        if (led == null || registration == null) {
            return false;
        }
        registration.handle(led, call.request(), done);
        return true;
    }

    private @Nullable RaftGroup ledReplica(int group) {
        RaftGroup replica = hosted.get(group);
        return replica != null && replica.status().role() == RaftGroup.Role.LEADER ? replica : null;
    }
}

package io.mainstay.kernel.runtime;

import io.mainstay.common.Result;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.engine.LogMarker;
import io.mainstay.kernel.group.engine.LogMarker.Mark;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Platform;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Finds the end offsets that the logs of several raft groups had at one instant, wherever they are
/// led. Whatever caused an entry below the cut is therefore below it too. Thread-safe.
///
/// ```
/// check    every group has a leader, so that a pause will be short
/// hold     every node closes its CommitGate, and waits for its running commits
/// pause    every leader stops appending, and reports its mark
/// resume   every leader reports its mark again, and confirms its term with a quorum
/// release  every node reports that its gate has stayed closed
/// ```
/// If the two marks of each group are equal, no log grew between the last pause and the first
/// resume. That needs no clocks: a pause or a hold that expires early only fails the attempt.
public final class ConsistentCut {
    private static final long MAX_HOLD_MS = 3_000;

    public static final long MAX_PAUSE_MS = 1_000;

    /// The request is the max time of the pause in milliseconds.
    static final RpcMethod<Long, Mark> PAUSE =
            new RpcMethod<>(
                    RpcMethod.Numbers.CUT_PAUSE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.LONG,
                    FieldCodec.of(Mark.class));

    /// The request is true to pause, and false to resume.
    static final RpcMethod<Boolean, Mark> MARK =
            new RpcMethod<>(
                    RpcMethod.Numbers.CUT_MARK,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.FLAG,
                    FieldCodec.of(Mark.class));

    @Encoded
    record GateRequest(long cut, boolean hold) {}

    /// The response is false if the hold has expired.
    static final RpcMethod<GateRequest, Boolean> GATE =
            new RpcMethod<>(
                    RpcMethod.Numbers.CUT_HOLD,
                    MAX_HOLD_MS,
                    FieldCodec.of(GateRequest.class),
                    FieldCodec.FLAG);

    private record Hold(long expiresAt, CompletableFuture<Boolean> drained) {}

    private final LeaderCalls leaders;
    private final PeerRpc rpc;
    private final CommitGate gate;
    private final Platform platform;

    /// By the id of the cut.
    private final Map<Long, Hold> holds = new ConcurrentHashMap<>();

    /// Also serves this node's part of the cuts that other nodes take.
    public ConsistentCut(ServiceRuntime runtime, PeerRpc rpc, CommitGate gate, Platform platform) {
        this.leaders = runtime.leaderCalls();
        this.rpc = rpc;
        this.gate = gate;
        this.platform = platform;
        leaders.serve(MARK, ConsistentCut::onMark);
        leaders.serve(PAUSE, ConsistentCut::onPause);
        rpc.serve(GATE, (_, request, done) -> onGate(request, done));
        runtime.every(ServiceRuntime.TICK, this::expireHolds);
    }

    /// Makes one attempt. The caller limits its wait, since a local replica may never respond.
    ///
    /// @param nodes the running nodes
    /// @return the committed end offset of each group, or an [IOException]; a retry may succeed
    public CompletableFuture<Map<Integer, Long>> take(
            Collection<Integer> groups, Collection<Integer> nodes) {
        long id = platform.random().nextLong();
        return mark(groups, false)
                .thenCompose(
                        _ -> {
                            var ends =
                                    callGates(nodes, new GateRequest(id, true))
                                            .thenCompose(_ -> markAgain(groups, mark(groups, true)))
                                            .thenApply(ConsistentCut::offsets);
                            return after(ends)
                                    .thenCompose(_ -> callGates(nodes, new GateRequest(id, false)))
                                    .thenCompose(_ -> ends);
                        });
    }

    /// Like [#take], for frequent cuts: it holds no commits, since those across raft groups recover as
    /// after a crash. Needs [io.mainstay.kernel.group.Feature#LOG_ARCHIVE].
    ///
    /// @param maxPauseMs the longest time for which a leader stops appending
    public CompletableFuture<Map<Integer, Mark>> takeMarks(
            Collection<Integer> groups, long maxPauseMs) {
        return mark(groups, false)
                .thenCompose(_ -> markAgain(groups, gather(groups, PAUSE, maxPauseMs)));
    }

    private CompletableFuture<Map<Integer, Mark>> markAgain(
            Collection<Integer> groups, CompletableFuture<Map<Integer, Mark>> paused) {
        return after(paused)
                .thenCompose(_ -> mark(groups, false))
                .thenCombine(paused, ConsistentCut::requireUnchanged);
    }

    /// Succeeds when the step has ended, even with a failure.
    private static CompletableFuture<Boolean> after(CompletableFuture<?> step) {
        return step.handle((_, _) -> true);
    }

    private static Map<Integer, Mark> requireUnchanged(
            Map<Integer, Mark> resumed, Map<Integer, Mark> paused) {
        resumed.forEach(
                (group, mark) -> {
                    if (!mark.equals(paused.get(group))) {
                        throw new CompletionException(
                                new IOException(
                                        "Raft group %s changed while writes were paused"
                                                .formatted(GroupInfo.of(group).name())));
                    }
                });
        return resumed;
    }

    private static Map<Integer, Long> offsets(Map<Integer, Mark> marks) {
        Map<Integer, Long> ends = new TreeMap<>();
        marks.forEach((group, mark) -> ends.put(group, mark.endOffset()));
        return ends;
    }

    private CompletableFuture<Map<Integer, Mark>> mark(Collection<Integer> groups, boolean pause) {
        return gather(groups, MARK, pause);
    }

    private <Q> CompletableFuture<Map<Integer, Mark>> gather(
            Collection<Integer> groups, RpcMethod<Q, Mark> method, Q request) {
        CompletableFuture<Map<Integer, Mark>> marks = new CompletableFuture<>();
        leaders.gather(
                groups,
                method,
                request,
                responses ->
                        responses
                                .all()
                                .<Map<Integer, Mark>>map(_ -> responses.byGroup())
                                .complete(marks));
        return marks;
    }

    private CompletableFuture<Void> callGates(Collection<Integer> nodes, GateRequest request) {
        return CompletableFuture.allOf(
                nodes.stream()
                        .map(node -> callGate(node, request))
                        .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Boolean> callGate(int node, GateRequest request) {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        rpc.call(
                node,
                GATE,
                request,
                response -> {
                    if (response.orElse(false)) {
                        held.complete(true);
                    } else {
                        held.completeExceptionally(
                                new IOException(
                                        "Cannot pause the commits on %s for up to %d ms"
                                                .formatted(
                                                        rpc.transport().displayName(node),
                                                        MAX_HOLD_MS)));
                    }
                });
        return held;
    }

    private static void onPause(RaftGroup group, long maxMs, Consumer<Result<Mark>> done) {
        LogMarker.pause(group, maxMs, mark -> done.accept(new Result.Applied<>(mark)));
    }

    private static void onMark(RaftGroup group, boolean pause, Consumer<Result<Mark>> done) {
        Consumer<Mark> respond = mark -> done.accept(new Result.Applied<>(mark));
        if (pause) {
            onPause(group, MAX_PAUSE_MS, done);
        } else {
            LogMarker.resume(group, respond, () -> done.accept(LeaderCalls.notLeader(group.id())));
        }
    }

    private void onGate(GateRequest request, Consumer<Boolean> done) {
        if (!request.hold) {
            done.accept(release(request.cut));
            return;
        }
        CompletableFuture<Boolean> drained = new CompletableFuture<>();
        gate.hold(() -> drained.complete(true));
        holds.put(
                request.cut,
                new Hold(
                        platform.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(MAX_HOLD_MS),
                        drained));
        var _ = drained.thenAccept(done);
    }

    private boolean release(long cut) {
        Hold hold = holds.remove(cut);
        if (hold != null) {
            gate.release();
            hold.drained.complete(false);
        }
        return hold != null;
    }

    private void expireHolds() {
        holds.forEach(
                (cut, hold) -> {
                    if (platform.clock().nanoTime() - hold.expiresAt >= 0) {
                        release(cut);
                    }
                });
    }
}

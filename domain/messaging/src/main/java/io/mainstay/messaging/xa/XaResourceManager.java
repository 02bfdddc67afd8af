package io.mainstay.messaging.xa;

import io.mainstay.common.Result;
import io.mainstay.common.table.Tables;
import io.mainstay.messaging.api.XaBranch;
import io.mainstay.messaging.api.XaBranch.Part;
import io.mainstay.messaging.api.XaBranch.State;
import io.mainstay.messaging.api.XaId;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.ingress.CommitCommandSender;
import io.mainstay.messaging.queue.ingress.CommitCommandSender.Decision;
import io.mainstay.messaging.queue.leader.CompletionCountdown;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Keeps the outcome of XA branches, and applies it in their raft groups. Any node can continue
/// any branch. Thread-safe; callbacks run on the manager's thread.
///
/// A part is in its branch's row before any group prepares it, and a committed row stays until all
/// groups have applied it. So a prepared part without a row is rolled back.
public final class XaResourceManager {
    public static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);

    /// How long a failed branch waits for its transaction manager: ten minutes.
    private static final int FAILED_SWEEPS = 120;

    /// How long an abandoned or decided branch is left to its own node.
    private static final int GRACE_SWEEPS = 2;

    /// Names a branch on behalf of a user.
    public record Caller(String vhost, XaId xid, String user) {
        public static Caller of(XaBranch branch) {
            return new Caller(branch.vhost(), branch.xid(), branch.user());
        }

        String name() {
            return XaBranch.nameOf(xid.digestIn(vhost));
        }
    }

    private final XaBranchStore store;
    private final XaNode node;
    private final Executor thread;
    private final CommitCommandSender sender;

    /// The listeners of the parts whose connections are open on this node.
    private final Map<CommitId, Consumer<Decision>> localParts = new LinkedHashMap<>();

    /// The number of consecutive sweeps that have found each branch unattended.
    private Map<XaBranch, Integer> unattended = Map.of();

    private final Set<String> finishing = new HashSet<>();

    /// @param thread runs tasks one at a time
    public XaResourceManager(Tables tables, XaNode node, Executor thread) {
        this.store = new XaBranchStore(tables, thread);
        this.node = node;
        this.thread = thread;
        this.sender = new CommitCommandSender(node::ingress, thread);
    }

    /// Adds a part to a branch, which begins with its first one. The caller then prepares its work
    /// under the resulting id, or [fails][#fail] the branch.
    ///
    /// @param listener receives the outcome; `UNKNOWN` if another node has finished the branch
    public void addPart(
            Caller caller,
            List<Integer> groups,
            Consumer<Decision> listener,
            Consumer<Result<CommitId>> done) {
        Part part = new Part(node.randomId(), node.id(), groups);
        update(
                caller,
                true,
                branch ->
                        branch.state() == State.IDLE
                                ? new Result.Applied<>(branch.with(part))
                                : conflict(branch),
                result -> {
                    if (result instanceof Result.Applied(XaBranch branch)) {
                        localParts.put(idOf(branch, part), listener);
                    }
                    done.accept(result.map(branch -> idOf(branch, part)));
                });
    }

    /// Rolls a branch back that is not prepared, or keeps it from beginning.
    public void fail(Caller caller, Consumer<Result<State>> done) {
        transition(caller, true, state -> state == State.IDLE ? State.FAILED : state, done);
    }

    /// Called when the connection of a part has closed.
    public void abandon(Caller caller, CommitId part) {
        thread.execute(
                () -> {
                    if (localParts.remove(part) != null) {
                        failIfIdle(caller, () -> {});
                    }
                });
    }

    private void failIfIdle(Caller caller, Runnable done) {
        transition(
                caller,
                false,
                state -> state == State.IDLE ? State.FAILED : state,
                _ -> done.run());
    }

    /// Like the next two methods, reports the branch's new state, which may not be the requested
    /// one. An unknown branch is rejected as `NOT_FOUND`.
    public void prepare(Caller caller, Consumer<Result<State>> done) {
        transition(
                caller,
                false,
                state ->
                        switch (state) {
                            case IDLE -> State.PREPARED;
                            case FAILED -> State.ROLLED_BACK;
                            case PREPARED, COMMITTED, ROLLED_BACK -> state;
                        },
                done);
    }

    public void commit(Caller caller, boolean onePhase, Consumer<Result<State>> done) {
        transition(
                caller,
                false,
                state ->
                        switch (state) {
                            case IDLE -> onePhase ? State.COMMITTED : state;
                            case PREPARED -> State.COMMITTED;
                            case FAILED -> State.ROLLED_BACK;
                            case COMMITTED, ROLLED_BACK -> state;
                        },
                done);
    }

    public void rollback(Caller caller, Consumer<Result<State>> done) {
        transition(
                caller, false, state -> state == State.COMMITTED ? state : State.ROLLED_BACK, done);
    }

    /// Returns the branches of all virtual hosts. The read is linearizable.
    public void list(Consumer<Result<List<XaBranch>>> done) {
        store.list(done);
    }

    /// Returns the outcome of a part that a raft group has prepared; `UNKNOWN` if it has none yet.
    public void findDecision(CommitId part, Consumer<Decision> done) {
        store.get(
                XaBranch.nameOf(part.process()),
                found -> {
                    if (found instanceof Result.Applied(XaBranch branch)) {
                        done.accept(
                                idsOf(branch).contains(part)
                                        ? decisionOf(branch)
                                        : Decision.ABORTED);
                    } else {
                        done.accept(
                                found.isRejectedAs(Result.Kind.NOT_FOUND)
                                        ? Decision.ABORTED
                                        : Decision.UNKNOWN);
                    }
                });
    }

    private void transition(
            Caller caller,
            boolean creates,
            UnaryOperator<State> next,
            Consumer<Result<State>> done) {
        update(
                caller,
                creates,
                branch -> new Result.Applied<>(branch.with(next.apply(branch.state()))),
                result -> {
                    Runnable respond = () -> done.accept(result.map(XaBranch::state));
                    if (result instanceof Result.Applied(XaBranch branch)
                            && decisionOf(branch) != Decision.UNKNOWN) {
                        finish(branch, respond);
                    } else {
                        respond.run();
                    }
                });
    }

    private void update(
            Caller caller,
            boolean creates,
            Function<XaBranch, Result<XaBranch>> change,
            Consumer<Result<XaBranch>> done) {
        String name = caller.name();
        store.update(
                name,
                current -> {
                    if (current == null) {
                        return creates
                                ? change.apply(
                                        new XaBranch(
                                                name,
                                                caller.vhost,
                                                caller.xid,
                                                caller.user,
                                                node.wallMs(),
                                                State.IDLE,
                                                List.of()))
                                : new Result.Rejected<>(
                                        Result.Kind.NOT_FOUND,
                                        "XA branch %s is unknown".formatted(caller.xid));
                    }
                    return Caller.of(current).equals(caller)
                            ? change.apply(current)
                            : new Result.Rejected<>(
                                    Result.Kind.INVALID,
                                    "XA branch %s belongs to another user".formatted(caller.xid));
                },
                done);
    }

    private static Result<XaBranch> conflict(XaBranch branch) {
        return new Result.Rejected<>(
                Result.Kind.CONFLICT, "XA branch %s is %s".formatted(branch.xid(), branch.state()));
    }

    /// Applies a branch's outcome. Each group gets the parts in their order.
    private void finish(XaBranch branch, Runnable done) {
        Decision decision = decisionOf(branch);
        Set<CommitId> unresolved = new HashSet<>(idsOf(branch));
        CompletionCountdown countdown =
                new CompletionCountdown(
                        () -> {
                            idsOf(branch).forEach(id -> notifyPart(id, decision));
                            if (unresolved.isEmpty() && branch.state() != State.FAILED) {
                                store.remove(branch, done);
                            } else {
                                done.run();
                            }
                        });
        for (Part part : branch.parts()) {
            CommitId id = idOf(branch, part);
            Runnable onResolved = countdown.addTask();
            sender.resolve(
                    id,
                    decision == Decision.COMMITTED,
                    part.groups().stream().filter(group -> !node.isLost(group)).toList(),
                    resolved -> {
                        if (resolved) {
                            unresolved.remove(id);
                        }
                        onResolved.run();
                    });
        }
        countdown.countDown();
    }

    private void notifyPart(CommitId id, Decision decision) {
        if (localParts.remove(id) instanceof Consumer<Decision> listener) {
            listener.accept(decision);
        }
    }

    /// Continues the branches that their nodes have left. Call every [#SWEEP_INTERVAL].
    public void sweep() {
        thread.execute(
                () -> {
                    Set<CommitId> finished = new LinkedHashSet<>(localParts.keySet());
                    store.list(
                            listed -> {
                                if (listed instanceof Result.Applied(List<XaBranch> branches)) {
                                    sweep(branches, finished);
                                }
                            });
                });
    }

    private void sweep(List<XaBranch> branches, Set<CommitId> finished) {
        Map<XaBranch, Integer> before = unattended;
        unattended = new HashMap<>();
        for (XaBranch branch : branches) {
            idsOf(branch).forEach(finished::remove);
            if (isUnattended(branch)) {
                int sweeps = before.getOrDefault(branch, 0) + 1;
                unattended.put(branch, sweeps);
                if (sweeps > (branch.state() == State.FAILED ? FAILED_SWEEPS : GRACE_SWEEPS)
                        && finishing.add(branch.name())) {
                    takeOver(branch, () -> finishing.remove(branch.name()));
                }
            }
        }
        finished.forEach(id -> notifyPart(id, Decision.UNKNOWN));
    }

    private boolean isUnattended(XaBranch branch) {
        return switch (branch.state()) {
            case PREPARED -> false;
            case COMMITTED, ROLLED_BACK, FAILED -> true;
            case IDLE ->
                    branch.parts().stream()
                            .anyMatch(
                                    part ->
                                            part.node() == node.id()
                                                    ? !localParts.containsKey(idOf(branch, part))
                                                    : !node.isReachable(part.node()));
        };
    }

    private void takeOver(XaBranch branch, Runnable done) {
        switch (branch.state()) {
            case IDLE -> failIfIdle(Caller.of(branch), done);
            case FAILED -> store.remove(branch, done);
            default -> finish(branch, done);
        }
    }

    private static Decision decisionOf(XaBranch branch) {
        return switch (branch.state()) {
            case IDLE, PREPARED -> Decision.UNKNOWN;
            case COMMITTED -> Decision.COMMITTED;
            case ROLLED_BACK, FAILED -> Decision.ABORTED;
        };
    }

    private static List<CommitId> idsOf(XaBranch branch) {
        return branch.parts().stream().map(part -> idOf(branch, part)).toList();
    }

    private static CommitId idOf(XaBranch branch, Part part) {
        return new CommitId(HexFormat.fromHexDigitsToLong(branch.name()), part.number());
    }
}

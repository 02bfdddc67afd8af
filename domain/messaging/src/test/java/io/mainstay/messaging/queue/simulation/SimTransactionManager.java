package io.mainstay.messaging.queue.simulation;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.XaBranch;
import io.mainstay.messaging.api.XaBranch.State;
import io.mainstay.messaging.api.XaId;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.ingress.CommitCommandSender.Decision;
import io.mainstay.messaging.queue.ingress.QueueIngress;
import io.mainstay.messaging.xa.XaNode;
import io.mainstay.messaging.xa.XaResourceManager;
import io.mainstay.messaging.xa.XaResourceManager.Caller;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// An XA transaction manager. It sends each command to any node, whose resource manager may restart.
final class SimTransactionManager {
    private static final long MS = 1_000_000;

    private final QueueWorkload workload;
    private final RandomGenerator random;
    private final SimTables tables;
    private final List<Node> nodes = new ArrayList<>();

    SimTransactionManager(
            QueueWorkload workload, List<SimRemoteNode> remoteNodes, RandomGenerator random) {
        this.workload = workload;
        this.random = random;
        this.tables = new SimTables(workload, random);
        remoteNodes.forEach(remote -> nodes.add(new Node(nodes.size(), remote)));
        tick();
    }

    private void tick() {
        nodes.replaceAll(
                node ->
                        workload.isHealed() || random.nextInt(8) > 0
                                ? node
                                : new Node(node.id, node.remote));
        nodes.forEach(node -> node.manager.sweep());
        workload.runAfter(100 * MS, this::tick);
    }

    void findDecision(CommitId part, Consumer<Decision> done) {
        call((manager, reply) -> manager.findDecision(part, reply), Decision.UNKNOWN, done);
    }

    /// @param done receives the decision, which the raft groups may not have applied yet
    void run(QueueSession session, Transaction work, Consumer<Boolean> done) {
        Caller caller =
                new Caller("/", new XaId(1, XaBranch.nameOf(random.nextLong()), ""), "user");
        this.<Result<CommitId>>call(
                (manager, reply) -> manager.addPart(caller, work.groups(), _ -> {}, reply),
                new Result.Unknown<>("timeout"),
                added -> {
                    if (added instanceof Result.Applied(CommitId part)) {
                        session.commit(
                                new Transaction(work.publishes(), work.settlements(), part),
                                stored -> onEnded(session, caller, stored, done));
                    } else {
                        complete(caller, false, done);
                    }
                });
    }

    private void onEnded(
            QueueSession session, Caller caller, boolean isStored, Consumer<Boolean> done) {
        if (random.nextBoolean()) {
            session.close();
        }
        if (!isStored) {
            complete(caller, false, done);
            return;
        }
        this.<Result<State>>call(
                (manager, reply) -> manager.prepare(caller, reply),
                new Result.Unknown<>("timeout"),
                vote -> {
                    boolean commits =
                            vote.orElse(State.FAILED) == State.PREPARED && random.nextInt(5) > 0;
                    long delayMs = random.nextInt(10) == 0 ? 700 : 1;
                    workload.runAfter(delayMs * MS, () -> complete(caller, commits, done));
                });
    }

    private void complete(Caller caller, boolean commits, Consumer<Boolean> done) {
        this.<Result<State>>call(
                (manager, reply) -> {
                    if (commits) {
                        manager.commit(caller, false, reply);
                    } else {
                        manager.rollback(caller, reply);
                    }
                },
                new Result.Unknown<>("timeout"),
                result -> {
                    if (result.isRetriable()) {
                        complete(caller, commits, done);
                    } else {
                        done.accept(commits);
                    }
                });
    }

    private <T> void call(
            BiConsumer<XaResourceManager, Consumer<T>> request, T onTimeout, Consumer<T> done) {
        boolean[] isAnswered = {false};
        Consumer<T> once =
                reply -> {
                    if (!isAnswered[0]) {
                        isAnswered[0] = true;
                        done.accept(reply);
                    }
                };
        workload.runAfter(400 * MS, () -> once.accept(onTimeout));
        request.accept(nodes.get(random.nextInt(nodes.size())).manager, once);
    }

    private final class Node implements XaNode {
        final int id;
        final SimRemoteNode remote;
        final XaResourceManager manager;

        Node(int id, SimRemoteNode remote) {
            this.id = id;
            this.remote = remote;
            Executor thread = remote.executor();
            this.manager =
                    new XaResourceManager(
                            tables,
                            this,
                            task ->
                                    thread.execute(
                                            () -> {
                                                if (nodes.contains(this)) {
                                                    task.run();
                                                }
                                            }));
        }

        @Override
        public int id() {
            return id;
        }

        @Override
        public boolean isReachable(int node) {
            return workload.isHealed() || random.nextBoolean();
        }

        @Override
        public QueueIngress ingress(int group) {
            return remote.ingress(group);
        }

        @Override
        public boolean isLost(int group) {
            return false;
        }

        @Override
        public long randomId() {
            return random.nextLong();
        }

        @Override
        public long wallMs() {
            return workload.now() / MS;
        }
    }
}

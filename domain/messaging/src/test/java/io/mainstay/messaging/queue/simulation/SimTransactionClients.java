package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueSession.Transaction.PendingSettlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.session.RoutingQueueSession;
import io.mainstay.messaging.queue.simulation.SimTopology.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/// Clients whose transactions ack messages in two raft groups and publish to all three. One target
/// is often full, and some coordinators stop in the middle of a commit. The invariants:
///
/// - A transaction's message is in all its targets or in none, and in all if it succeeded.
/// - The targets include a topic, through a stream with `x-topic`.
/// - An XA branch has the outcome that its transaction manager has decided.
/// - Each input is acked by exactly one transaction whose message exists. If that rejects it instead, it has one dead letter.
/// - A delayed message to the same targets reaches each of them once.
/// - The dead letter of a rejected publish reaches the full target once.
final class SimTransactionClients {

    private static final long MS = 1_000_000;
    private static final int WORKERS = 5;
    private static final String ROUTING_KEY = "all";

    int succeeded;
    int failed;
    int stopped;
    SimTransactionManager xa;
    SimTopic topic;

    /// Whether each XA branch has committed, by its message.
    final Map<Long, Boolean> xaOutcomes = new TreeMap<>();

    private record Attempt(long output, List<Long> inputs) {}

    private final QueueWorkload workload;
    private final List<QueueView> sources;
    private final List<QueueView> targets;
    private final QueueView delayQueue;
    private final QueueView rejecting;
    private final QueueView stream;
    private final QueueView dead;

    /// The targets and the stream.
    private final List<QueueView> withStream;

    private final List<Long> rejected = new ArrayList<>();
    private final List<Long> delayed = new ArrayList<>();
    private final List<Attempt> attempts = new ArrayList<>();
    private final Set<Long> inputs = new TreeSet<>();
    private final Set<Long> rejectingOutputs = new TreeSet<>();
    private List<SimRemoteNode> nodes;
    private RandomGenerator random;
    private int pending;

    SimTransactionClients(QueueWorkload workload) {
        this.workload = workload;
        SimTopology topology = workload.topology();
        this.dead = topology.declareJms(3, "rejected");
        this.sources =
                List.of(topology.declareJms(1, "left"), topology.declareDeadLettering(2, dead));
        this.targets =
                List.of(
                        topology.queue(1, Kind.FAR),
                        topology.queue(2, Kind.SHORT),
                        topology.queue(3, Kind.FAR));
        this.stream = topology.declareTopicStream(2);
        this.withStream = Stream.concat(targets.stream(), Stream.of(stream)).toList();
        this.delayQueue = topology.bindDelayed(3, ROUTING_KEY, withStream);
        this.rejecting = topology.declareRejecting(1, targets.get(1));
    }

    void start(List<SimRemoteNode> remoteNodes, RandomGenerator seeded) {
        nodes = remoteNodes;
        random = seeded;
        topic = new SimTopic(workload, random);
        xa = new SimTransactionManager(workload, nodes, random);
        later(1, () -> publish(nodes.getFirst().open()));
        targets.forEach(target -> consume(nodes.getLast().open(), target));
        consume(nodes.getLast().open(), dead);
        for (int i = 0; i < WORKERS; i++) {
            new Worker().fetch(0);
        }
    }

    /// Call when all queues are empty and nothing is prepared.
    boolean isFinished() {
        if (pending > 0) {
            return false;
        }
        Set<Long> remaining = new TreeSet<>(inputs);
        for (Attempt attempt : attempts) {
            long copies =
                    targets.stream()
                            .filter(
                                    target ->
                                            workload.contents()
                                                    .contains(target.id(), attempt.output))
                            .count();
            require(
                    copies == 0 || copies == targets.size(),
                    "not atomic: %s reached %d queues",
                    attempt,
                    copies);
            require(
                    xaOutcomes.getOrDefault(attempt.output, copies > 0) == (copies > 0),
                    "not atomic: %s contradicts its transaction manager",
                    attempt);
            require(
                    topic.contains(attempt.output) == (copies > 0),
                    "not atomic: %s differs in the topic",
                    attempt);
            require(
                    copies == 0
                            || workload.contents().contains(dead.id(), attempt.inputs.getLast())
                                    == rejectingOutputs.contains(attempt.output),
                    "not atomic: %s contradicts the dead letters",
                    attempt);
            for (long input : attempt.inputs) {
                require(
                        copies == 0 || remaining.remove(input),
                        "not atomic: input %d was processed twice",
                        input);
            }
        }
        require(remaining.isEmpty(), "not atomic: inputs %s have no output", remaining);
        rejected.forEach(
                id ->
                        require(
                                workload.contents().contains(targets.get(1).id(), id),
                                "rejected message %d has no dead letter",
                                id));
        delayed.forEach(
                id -> require(topic.contains(id), "the topic missed delayed message %d", id));
        for (QueueView target : targets) {
            delayed.forEach(
                    id ->
                            require(
                                    workload.contents().contains(target.id(), id),
                                    "queue %d missed delayed message %d",
                                    target.id(),
                                    id));
        }
        return true;
    }

    private void later(int maxMs, Runnable work) {
        workload.runAfter(random.nextLong(maxMs * MS), work);
    }

    private SentMessage newMessage(List<QueueView> queues, int delayMs) {
        Set<Long> ids = new TreeSet<>(queues.stream().map(QueueView::id).toList());
        SentMessage message =
                new SentMessage(
                        workload.messageChecker().newId(),
                        20,
                        workload.newNumber(),
                        ids,
                        delayMs == 0 ? "" : delayQueue.name(),
                        ROUTING_KEY,
                        delayMs,
                        0,
                        null);
        workload.messageChecker().onSent(message, workload.now());
        return message;
    }

    private void publish(QueueSession session) {
        for (QueueView source : sources) {
            SentMessage message = newMessage(List.of(source), 0);
            inputs.add(message.id());
            pending++;
            session.publish(message, List.of(source), (_, _) -> pending--, 0);
        }
        if (random.nextInt(8) == 0) {
            SentMessage message = newMessage(targets, 100);
            delayed.add(message.id());
            pending++;
            session.publish(message, List.of(delayQueue), (_, _) -> pending--, 0);
        }
        if (random.nextInt(8) == 0) {
            SentMessage message = newMessage(List.of(targets.get(1)), 0);
            pending++;
            session.publish(
                    message,
                    List.of(rejecting),
                    (_, outcome) -> {
                        pending--;
                        if (outcome == PublishOutcome.REJECTED) {
                            rejected.add(message.id());
                        }
                    },
                    0);
        }
        session.flush();
        if (!workload.isHealed()) {
            later(80, () -> publish(session));
        }
    }

    private void consume(QueueSession session, QueueView target) {
        session.get(
                target,
                false,
                outcome -> {
                    if (outcome instanceof GetOutcome.Fetched(Delivery delivery, long _)) {
                        if (!target.equals(dead)) {
                            workload.messageChecker()
                                    .onRemoteDelivery(workload.newNumber(), target, delivery);
                        }
                        session.settleFetched(target, delivery.sequence(), Settlement.ACK);
                    }
                    later(40, () -> consume(session, target));
                });
    }

    /// Runs one transaction on a session of its own.
    private final class Worker {
        private final SimRemoteNode node = nodes.get(random.nextInt(nodes.size()));
        private final Executor eventLoop = node.executor();
        private final QueueSession session =
                new RoutingQueueSession(node, task -> eventLoop.execute(() -> run(task)));
        private final List<PendingSettlement> acks = new ArrayList<>();
        private final List<Long> fetched = new ArrayList<>();
        private long tasksUntilStop = Long.MAX_VALUE;

        private void run(Runnable task) {
            if (--tasksUntilStop > 0) {
                task.run();
            } else if (tasksUntilStop == 0) {
                stopped++;
                pending--;
                end();
            }
        }

        void fetch(int index) {
            if (index == sources.size()) {
                if (acks.isEmpty()) {
                    later(100, () -> fetch(0));
                } else {
                    commit();
                }
                return;
            }
            QueueView source = sources.get(index);
            session.get(
                    source,
                    false,
                    outcome -> {
                        if (outcome instanceof GetOutcome.Fetched(Delivery delivery, long _)) {
                            fetched.add(delivery.message().body().getLong());
                            acks.add(
                                    new PendingSettlement(
                                            source, null, delivery.sequence(), Settlement.ACK));
                        }
                        fetch(index + 1);
                    });
        }

        private void commit() {
            SentMessage output = newMessage(targets, 0);
            attempts.add(new Attempt(output.id(), fetched));
            boolean isXa = random.nextInt(3) == 0;
            if (!isXa && acks.getLast().queue().equals(sources.getLast()) && random.nextBoolean()) {
                acks.add(
                        new PendingSettlement(
                                sources.getLast(),
                                null,
                                acks.removeLast().sequence(),
                                Settlement.REJECT));
                rejectingOutputs.add(output.id());
            }
            Transaction work =
                    new Transaction(
                            List.of(new Transaction.PendingPublish(output, withStream)), acks);
            if (isXa) {
                pending++;
                xa.run(
                        session,
                        work,
                        committed -> {
                            xaOutcomes.put(output.id(), committed);
                            pending--;
                            end();
                        });
                return;
            }
            if (!workload.isHealed() && random.nextInt(5) == 0) {
                tasksUntilStop = 1 + random.nextInt(10);
            }
            pending++;
            session.commit(
                    work,
                    success -> {
                        tasksUntilStop = Long.MAX_VALUE;
                        pending--;
                        if (success) {
                            succeeded++;
                            workload.messageChecker()
                                    .onPublishOutcome(output.id(), PublishOutcome.CONFIRMED);
                        } else {
                            failed++;
                        }
                        end();
                    });
        }

        private void end() {
            session.close();
            later(60, () -> new Worker().fetch(0));
        }
    }
}

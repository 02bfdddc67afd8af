package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.simulation.SimTopology.DeletionCause;
import io.mainstay.messaging.queue.simulation.SimTopology.Kind;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The clients of one data group on a [SimRemoteNode]. All their requests must succeed, whatever
/// happens to the group's leaders, except for the commit of a redelivered message.
final class SimRemoteClients {

    private static final long MS = 1_000_000;

    private final QueueWorkload workload;
    private final SimRemoteNode node;
    private final int group;
    private final RandomGenerator random;
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final Set<Long> unconfirmed = new LinkedHashSet<>();
    private final QueueSession publisher;
    private final long number;

    SimRemoteClients(
            QueueWorkload workload, SimRemoteNode node, int group, RandomGenerator random) {
        this.workload = workload;
        this.node = node;
        this.group = group;
        this.random = random;
        this.publisher = node.open();
        this.number = workload.newNumber();
    }

    void start() {
        repeat(30, this::publish);
        repeat(120, this::transact);
        if (!workload.isQuiet()) {
            repeat(60, this::useTransientQueue);
        }
        for (Kind kind : List.of(Kind.FAR, Kind.FAR_SINGLE)) {
            Subscriber subscriber = new Subscriber(workload.topology().queue(group, kind));
            subscribers.add(subscriber);
            subscriber.tick();
        }
    }

    /// Lets the consumers drain the queues.
    void drain() {
        subscribers.forEach(Subscriber::reconnect);
    }

    /// Returns whether any publish has no outcome yet.
    boolean hasUnconfirmed() {
        return !unconfirmed.isEmpty();
    }

    private void repeat(int meanMs, Runnable work) {
        double ms = -Math.log(1 - random.nextDouble()) * meanMs;
        workload.runAfter(
                (long) (ms * MS),
                () -> {
                    if (!workload.isHealed()) {
                        work.run();
                        repeat(meanMs, work);
                    }
                });
    }

    private void publish() {
        QueueView remote = workload.topology().queue(group, Kind.FAR);
        QueueView single = workload.topology().queue(group, Kind.FAR_SINGLE);
        int count = random.nextInt(15) == 0 ? 50 : 1 + random.nextInt(4);
        for (int i = 0; i < count; i++) {
            List<QueueView> targets =
                    switch (random.nextInt(4)) {
                        case 0 -> List.of(remote, single);
                        case 1 -> List.of(single);
                        default -> List.of(remote);
                    };
            SentMessage message = message(number, targets);
            publisher.publish(message, targets, this::onPublishOutcome, message.id());
        }
        publisher.flush();
    }

    /// Uses the queue that is repeatedly deleted and redeclared, which the group's leader may not
    /// know yet, or any more.
    private void useTransientQueue() {
        SimTopology topology = workload.topology();
        QueueView queue = topology.transientQueue(topology.view(), group, DeletionCause.DELETED);
        if (queue == null) {
            if (random.nextBoolean()) {
                return;
            }
            queue = workload.declare(group, DeletionCause.DELETED);
        }
        if (random.nextInt(3) == 0) {
            SimRemoteSubscription visitor =
                    new SimRemoteSubscription(workload, node, queue, random);
            workload.runAfter((20 + random.nextInt(400)) * MS, visitor::close);
            return;
        }
        List<QueueView> targets = List.of(queue);
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            SentMessage message = message(number, targets);
            publisher.publish(message, targets, this::onPublishOutcome, message.id());
        }
        publisher.flush();
        workload.messageChecker().counts.transientPublishes++;
    }

    private SentMessage message(long from, List<QueueView> targets) {
        Set<Long> queues = new LinkedHashSet<>();
        targets.forEach(queue -> queues.add(queue.id()));
        SentMessage message =
                new SentMessage(
                        workload.messageChecker().newId(),
                        random.nextInt(100),
                        from,
                        queues,
                        "",
                        targets.getFirst().name(),
                        0,
                        0,
                        null);
        workload.messageChecker().onSent(message, workload.now());
        unconfirmed.add(message.id());
        return message;
    }

    private void onPublishOutcome(long id, PublishOutcome outcome) {
        require(outcome == PublishOutcome.CONFIRMED, "message %d: %s at %s", id, outcome, this);
        unconfirmed.remove(id);
        workload.messageChecker().onRemoteOutcome(id, workload.now());
        workload.messageChecker().onPublishOutcome(id, outcome);
    }

    /// Gets a message, then acks it and publishes a new one in one transaction.
    private void transact() {
        QueueView queue = workload.topology().queue(group, Kind.FAR);
        QueueSession session = node.open();
        session.get(
                queue,
                false,
                outcome -> {
                    require(!(outcome instanceof GetOutcome.Failed), "%s at %s", outcome, this);
                    if (outcome instanceof GetOutcome.Fetched(Delivery delivery, long _)) {
                        workload.messageChecker()
                                .onRemoteDelivery(workload.newNumber(), queue, delivery);
                        workload.remoteChecker().countDelivery(queue, delivery.sequence());
                        workload.runAfter(
                                random.nextInt(100) * MS, () -> commit(session, queue, delivery));
                    } else {
                        session.close();
                    }
                });
    }

    private void commit(QueueSession session, QueueView queue, Delivery delivery) {
        List<QueueView> targets =
                List.of(workload.topology().queue(workload.topology().targetOf(group), Kind.FAR));
        SentMessage message = message(workload.newNumber(), targets);
        session.commit(
                new Transaction(
                        List.of(new Transaction.PendingPublish(message, targets)),
                        List.of(
                                new Transaction.PendingSettlement(
                                        queue, null, delivery.sequence(), Settlement.ACK))),
                succeeded -> {
                    workload.remoteChecker()
                            .onCommitCompleted(queue, delivery.sequence(), succeeded);
                    if (succeeded) {
                        onPublishOutcome(message.id(), PublishOutcome.CONFIRMED);
                    } else {
                        unconfirmed.remove(message.id());
                        workload.messageChecker()
                                .onPublishOutcome(message.id(), PublishOutcome.REJECTED);
                    }
                    session.close();
                });
    }

    @Override
    public String toString() {
        return "node %d, group %d: messages %s are not answered"
                .formatted(node.id, group, unconfirmed);
    }

    /// Consumes from a queue, and reconnects now and then.
    private final class Subscriber {
        private final QueueView queue;
        private SimRemoteSubscription current;

        Subscriber(QueueView queue) {
            this.queue = queue;
            this.current = new SimRemoteSubscription(workload, node, queue, random);
        }

        void tick() {
            if (!workload.isHealed()) {
                if (random.nextInt(25) == 0) {
                    reconnect();
                }
                workload.runAfter((20 + random.nextInt(80)) * MS, this::tick);
            }
        }

        void reconnect() {
            current.close();
            current = new SimRemoteSubscription(workload, node, queue, random);
        }
    }
}

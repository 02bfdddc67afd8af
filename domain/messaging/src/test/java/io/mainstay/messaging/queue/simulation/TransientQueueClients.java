package io.mainstay.messaging.queue.simulation;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.simulation.SimTopology.DeletionCause;
import io.mainstay.messaging.queue.state.PriorityLevel;
import io.mainstay.messaging.queue.state.QueueState;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The clients of a data group's transient queues. They declare, publish, consume for a while,
/// purge and delete.
final class TransientQueueClients {

    private static final long MS = 1_000_000;

    private final QueueWorkload workload;
    private final MessageChecker messageChecker;
    private final SimTopology topology;
    private final RandomGenerator random;
    private final int group;

    TransientQueueClients(QueueWorkload workload, RandomGenerator random, int group) {
        this.workload = workload;
        this.messageChecker = workload.messageChecker();
        this.topology = workload.topology();
        this.random = random;
        this.group = group;
    }

    void start() {
        for (DeletionCause cause : DeletionCause.values()) {
            repeat(cause);
        }
    }

    private void repeat(DeletionCause cause) {
        workload.runAfter(
                random.nextInt(80) * MS,
                () -> {
                    if (!workload.isHealed()) {
                        runRandomAction(cause);
                        repeat(cause);
                    }
                });
    }

    /// Lets expiring queues expire, and drains the others.
    void drain() {
        for (QueueView queue : topology.transientQueue()) {
            if (queue.group() == group) {
                if (topology.deletionCauseOf(queue.id()) == DeletionCause.EXPIRED) {
                    List.copyOf(workload.consumers().of(queue.id()))
                            .forEach(SimSubscription::close);
                } else {
                    new ReconnectingConsumer(workload, queue, random, this::broker).tick();
                }
            }
        }
    }

    private @Nullable SimBroker broker() {
        return workload.anyBroker(random, group);
    }

    private void runRandomAction(DeletionCause cause) {
        SimBroker node = broker();
        if (node == null) {
            return;
        }
        QueueView queue = topology.transientQueue(node.topologyView(), group, cause);
        if (queue == null) {
            if (topology.transientQueue(topology.view(), group, cause) == null
                    && random.nextBoolean()) {
                declare(node, cause);
            }
            return;
        }
        int chance = random.nextInt(100);
        if (chance < 50) {
            publish(node, queue);
        } else if (chance < 70) {
            consume(node, queue);
        } else if (chance < 76) {
            purge(node, queue);
        } else if (chance < 86 && cause == DeletionCause.DELETED) {
            delete(node, queue);
        }
    }

    /// Declares the queue, and publishes as soon as the node knows it.
    private void declare(SimBroker node, DeletionCause cause) {
        QueueView declared = workload.declare(group, cause);
        node.onTopologyChanged();
        node.host.schedule(
                random.nextInt(10) * MS,
                () -> {
                    if (node.topologyView().queue(declared.id()) != null) {
                        publish(node, declared);
                    }
                });
    }

    private void publish(SimBroker node, QueueView queue) {
        QueueSession session = node.open();
        long publisher = workload.newNumber();
        int count = 1 + random.nextInt(6);
        int[] left = {count};
        for (int i = 0; i < count; i++) {
            SentMessage message =
                    new SentMessage(
                            messageChecker.newId(),
                            random.nextInt(100),
                            publisher,
                            Set.of(queue.id()),
                            "",
                            queue.name(),
                            0,
                            0,
                            null);
            messageChecker.onSent(message, workload.now());
            session.publish(
                    message,
                    List.of(queue),
                    (id, outcome) -> {
                        messageChecker.onPublishOutcome(id, outcome);
                        if (--left[0] == 0) {
                            session.close();
                        }
                    },
                    message.id());
        }
        session.flush();
        node.host.afterExternalCall();
    }

    private void consume(SimBroker node, QueueView queue) {
        SimSubscription subscription = new SimSubscription(workload, node, queue, random);
        workload.runAfter((20 + random.nextInt(400)) * MS, subscription::close);
    }

    private void purge(SimBroker node, QueueView queue) {
        QueueSession session = node.open();
        int term = node.host.leadingTerm(group);
        QueueState state = node.machine(group).queue(queue.id());
        PriorityLevel level = state == null ? null : state.level(0);
        long tail = level == null ? 0 : level.tail();
        boolean[] completed = {false};
        messageChecker.mayBePurged(queue);
        session.purge(
                queue,
                outcome -> {
                    completed[0] = true;
                    if (outcome instanceof CountOutcome.Done(long messages)) {
                        messageChecker.onPurged(node.host, term, queue, tail, messages);
                    }
                    session.close();
                });
        node.host.afterExternalCall();
        markPurgedWhilePending(node, queue, completed);
    }

    /// Until the purge has completed, it may remove any message sent so far.
    private void markPurgedWhilePending(SimBroker node, QueueView queue, boolean[] completed) {
        if (!completed[0]) {
            messageChecker.mayBePurged(queue);
            node.host.schedule(MS, () -> markPurgedWhilePending(node, queue, completed));
        }
    }

    private void delete(SimBroker node, QueueView queue) {
        QueueSession session = node.open();
        boolean ifUnused = random.nextInt(3) == 0;
        String problem = workload.consumers().checkDeletion(node.host, queue);
        int consumerChanges = workload.consumers().consumerChanges(queue.id());
        session.delete(
                queue,
                ifUnused,
                random.nextInt(3) == 0,
                outcome -> {
                    boolean done = outcome instanceof CountOutcome.Done;
                    require(
                            !done || topology.isDeleted(queue.id()),
                            "%s is deleted and is there",
                            queue.name());
                    require(
                            !done
                                    || !ifUnused
                                    || problem == null
                                    || workload.consumers().consumerChanges(queue.id())
                                            != consumerChanges
                                    || !isLeader(node, queue),
                            "%s was to be deleted if it is unused: %s",
                            queue.name(),
                            problem);
                    session.close();
                });
        node.host.afterExternalCall();
    }

    /// A node that is not the leader does not know the queue.
    private boolean isLeader(SimBroker node, QueueView queue) {
        return node.host.leadingTerm(queue.group()) >= 0;
    }
}

package io.mainstay.messaging.queue.simulation;

import io.mainstay.messaging.api.QueueView;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A simulated client that consumes from a queue for as long as it exists, and reconnects now and
/// then.
final class ReconnectingConsumer {

    private static final long MS = 1_000_000;

    private final QueueWorkload workload;
    private final QueueView queue;
    private final RandomGenerator random;
    private final Supplier<@Nullable SimBroker> broker;
    private @Nullable SimSubscription current;

    /// @param broker supplies the node to connect to
    ReconnectingConsumer(
            QueueWorkload workload,
            QueueView queue,
            RandomGenerator random,
            Supplier<@Nullable SimBroker> broker) {
        this.workload = workload;
        this.queue = queue;
        this.random = random;
        this.broker = broker;
    }

    /// Checks the connection, now and periodically.
    void tick() {
        if (workload.topology().isDeleted(queue.id())) {
            return;
        }
        SimSubscription subscription = current;
        if (subscription == null || subscription.isClosed()) {
            SimBroker node = broker.get();
            if (node != null) {
                current = new SimSubscription(workload, node, queue, random);
            }
        } else if (!workload.isHealed() && random.nextInt(30) == 0) {
            subscription.close();
        }
        workload.runAfter((20 + random.nextInt(80)) * MS, this::tick);
    }
}

package io.mainstay.it.system.restore;

import io.mainstay.testkit.TestNode;

import java.time.Duration;
import java.util.List;

/// The clients of several protocols, which keep running while their cluster loses its latest changes.
public final class RestoreWitness implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    /// The clients of one protocol. Each method gets a node that serves.
    interface Clients extends AutoCloseable {
        void beforeBackup(TestNode node) throws Exception;

        /// Makes changes that will be lost.
        void afterBackup(TestNode node) throws Exception;

        /// Checks that nothing is reversed or skipped. Called once for each restore of the backup.
        void afterRestore(TestNode node) throws Exception;

        @Override
        void close();
    }

    private final List<Clients> all;

    public RestoreWitness(List<? extends TestNode> nodes) throws Exception {
        all =
                List.of(
                        new KafkaWitness(nodes),
                        new RocketMqWitness(nodes),
                        new ConsulWitness(),
                        new TransactionWitness());
    }

    public void beforeBackup(TestNode node) throws Exception {
        for (Clients each : all) {
            each.beforeBackup(node);
        }
    }

    public void afterBackup(TestNode node) throws Exception {
        for (Clients each : all) {
            each.afterBackup(node);
        }
    }

    public void afterRestore(TestNode node) throws Exception {
        for (Clients each : all) {
            each.afterRestore(node);
        }
    }

    @Override
    public void close() {
        all.forEach(Clients::close);
    }
}

package io.mainstay.it.cluster;

import io.mainstay.it.EurekaTestClient;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/// Registers new instances one at a time, round-robin across the nodes, and records which were
/// acknowledged. Their leases outlast the test.
final class NewInstanceLoad implements AutoCloseable {

    private static final int LEASE_SECONDS = 3_600;
    private static final long PAUSE_MS = 400;

    private final List<NodeProcess> nodes;
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final Thread thread;
    private volatile boolean stopped;

    NewInstanceLoad(List<NodeProcess> nodes) {
        this.nodes = nodes;
        this.thread = Thread.ofPlatform().name("newcomers").start(this::run);
    }

    private void run() {
        for (int i = 0; !stopped; i++) {
            String id = "new-" + i;
            try {
                EurekaTestClient calls =
                        new EurekaTestClient(nodes.get(i % nodes.size()).eurekaUrl());
                if (calls.register("NEW" + i % 5, id, LEASE_SECONDS) == 204) {
                    acknowledged.add(id);
                }
            } catch (IOException away) {
                // The registration may or may not be stored.
            } catch (InterruptedException end) {
                return;
            }
            try {
                Thread.sleep(PAUSE_MS);
            } catch (InterruptedException end) {
                return;
            }
        }
    }

    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
    }
}

package io.mainstay.it.cluster;

import io.mainstay.testkit.NodeProcess;

import java.util.ArrayList;
import java.util.List;

/// Registers instances one at a time, like a rolling deployment, while nodes join and leave. Keeps
/// sending heartbeats for all of them.
final class RollingDeploymentLoad implements AutoCloseable {

    private static final int MAX_INSTANCES = 40;
    private static final int LEASE_SECONDS = 60;
    private static final long PAUSE_MS = 700;

    private final List<HeartbeatingClient> clients = new ArrayList<>();
    private final Thread thread;
    private volatile boolean stopped;

    /// @param nodes the nodes that the clients use; the list must not change afterwards
    RollingDeploymentLoad(String app, List<NodeProcess> nodes) {
        this.thread =
                Thread.ofPlatform()
                        .name("registrar")
                        .start(
                                () -> {
                                    for (int i = 0; i < MAX_INSTANCES && !stopped; i++) {
                                        add(
                                                new HeartbeatingClient(
                                                        app,
                                                        app + "-" + i,
                                                        LEASE_SECONDS,
                                                        nodes,
                                                        i));
                                        try {
                                            Thread.sleep(PAUSE_MS);
                                        } catch (InterruptedException e) {
                                            return;
                                        }
                                    }
                                });
    }

    private synchronized void add(HeartbeatingClient client) {
        clients.add(client);
    }

    /// Returns the ids of the instances whose registration has been acknowledged.
    synchronized List<String> registered() {
        return clients.stream()
                .filter(HeartbeatingClient::isRegistered)
                .map(HeartbeatingClient::id)
                .toList();
    }

    synchronized List<String> violations() {
        return clients.stream().flatMap(client -> client.violations().stream()).toList();
    }

    @Override
    public void close() {
        stopped = true;
        thread.interrupt();
        synchronized (this) {
            clients.forEach(HeartbeatingClient::close);
        }
    }
}

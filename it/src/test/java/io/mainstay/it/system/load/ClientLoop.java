package io.mainstay.it.system.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.NodeProcess;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Repeats one operation on a thread of its own, and reconnects to the next node after a failure.
///
/// @param <C> the connection
final class ClientLoop<C extends AutoCloseable> {

    private static final Duration BACKOFF = Duration.ofMillis(300);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);

    interface Connector<C> {
        C connect(NodeProcess node) throws Exception;
    }

    interface Operation<C> {
        void run(C connection) throws Exception;
    }

    private final String name;
    private final Connector<C> connector;
    private final Operation<C> operation;
    private final AtomicLong successes = new AtomicLong();
    private volatile boolean isStopped;
    private volatile String lastFailure = "none";
    private Thread thread;

    ClientLoop(String name, Connector<C> connector, Operation<C> operation) {
        this.name = name;
        this.connector = connector;
        this.operation = operation;
    }

    void start(List<NodeProcess> nodes, int first, Duration interval) {
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name(name)
                        .start(
                                () -> {
                                    for (int i = first; !isStopped; i++) {
                                        runAt(nodes.get(i % nodes.size()), interval);
                                    }
                                });
    }

    private void runAt(NodeProcess node, Duration interval) {
        try (C connection = connector.connect(node)) {
            while (!isStopped) {
                operation.run(connection);
                successes.incrementAndGet();
                Thread.sleep(interval);
            }
        } catch (Exception e) {
            lastFailure = e.toString();
            LockSupport.parkNanos(BACKOFF.toNanos());
        }
    }

    String name() {
        return name;
    }

    long successes() {
        return successes.get();
    }

    void requestStop() {
        isStopped = true;
    }

    void awaitStop() throws InterruptedException {
        assertThat(thread.join(STOP_TIMEOUT)).as("%s has stopped", name).isTrue();
    }

    @Override
    public String toString() {
        return name + ": " + lastFailure;
    }
}

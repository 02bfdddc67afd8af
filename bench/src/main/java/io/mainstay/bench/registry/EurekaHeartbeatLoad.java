package io.mainstay.bench.registry;

import java.io.IOException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/// Sends heartbeats for `instances` ids over `connections` sockets, either in a closed loop or at a
/// fixed rate. Runs on the calling thread.
final class EurekaHeartbeatLoad implements AutoCloseable {

    private static final long RESPONSE_TIMEOUT_MS = 10_000;

    private final Selector selector = Selector.open();
    private final List<EurekaHeartbeatConnection> connections = new ArrayList<>();
    private final int instances;
    private int next;

    /// @param instances the number of instances of `app`; their ids `i0` to `i(n-1)` are spread
    ///     over the connections
    EurekaHeartbeatLoad(int port, int connections, String app, int instances) throws IOException {
        this(port, connections, connection -> app, instances);
    }

    /// @param appOf maps a connection index to the service of the instances that use that
    ///     connection
    EurekaHeartbeatLoad(int port, int connections, IntFunction<String> appOf, int instances)
            throws IOException {
        this.instances = instances;
        for (int i = 0; i < connections; i++) {
            this.connections.add(new EurekaHeartbeatConnection(port, appOf.apply(i), selector));
        }
    }

    /// @param responses heartbeats that got a response
    /// @param failed responses with a status other than 200
    /// @param skipped heartbeats that were not sent because the connection was still waiting for
    ///     its previous response
    record Result(long responses, long failed, long skipped) {}

    /// Each connection sends its next heartbeat as soon as it has the previous response, until
    /// `heartbeats` were sent or `nanos` have passed.
    Result runClosedLoop(long heartbeats, long nanos) throws IOException {
        Result before = totals(0);
        long start = System.nanoTime();
        long sent = 0;
        for (EurekaHeartbeatConnection connection : connections) {
            connection.send(nextInstance());
            sent++;
        }
        long waiting = connections.size();
        while (waiting > 0) {
            if (selector.select(RESPONSE_TIMEOUT_MS) == 0) {
                throw new IOException("No heartbeat response for 10 s");
            }
            var keys = selector.selectedKeys().iterator();
            while (keys.hasNext()) {
                EurekaHeartbeatConnection connection =
                        (EurekaHeartbeatConnection) keys.next().attachment();
                keys.remove();
                connection.receive();
                if (connection.isWaiting()) {
                    continue;
                }
                if (sent < heartbeats && System.nanoTime() - start < nanos) {
                    connection.send(nextInstance());
                    sent++;
                } else {
                    waiting--;
                }
            }
        }
        return totalsSince(before, 0);
    }

    /// Sends one heartbeat per instance per second, evenly spread, for `seconds`.
    Result runPaced(int seconds) throws IOException {
        Result before = totals(0);
        long skipped = 0;
        long start = System.nanoTime();
        long heartbeats = (long) seconds * instances;
        double nanosPerHeartbeat = 1e9 / instances;
        for (long heartbeat = 0; heartbeat < heartbeats; ) {
            long due = (long) ((System.nanoTime() - start) / nanosPerHeartbeat);
            for (; heartbeat < Math.min(due, heartbeats); heartbeat++) {
                EurekaHeartbeatConnection connection =
                        connections.get((int) (heartbeat % connections.size()));
                if (connection.isWaiting()) {
                    skipped++;
                } else {
                    connection.send((int) (heartbeat % instances));
                }
            }
            receive(1);
        }
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RESPONSE_TIMEOUT_MS);
        while (connections.stream().anyMatch(EurekaHeartbeatConnection::isWaiting)) {
            receive(100);
            if (System.nanoTime() > deadline) {
                throw new IOException("No heartbeat response for 10 s");
            }
        }
        return totalsSince(before, skipped);
    }

    private void receive(long maxMs) throws IOException {
        selector.select(maxMs);
        var keys = selector.selectedKeys().iterator();
        while (keys.hasNext()) {
            EurekaHeartbeatConnection connection =
                    (EurekaHeartbeatConnection) keys.next().attachment();
            keys.remove();
            connection.receive();
        }
    }

    private int nextInstance() {
        next = (next + 1) % instances;
        return next;
    }

    private Result totals(long skipped) {
        long responses = 0;
        long failed = 0;
        for (EurekaHeartbeatConnection connection : connections) {
            responses += connection.responses();
            failed += connection.failed();
        }
        return new Result(responses, failed, skipped);
    }

    private Result totalsSince(Result before, long skipped) {
        Result now = totals(skipped);
        return new Result(now.responses - before.responses, now.failed - before.failed, skipped);
    }

    @Override
    public void close() throws IOException {
        for (EurekaHeartbeatConnection connection : connections) {
            connection.close();
        }
        selector.close();
    }
}

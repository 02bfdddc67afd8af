package io.mainstay.bench.registry;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Sends heartbeats in a closed loop over a few connections, to measure the cost of a heartbeat on
/// a busy server.
final class ClosedLoopHeartbeatScenario implements RegistryScenario {

    static final String APP = "BENCH";
    private static final int CONNECTIONS = 64;
    private static final long HEARTBEATS = 300_000;

    /// Time limit per load. A slow server is measured over fewer heartbeats.
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final int instances;
    private final int services;
    private final long warmUpHeartbeats;

    /// Puts all instances into one service.
    ///
    /// @param warmUpHeartbeats heartbeats sent to each server before the first measurement, because
    ///     a cold JVM needs ten times the CPU
    ClosedLoopHeartbeatScenario(int instances, long warmUpHeartbeats) {
        this(instances, 1, warmUpHeartbeats);
    }

    private ClosedLoopHeartbeatScenario(int instances, int services, long warmUpHeartbeats) {
        this.instances = instances;
        this.services = services;
        this.warmUpHeartbeats = warmUpHeartbeats;
    }

    /// Uses one service per connection, each with the same number of instances.
    static ClosedLoopHeartbeatScenario ofManyServices(int instances, long warmUpHeartbeats) {
        return new ClosedLoopHeartbeatScenario(instances, CONNECTIONS, warmUpHeartbeats);
    }

    @Override
    public String name() {
        return "beats-" + instances + (services == 1 ? "" : "-of-" + services);
    }

    private String service(int connection) {
        return services == 1 ? APP : APP + "-" + connection;
    }

    @Override
    public void run(List<RegistryTarget> targets, int rounds) throws Exception {
        System.out.printf(
                "%n%,d instances of %d services, heartbeats in a closed loop over %d connections%n",
                instances, services, CONNECTIONS);
        for (RegistryTarget target : targets) {
            if (target.isRegistry()) {
                try (EurekaBenchClient client = new EurekaBenchClient(target.port())) {
                    for (int i = 0; i < services; i++) {
                        client.registerAll(service(i), 0, instances / services, 3600);
                    }
                }
            }
            sendHeartbeats(target, warmUpHeartbeats);
        }
        measure(targets, rounds);
    }

    /// Uses new connections each time, because a server closes connections that are idle while the
    /// other servers are measured. Returns the number of responses.
    private long sendHeartbeats(RegistryTarget target, long heartbeats) throws Exception {
        try (EurekaHeartbeatLoad load =
                new EurekaHeartbeatLoad(
                        target.port(), CONNECTIONS, this::service, instances / services)) {
            EurekaHeartbeatLoad.Result result = load.runClosedLoop(heartbeats, MAX_NANOS);
            requireNoFailures(target, result);
            return result.responses();
        } catch (IOException e) {
            throw new InvalidRunException(target.name() + ": " + e.getMessage());
        }
    }

    private void measure(List<RegistryTarget> targets, int rounds) throws Exception {
        double[][] cpu = new double[targets.size()][rounds];
        double[][] rate = new double[targets.size()][rounds];
        for (int round = 0; round < rounds; round++) {
            for (int i = 0; i < targets.size(); i++) {
                double before = targets.get(i).cpuSeconds();
                long start = System.nanoTime();
                long heartbeats = sendHeartbeats(targets.get(i), HEARTBEATS);
                rate[i][round] = heartbeats / ((System.nanoTime() - start) / 1e9);
                cpu[i][round] = (targets.get(i).cpuSeconds() - before) * 1e6 / heartbeats;
            }
        }
        double floor = median(cpu[0]);
        System.out.printf(
                "%-24s %12s %16s %10s%n", "server", "heartbeats/s", "CPU-s/million", "of floor");
        for (int i = 0; i < targets.size(); i++) {
            System.out.printf(
                    "%-24s %,12.0f %16.1f %10.2f%n",
                    targets.get(i).name(), median(rate[i]), median(cpu[i]), median(cpu[i]) / floor);
        }
    }

    static void requireNoFailures(RegistryTarget target, EurekaHeartbeatLoad.Result result)
            throws InvalidRunException {
        if (result.failed() > 0) {
            throw new InvalidRunException(
                    target.name()
                            + " responded to "
                            + result.failed()
                            + " heartbeats with a status other than 200");
        }
    }

    static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }
}

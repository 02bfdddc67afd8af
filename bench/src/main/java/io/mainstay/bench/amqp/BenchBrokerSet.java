package io.mainstay.bench.amqp;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// The brokers of one benchmark run. Each is started when a scenario first needs it.
final class BenchBrokerSet implements AutoCloseable {

    /// Duration of each broker's first load. JIT compilation takes about this long to settle, and a
    /// production broker runs for months.
    private static final int WARM_UP_SECONDS = 30;

    private static final AmqpLoadShape WARM_UP_SHAPE =
            new AmqpLoadShape(1_024, AmqpLoadShape.Layout.Q1, 1_000, 100);

    private final BrokerLaunchConfig launchConfig;
    private final List<String> collectors;
    private final boolean includeRabbitMq;
    private final Path workDirectory;
    private final List<BrokerProcess> servers = new ArrayList<>();
    private final List<BrokerTarget> targets = new ArrayList<>();
    private final List<BrokerTarget> floor = new ArrayList<>();

    /// @param collectors garbage collectors; one Mainstay node is started for each
    /// @param includeRabbitMq whether RabbitMQ is among the targets
    BenchBrokerSet(
            BrokerLaunchConfig launchConfig, List<String> collectors, boolean includeRabbitMq)
            throws IOException {
        this.launchConfig = launchConfig;
        this.collectors = collectors;
        this.includeRabbitMq = includeRabbitMq;
        this.workDirectory = Files.createTempDirectory("mainstay-bench");
        System.out.println("Broker logs and data: " + workDirectory);
    }

    /// Returns the size that [#targets()] will have, without starting the brokers.
    int count() {
        return collectors.size() + (includeRabbitMq ? 2 : 0);
    }

    /// Returns the brokers to compare, started and warmed up. Mainstay comes first.
    List<BrokerTarget> targets() throws IOException, InterruptedException, TimeoutException {
        if (targets.isEmpty()) {
            for (String collector : collectors) {
                String name = collectors.size() == 1 ? "Mainstay" : "Mainstay, " + collector;
                BrokerProcess node =
                        MainstayBrokerProcess.start(
                                launchConfig.withCollector(collector),
                                workDirectory.resolve("mainstay-" + collector));
                servers.add(node);
                targets.add(new BrokerTarget(name, node, "classic"));
            }
            if (includeRabbitMq) {
                BrokerProcess rabbit = RabbitMqProcess.start(workDirectory.resolve("rabbitmq"));
                servers.add(rabbit);
                targets.add(new BrokerTarget(BrokerTarget.CLASSIC, rabbit, "classic"));
                targets.add(new BrokerTarget("RabbitMQ quorum", rabbit, "quorum"));
            }
            warmUp(targets);
        }
        return targets;
    }

    /// Returns [#targets()] followed by the [NullBroker].
    List<BrokerTarget> targetsWithFloor()
            throws IOException, InterruptedException, TimeoutException {
        List<BrokerTarget> all = new ArrayList<>(targets());
        if (floor.isEmpty()) {
            BrokerProcess nullBroker =
                    NullBrokerProcess.start(
                            launchConfig.java(),
                            launchConfig.heap(),
                            workDirectory.resolve("null"));
            servers.add(nullBroker);
            floor.add(new BrokerTarget(BrokerTarget.FLOOR, nullBroker, "classic"));
            warmUp(floor);
        }
        all.addAll(floor);
        return all;
    }

    private void warmUp(List<BrokerTarget> cold)
            throws IOException, InterruptedException, TimeoutException {
        for (BrokerTarget target : cold) {
            SteadyLoadScenario.runOnce(
                    target,
                    WARM_UP_SHAPE.queues(),
                    WARM_UP_SHAPE.arguments(),
                    perfTest(),
                    WARM_UP_SECONDS);
        }
    }

    PerfTestRunner perfTest() {
        return new PerfTestRunner(launchConfig.java(), launchConfig.loadClasspath());
    }

    /// Returns the path of a scratch file for disk measurements.
    Path scratchFile() {
        return workDirectory.resolve("raw");
    }

    /// Starts a node with an empty data directory, for a scenario that stops and kills it. The
    /// caller closes it.
    RestartableBenchNode startDedicatedNode(String name) throws IOException, InterruptedException {
        return new RestartableBenchNode(launchConfig, workDirectory.resolve(name));
    }

    @Override
    public void close() {
        servers.forEach(BrokerProcess::close);
    }
}

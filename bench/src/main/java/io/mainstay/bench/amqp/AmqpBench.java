package io.mainstay.bench.amqp;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;

/// Compares a Mainstay node with Debian's RabbitMQ, alternately within one run. The cost of a
/// message is the broker's CPU time. PerfTest runs on the same machine, so messages per second
/// reflect PerfTest as much as the broker.
@Command(
        name = "amqp",
        description =
                "Compare a node with RabbitMQ (classic and quorum queues) under PerfTest load.",
        mixinStandardHelpOptions = true)
public final class AmqpBench implements Callable<Integer> {

    /// Time that each load needs to start and stop PerfTest.
    private static final int OVERHEAD_SECONDS = 3;

    /// Scenarios that run only if `--only` names them.
    private static final Set<String> OPTIONAL_SCENARIOS =
            Set.of("backlog", "deep", "trickle", "delays");

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--load-classpath", required = true, hidden = true)
    private String loadClasspath = "";

    @Option(names = "--heap", description = "Max heap size of the node (default: ${DEFAULT-VALUE})")
    private String heap = "512m";

    @Option(
            names = "--collector",
            split = ",",
            description =
                    "Garbage collector of the node: Serial, G1, Z or Parallel. With several, each gets its own node and the nodes are measured alternately (default: ${DEFAULT-VALUE})")
    private List<String> collectors = List.of("Serial");

    @Option(
            names = "--jvm",
            paramLabel = "FLAG",
            description =
                    "Extra JVM flag for the node, for example -XX:StartFlightRecording:filename=node.jfr; repeatable")
    private List<String> flags = List.of();

    @Option(
            names = "--rounds",
            description = "Number of rounds per broker (default: ${DEFAULT-VALUE})")
    private int rounds = 2;

    @Option(
            names = "--seconds",
            description = "Duration of each load in seconds (default: ${DEFAULT-VALUE})")
    private int seconds = 10;

    @Option(
            names = "--backlog",
            description =
                    "Number of messages in the scenarios backlog (default: 1,000,000), deep (default: 10,000,000) and trickle (default: 400,000)")
    private int backlog;

    @Option(
            names = "--delayed",
            description = "Number of messages in the delays scenario (default: ${DEFAULT-VALUE})")
    private int delayed = 1_000_000;

    @Option(
            names = "--spread",
            description =
                    "Period in seconds over which the delayed messages become due (default: ${DEFAULT-VALUE})")
    private int spread = 600;

    @Option(
            names = "--rate",
            description =
                    "Messages per second in the latency scenario (default: half the throughput of the slowest broker)")
    private int rate;

    @Option(
            names = "--only",
            split = ",",
            description =
                    "Scenarios to run: confirm, sizes, fanout, publish, consume, latency (default: these six), backlog, and for Mainstay only: deep, trickle, delays")
    private List<String> only = List.of();

    @Option(
            names = "--shape",
            split = ",",
            paramLabel = "SHAPE",
            description =
                    "Load shapes to run instead of the default scenarios, as size/queues/window/prefetch with * as a wildcard: 16B, 1KiB, 64KiB; q1, q10, fanout; w1, w100, w1000; p1, p100."
                            + " Example: 1KiB/q1/*/p100")
    private List<String> shapes = List.of();

    @Option(
            names = "--floor",
            description = "Also run each load against a null broker, which persists nothing")
    private boolean floor;

    @Option(names = "--peer-only", description = "Measure only RabbitMQ")
    private boolean peerOnly;

    @Option(names = "--node-only", description = "Measure only Mainstay")
    private boolean nodeOnly;

    @Override
    public Integer call() throws Exception {
        List<AmqpScenario> selected = new ArrayList<>();
        String problem = selectScenarios(selected);
        if (!problem.isEmpty()) {
            System.out.println(problem);
            return 2;
        }
        boolean mainstayOnly = selected.stream().allMatch(AmqpBench::isMainstayOnly);
        if (!nodeOnly && !mainstayOnly && !RabbitMqProcess.isInstalled()) {
            System.out.println(
                    "RabbitMQ is not installed, so there is nothing to compare with. Install Debian's rabbitmq-server package, set RABBITMQ_PROGRAM to another executable, or use --node-only.");
            return peerOnly ? 1 : 0;
        }
        // Stop the child processes even if the benchmark is interrupted.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () ->
                                        ProcessHandle.current()
                                                .descendants()
                                                .forEach(ProcessHandle::destroy)));
        try (BenchBrokerSet brokers =
                new BenchBrokerSet(
                        new BrokerLaunchConfig(
                                java,
                                serverClasspath,
                                loadClasspath,
                                heap,
                                collectors.getFirst(),
                                flags),
                        peerOnly ? List.of() : collectors,
                        !nodeOnly)) {
            int loads =
                    selected.stream().mapToInt(scenario -> scenario.loadsPerRound(brokers)).sum();
            if (loads > 0) {
                long totalSeconds = (long) loads * (rounds + 1) * (seconds + OVERHEAD_SECONDS);
                System.out.printf(
                        "%d loads, %d rounds of %d s and a warm-up: at most about %d min%n",
                        loads, rounds, seconds, totalSeconds / 60 + 1);
            }
            for (AmqpScenario scenario : selected) {
                scenario.run(
                        brokers, new AmqpScenario.Plan(seconds, rounds, backlog, delayed, spread));
            }
            return 0;
        }
    }

    private static boolean isMainstayOnly(AmqpScenario scenario) {
        return scenario instanceof DeepBacklogScenario
                || scenario instanceof TrickleScenario
                || scenario instanceof DelayedMessageScenario;
    }

    /// Adds the scenarios that the options select to `selected`.
    ///
    /// @return an error message, or an empty string if the options are valid
    private String selectScenarios(List<AmqpScenario> selected) {
        if (peerOnly && nodeOnly) {
            return "--peer-only and --node-only are mutually exclusive";
        }
        for (String shape : shapes) {
            if (AmqpLoadShape.matching(shape).isEmpty()) {
                return "Unknown shape '" + shape + "'; see --help";
            }
        }
        if (!shapes.isEmpty()) {
            selected.add(SteadyLoadScenario.of("shapes", floor, shapes.toArray(String[]::new)));
            if (only.isEmpty()) {
                return "";
            }
        }
        TreeSet<String> unknown = new TreeSet<>(only);
        for (AmqpScenario scenario : scenarios()) {
            unknown.remove(scenario.name());
            boolean byDefault = !OPTIONAL_SCENARIOS.contains(scenario.name());
            if (only.contains(scenario.name()) || only.isEmpty() && byDefault) {
                selected.add(scenario);
            }
        }
        return unknown.isEmpty() ? "" : "Unknown scenarios " + unknown + "; see --help";
    }

    private List<AmqpScenario> scenarios() {
        return List.of(
                SteadyLoadScenario.of("confirm", floor, "1KiB/q1/*/p100", "1KiB/q1/w100/p1"),
                SteadyLoadScenario.of(
                        "sizes",
                        floor,
                        "16B/q1/w1000/p100",
                        "64KiB/q1/w1/p100",
                        "64KiB/q1/w100/p100",
                        "1KiB/q10/w100/p100"),
                SteadyLoadScenario.of("fanout", floor, "1KiB/fanout/w100/p100"),
                new PublishOnlyScenario(),
                new BacklogScenario("consume", 1_024, 10_000),
                new AmqpLatencyScenario(rate),
                new BacklogScenario("backlog", 100, 0),
                new DeepBacklogScenario(),
                new TrickleScenario(),
                new DelayedMessageScenario());
    }
}

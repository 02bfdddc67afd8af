package io.mainstay.bench.registry;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// Compares a Mainstay node with two real Spring Eureka servers (default and fully tuned) and with
/// the [FloorServer], alternately within one run. The results are server CPU seconds and ratios,
/// because wall time on a shared machine is unreliable.
@Command(
        name = "registry",
        description =
                "Compare a node with Spring Eureka (default and tuned) and with a minimal server (the floor).",
        mixinStandardHelpOptions = true)
public final class RegistryBench implements Callable<Integer> {

    private static final long COLD_WARM_UP_HEARTBEATS = 300_000;
    private static final long SHORT_WARM_UP_HEARTBEATS = 50_000;

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--bench-classpath", required = true, hidden = true)
    private String benchClasspath = "";

    @Option(names = "--peer-classpath", required = true, hidden = true)
    private String peerClasspath = "";

    @Option(names = "--peer-main", hidden = true)
    private String peerMain = "io.mainstay.peer.EurekaPeer";

    @Option(
            names = "--rounds",
            description = "Number of rounds per server (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--connections",
            description =
                    "Number of connections in the paced heartbeat and streams scenarios (default: ${DEFAULT-VALUE})")
    private int connections = 10_000;

    @Option(
            names = "--changes",
            description =
                    "Number of changes of each kind in the changes scenario (default: ${DEFAULT-VALUE})")
    private int changes = 60;

    @Option(
            names = "--subscribers",
            split = ",",
            description = "Subscriber counts to measure (default: ${DEFAULT-VALUE})")
    private List<Integer> subscribers = List.of(1, 100, 1_000);

    @Option(
            names = "--rolling-seconds",
            description = "Duration of the rolling restart in seconds (default: ${DEFAULT-VALUE})")
    private int rollingSeconds = 60;

    @Option(
            names = "--only",
            split = ",",
            description =
                    "Scenarios to run: lease, change, changes, rolling, streams, storm, beats-1000, fetch, beats-5000, memory, beats-20000, paced-20000, beats-5000-of-64 (default: all)")
    private List<String> only = List.of();

    @Override
    public Integer call() throws Exception {
        Path workDirectory = Files.createTempDirectory("mainstay-bench");
        List<RegistryTarget> targets = new ArrayList<>();
        try {
            System.out.println("Starting the servers; logs: " + workDirectory);
            targets.add(
                    RegistryTarget.startFloor(
                            java, benchClasspath, workDirectory.resolve("floor.log")));
            targets.add(
                    RegistryTarget.startNode(
                            java,
                            serverClasspath,
                            Files.createDirectories(workDirectory.resolve("data")),
                            workDirectory.resolve("node.log")));
            targets.add(
                    startEureka(
                            RegistryTarget.TUNED_NAME,
                            RegistryTarget.TUNED_SETTINGS,
                            workDirectory.resolve("tuned.log")));
            targets.add(
                    startEureka(
                            "Spring Eureka, default",
                            List.of(),
                            workDirectory.resolve("default.log")));
            for (RegistryScenario scenario : scenarios(workDirectory)) {
                if (only.isEmpty() || only.contains(scenario.name())) {
                    scenario.run(targets, rounds);
                }
            }
            return 0;
        } catch (RegistryScenario.InvalidRunException e) {
            System.out.println("Invalid run: " + e.getMessage());
            return 1;
        } finally {
            targets.forEach(RegistryTarget::close);
        }
    }

    private RegistryTarget startEureka(String name, List<String> settings, Path log)
            throws Exception {
        return RegistryTarget.startEureka(name, java, peerClasspath, peerMain, settings, log);
    }

    /// Ordered by the number of registered instances, so that the leftovers of one scenario do not
    /// distort the next.
    private List<RegistryScenario> scenarios(Path workDirectory) {
        return List.of(
                new LeaseExpiryScenario(),
                new DeltaVisibilityScenario(),
                new ChangePropagationScenario(
                        java, benchClasspath, workDirectory, changes, subscribers),
                new RollingRestartScenario(rollingSeconds),
                new StreamHeartbeatScenario(java, benchClasspath, workDirectory, connections),
                new ClosedLoopHeartbeatScenario(1_000, COLD_WARM_UP_HEARTBEATS),
                new FullFetchScenario(),
                new RegistrationStormScenario(),
                new ClosedLoopHeartbeatScenario(5_000, SHORT_WARM_UP_HEARTBEATS),
                new InstanceMemoryScenario(java),
                new ClosedLoopHeartbeatScenario(20_000, SHORT_WARM_UP_HEARTBEATS),
                new PacedHeartbeatScenario(20_000, connections),
                ClosedLoopHeartbeatScenario.ofManyServices(5_000, COLD_WARM_UP_HEARTBEATS));
    }
}

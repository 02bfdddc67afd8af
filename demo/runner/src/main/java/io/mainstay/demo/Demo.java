package io.mainstay.demo;

import io.mainstay.testkit.JavaProcess;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/// The `mainstay demo` command. Runs a node and a shop of six Spring Cloud services that use its
/// registry and queues. It then adds, drains and kills an instance, kills a consumer, and kills the
/// node with SIGKILL. Finally it prints the propagation times and accounts for every order. The
/// scenario runs twice for comparison: with the stock Eureka starter and with Mainstay's starter.
///
/// The class path is `demo/runner/target/classes`, `testkit/target/classes` and the node's own
/// (for picocli):
///
/// ```
/// java -cp ... io.mainstay.demo.Demo --server-classpath NODE --service-dir demo/service/target
///     --streaming-dir demo/service-streaming/target [--keep]
/// ```
/// Exit code: 0 if all checks passed, 1 if one failed, 2 for invalid options.
@Command(
        name = "mainstay demo",
        mixinStandardHelpOptions = true,
        description = {
            "Starts a node and six Spring Cloud services, injects changes and faults, and prints how fast",
            "each one propagated, comparing the stock Eureka starter with Mainstay's starter.",
            "Orders go through a queue with stock Spring AMQP; at the end every one is accounted for.",
            "Takes two to three minutes and 2 GiB of memory."
        },
        footer = {
            "",
            "Examples:",
            "  ./mainstay demo",
            "  ./mainstay demo --keep      leaves everything running for you to explore",
            "  ./mainstay demo --nodes 3   kills one of three nodes and shows the failover",
            "  ./mainstay demo --short     only kills the node",
            "  ./mainstay demo --peer      runs the same scenario on a Spring Eureka server"
        })
public final class Demo implements Callable<Integer> {
    private static final int MAX_NODES = 9;

    @Option(names = "--java", hidden = true, description = "Java executable for all processes.")
    private Path java = JavaProcess.sameJava();

    @Option(names = "--server-classpath", hidden = true, description = "Class path of the node.")
    private @Nullable String serverClasspath;

    @Option(
            names = "--node-flags",
            hidden = true,
            split = " ",
            description = "JVM flags of the node.")
    private List<String> nodeFlags = List.of();

    @Option(
            names = "--service-dir",
            hidden = true,
            required = true,
            description = "Build directory of the demo service.")
    private @Nullable Path serviceDir;

    @Option(
            names = "--streaming-dir",
            hidden = true,
            description = "Build directory of the demo service with Mainstay's starter.")
    private @Nullable Path streamingDir;

    @Option(
            names = "--peer-dir",
            hidden = true,
            description = "Build directory of it/fixtures/eureka-peer, for --peer.")
    private @Nullable Path peerDir;

    @Option(
            names = "--peer",
            description = {
                "Run the same scenario on a Spring Eureka server with default settings, for comparison.",
                "Services call each other directly, without a queue. Takes five to ten minutes."
            })
    private boolean peer;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "1",
            description = {
                "Run on a cluster of N nodes (3 to 9) and kill the node that all clients are",
                "connected to. Default: 1, a single node that is killed and restarted."
            })
    private int nodes = 1;

    @Option(
            names = "--short",
            description = {
                "Only kill the registry or the node, with the stock Eureka starter (takes one",
                "minute)."
            })
    private boolean shortRun;

    @Option(
            names = "--keep",
            description = "Keep the node, the services and the orders running until Ctrl-C.")
    private boolean keep;

    private Demo() {}

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new Demo()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintStream out = System.out;
        if (serviceDir == null || (peer ? peerDir == null : serverClasspath == null)) {
            throw new CommandLine.ParameterException(
                    new CommandLine(this),
                    "Missing options: --service-dir is required, with --server-classpath or (for --peer) --peer-dir");
        }
        if (nodes != 1 && (peer || nodes < 3 || nodes > MAX_NODES)) {
            throw new CommandLine.ParameterException(
                    new CommandLine(this),
                    peer
                            ? "--nodes cannot be combined with --peer, which runs a single server"
                            : "Invalid --nodes %d (allowed: 1, or 3 to %d)"
                                    .formatted(nodes, MAX_NODES));
        }
        Path directory = Files.createTempDirectory("mainstay-demo-");
        List<ClientLibrary> libraries =
                new ArrayList<>(List.of(ClientLibrary.eureka(java, serviceDir)));
        if (streamingDir != null && !peer && !shortRun) {
            libraries.add(ClientLibrary.streaming(java, streamingDir));
        }
        List<ScenarioReport> reports = new ArrayList<>();
        try (ProgressPrinter progress =
                new ProgressPrinter(out, DemoScenario.steps(shortRun) * libraries.size())) {
            for (ClientLibrary library : libraries) {
                ScenarioReport report = new ScenarioReport(library.displayName());
                reports.add(report);
                boolean last = library == libraries.getLast();
                runScenario(
                        progress,
                        report,
                        library,
                        directory.resolve("story-" + reports.size()),
                        last);
            }
            progress.step("stopping all processes");
        } catch (AssertionError | IllegalStateException e) {
            reports.forEach(report -> report.print(out, "the registry"));
            out.println("The demo failed: " + e.getMessage());
            out.println("Logs: " + directory);
            return CommandLine.ExitCode.SOFTWARE;
        }
        String name = peer ? "a Spring Eureka server" : "Mainstay";
        reports.forEach(report -> report.print(out, name));
        if (reports.size() == 2) {
            ComparisonTable.print(out, reports.get(0), reports.get(1));
        }
        ScenarioReport.printFootnote(out);
        if (peer) {
            out.println(
                    "Failed checks are part of the comparison: './mainstay demo' runs the same checks against Mainstay.");
        } else if (!reports.stream().allMatch(ScenarioReport::allPassed)) {
            out.println("Not every check held. Logs: " + directory);
            return CommandLine.ExitCode.SOFTWARE;
        }
        DirectoryCleaner.deleteRecursively(directory);
        if (!peer) {
            out.println("Every check held.");
        }
        return CommandLine.ExitCode.OK;
    }

    private void runScenario(
            ProgressPrinter progress,
            ScenarioReport report,
            ClientLibrary library,
            Path directory,
            boolean last)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        try (DemoScenario scenario =
                DemoScenario.begin(
                        progress, report, registry(directory), library, directory, shortRun)) {
            scenario.run();
            if (keep && last) {
                report.print(System.out, "the registry");
                progress.close();
                scenario.printEndpoints(System.out);
                Thread.currentThread().join();
            }
        }
    }

    private Supplier<RegistryUnderTest> registry(Path directory) {
        String classpath = serverClasspath;
        Path eureka = peerDir;
        List<String> flags = nodeFlags.stream().filter(flag -> !flag.isBlank()).toList();
        if (peer && eureka != null) {
            return () ->
                    new RegistryUnderTest.SpringEureka(
                            java, eureka, directory.resolve("eureka.log"));
        }
        if (classpath != null && nodes > 1) {
            return () -> ClusterRegistry.start(nodes, java, flags, classpath, directory);
        }
        if (classpath != null) {
            return () -> RegistryUnderTest.SingleNode.start(java, flags, classpath, directory);
        }
        throw new IllegalStateException("No registry to start");
    }
}

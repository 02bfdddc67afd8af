package io.mainstay.bench.amqp;

import io.mainstay.bench.amqp.ProtocolLoad.Protocol;
import io.mainstay.bench.log.KafkaBench;
import io.mainstay.bench.process.RoundMedians;
import io.mainstay.bench.process.ServerProcess;
import io.mainstay.bench.registry.ProcessUsage;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// Compares the server's CPU time per persistent message between protocols and brokers, alternately.
@Command(
        name = "protocols",
        description =
                "Compare AMQP 1.0 and OpenWire with AMQP 0-9-1, ActiveMQ and RabbitMQ 4 (set RABBITMQ_PROGRAM).",
        mixinStandardHelpOptions = true)
public final class ProtocolBench implements Callable<Integer> {
    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(
            names = "--rounds",
            description = "Number of rounds per server (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--seconds",
            description = "Duration of each measurement in seconds (default: ${DEFAULT-VALUE})")
    private int seconds = 3;

    @Option(
            names = "--warm-up",
            description = "Warm-up seconds per server and protocol (default: ${DEFAULT-VALUE})")
    private int warmUp = 20;

    @Option(
            names = "--unconfirmed",
            split = ",",
            description = "Unconfirmed messages of each scenario (default: 200,1)")
    private List<Integer> windows = List.of(200, 1);

    @Option(names = "--node-only", description = "Skip RabbitMQ and ActiveMQ")
    private boolean nodeOnly;

    @Option(names = "--transacted", description = "Commit each message in a transaction of its own")
    private boolean transacted;

    @Option(
            names = "--baseline",
            paramLabel = "JAR",
            description =
                    "The lib/mainstay-server-VERSION.jar of another release, to compare with this one")
    private String baseline = "";

    private record Target(String name, ProtocolLoad load, Callable<Double> cpuSeconds) {}

    private final List<Target> targets = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("mainstay-bench");
        System.out.println("Starting the servers; logs: " + directory);
        try {
            startNode("Mainstay", serverClasspath, directory);
            if (!baseline.isEmpty()) {
                startNode(
                        "baseline", baseline, Files.createDirectory(directory.resolve("baseline")));
            }
            if (!nodeOnly) {
                startPeers(directory);
            }
            measure();
        } finally {
            for (AutoCloseable resource : resources.reversed()) {
                try {
                    resource.close();
                } catch (Exception e) {
                    System.err.println("Cannot close a client or server: " + e);
                }
            }
        }
        KafkaBench.deleteRecursively(directory);
        return 0;
    }

    private void startNode(String name, String classpath, Path directory) throws Exception {
        int amqpPort = ServerProcess.freePort();
        ServerProcess node =
                ServerProcess.startNode(
                        java,
                        classpath,
                        directory,
                        "openwire",
                        "amqp.port=" + amqpPort,
                        "kafka.port=0",
                        "zookeeper.port=0");
        Callable<Double> cpu = register(node);
        add(name + " OpenWire", Protocol.OPENWIRE, node.port(), cpu);
        add(name + " 1.0", Protocol.AMQP_10, amqpPort, cpu);
        add(name + " 0-9-1", Protocol.AMQP_091, amqpPort, cpu);
    }

    private void startPeers(Path directory) throws Exception {
        int port = ServerProcess.freePort();
        List<String> command =
                ServerProcess.jvmCommand(java, System.getProperty("java.class.path"));
        command.addAll(
                List.of(
                        ActiveMqLauncher.class.getName(),
                        directory.resolve("activemq").toString(),
                        "tcp://127.0.0.1:" + port));
        add(
                "ActiveMQ",
                Protocol.OPENWIRE,
                port,
                register(
                        ServerProcess.start(
                                "ActiveMQ", command, port, directory.resolve("activemq.log"))));
        if (System.getenv("RABBITMQ_PROGRAM") == null) {
            System.out.println(
                    "Skipping RabbitMQ: set RABBITMQ_PROGRAM to rabbitmq-server of version 4");
            return;
        }
        RabbitMqProcess rabbit = RabbitMqProcess.start(directory.resolve("rabbitmq"));
        resources.add(rabbit);
        add("RabbitMQ 1.0", Protocol.AMQP_10, rabbit.port(), rabbit::cpuSeconds);
    }

    /// Stops the JVM at the end, and returns the reader of its CPU time.
    private Callable<Double> register(ServerProcess server) {
        resources.add(() -> server.process().destroyForcibly().waitFor());
        return () -> ProcessUsage.cpuSecondsWithoutJit(server.process().pid());
    }

    private void add(String name, Protocol protocol, int port, Callable<Double> cpuSeconds)
            throws Exception {
        ProtocolLoad load = new ProtocolLoad(protocol, port, transacted);
        resources.add(load);
        targets.add(new Target(name, load, cpuSeconds));
    }

    private void measure() throws Exception {
        for (int second = 0; second < warmUp; second++) {
            for (Target target : targets) {
                target.load.run(windows.getFirst(), 1);
            }
        }
        RoundMedians cpu = new RoundMedians();
        RoundMedians rates = new RoundMedians();
        for (int window : windows) {
            String scenario = window + " unconfirmed";
            for (int round = 0; round < rounds; round++) {
                for (Target target : targets) {
                    double before = target.cpuSeconds.call();
                    long start = System.nanoTime();
                    long messages = target.load.run(window, seconds);
                    double rate = messages * 1e9 / (System.nanoTime() - start);
                    double micros = (target.cpuSeconds.call() - before) * 1e6 / messages;
                    rates.add(scenario, target.name, rate);
                    cpu.add(scenario, target.name, micros);
                    System.out.printf(
                            "%-16s %-18s %,10.0f messages/s %8.1f CPU us/message%n",
                            scenario, target.name, rate, micros);
                }
            }
        }
        cpu.print("CPU us per message");
        rates.print("messages per second");
        System.out.print("Load average: " + Files.readString(Path.of("/proc/loadavg")));
    }
}

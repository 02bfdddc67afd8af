package io.mainstay.bench.registry;

import io.mainstay.bench.changes.StandaloneZooKeeperLauncher;
import io.mainstay.bench.process.BenchJvmFlags;
import io.mainstay.bench.process.BenchPorts;
import io.mainstay.bench.process.ListeningProcess;
import io.mainstay.bench.process.ServerJvm;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A server process under test in the registry benchmarks.
///
/// @param isRegistry whether it stores instances; false for the floor, which only responds
/// @param streamPort the port of the streaming protocol; 0 if it has none
public record RegistryTarget(
        String name, boolean isRegistry, Process process, int port, int streamPort)
        implements ListeningProcess {

    private static final long START_TIMEOUT_SECONDS = 300;

    static final String TUNED_NAME = "Spring Eureka, tuned";

    /// The settings that an operator uses to make a Spring Eureka server detect changes quickly.
    static final List<String> TUNED_SETTINGS =
            List.of(
                    "--eureka.server.eviction-interval-timer-in-ms=1000",
                    "--eureka.server.use-read-only-response-cache=false",
                    "--eureka.server.response-cache-auto-expiration-in-seconds=1",
                    "--eureka.server.enable-self-preservation=false",
                    "--eureka.server.expected-client-renewal-interval-seconds=1",
                    "--eureka.server.retention-time-in-m-s-in-delta-queue=15000",
                    "--eureka.server.delta-retention-timer-interval-in-ms=1000",
                    // Tomcat's default of 8,192 connections is too low for the paced heartbeat
                    // scenario.
                    "--server.tomcat.max-connections=20000",
                    "--server.tomcat.max-keep-alive-requests=-1",
                    "--server.tomcat.keep-alive-timeout=10m");

    long pid() {
        return process.pid();
    }

    double cpuSeconds() throws IOException {
        return ProcessUsage.cpuSeconds(pid());
    }

    /// Starts a Mainstay node on an empty or an existing data directory.
    ///
    /// @param settings extra settings as `key=value`
    static RegistryTarget startNode(
            String java, String classpath, Path data, Path log, String... settings)
            throws IOException, InterruptedException {
        return startNode(ServerJvm.withPreTouchedHeap(java), classpath, data, log, settings);
    }

    static RegistryTarget startNode(
            ServerJvm jvm, String classpath, Path data, Path log, String... settings)
            throws IOException, InterruptedException {
        Path ready = data.resolve("ready.json");
        List<String> command = jvm.command(classpath);
        command.addAll(1, BenchJvmFlags.forNode(classpath));
        command.addAll(List.of("io.mainstay.server.Main", "start", "--data", data.toString()));
        command.addAll(BenchPorts.anyFreePorts());
        for (String setting : settings) {
            command.addAll(List.of("-X", setting));
        }
        command.addAll(List.of("--ready-file", ready.toString()));
        Process process = launch(command, log);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        while (!Files.exists(ready)) {
            sleepOrFailStartup(process, log, deadline);
        }
        String readyJson = Files.readString(ready);
        return new RegistryTarget(
                "Mainstay", true, process, port(readyJson, "eureka"), port(readyJson, "grpc"));
    }

    static int port(String ready, String listener) {
        String url = ready.replaceAll("(?s).*\"" + listener + "\"\\s*:\\s*\"([^\"]*)\".*", "$1");
        return Integer.parseInt(url.replaceAll(".*:(\\d+).*", "$1"));
    }

    /// Starts one ZooKeeper server with an empty data directory.
    static RegistryTarget startZooKeeper(String java, String classpath, Path data, Path log)
            throws IOException, InterruptedException {
        int port = freePort();
        List<String> command = ServerJvm.withPreTouchedHeap(java).command(classpath);
        command.addAll(
                List.of(
                        StandaloneZooKeeperLauncher.class.getName(),
                        Integer.toString(port),
                        data.toString()));
        RegistryTarget target =
                new RegistryTarget("ZooKeeper", false, launch(command, log), port, 0);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        while (true) {
            try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
                return target;
            } catch (IOException notYet) {
                sleepOrFailStartup(target.process, log, deadline);
            }
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    /// Starts a [FloorServer] whose response matches Eureka's heartbeat response.
    static RegistryTarget startFloor(String java, String classpath, Path log) throws IOException {
        return startFloor("floor", java, classpath, FloorServer.HTTP_RESPONSE_BYTES, log);
    }

    /// Starts a [FloorServer] that responds to any input with `responseBytes` bytes; 0 for no
    /// response.
    static RegistryTarget startFloor(
            String name, String java, String classpath, int responseBytes, Path log)
            throws IOException {
        List<String> command = ServerJvm.withPreTouchedHeap(java).command(classpath);
        command.addAll(List.of(FloorServer.class.getName(), Integer.toString(responseBytes)));
        Process process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        var line = new java.io.ByteArrayOutputStream();
        for (int b = process.getInputStream().read(); b >= 0 && b != '\n'; ) {
            line.write(b);
            b = process.getInputStream().read();
        }
        String port = line.toString(StandardCharsets.US_ASCII).trim();
        return new RegistryTarget(name, false, process, Integer.parseInt(port), 0);
    }

    /// Starts a Spring Eureka server with `settings` as its arguments.
    static RegistryTarget startEureka(
            String name,
            String java,
            String classpath,
            String main,
            List<String> settings,
            Path log)
            throws IOException, InterruptedException {
        return startEureka(
                name,
                ServerJvm.withPreTouchedHeap(java),
                List.of(),
                classpath,
                main,
                freePort(),
                settings,
                log);
    }

    /// @param flags extra JVM flags
    static RegistryTarget startEureka(
            String name,
            ServerJvm jvm,
            List<String> flags,
            String classpath,
            String main,
            int port,
            List<String> settings,
            Path log)
            throws IOException, InterruptedException {
        List<String> command = jvm.command(classpath);
        command.addAll(flags);
        command.add(main);
        command.add("--server.port=" + port);
        command.addAll(settings);
        RegistryTarget target = new RegistryTarget(name, true, launch(command, log), port, 0);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
        try (EurekaBenchClient client = new EurekaBenchClient(port)) {
            while (true) {
                try {
                    client.get("/");
                    return target;
                } catch (IOException notYet) {
                    sleepOrFailStartup(target.process, log, deadline);
                }
            }
        }
    }

    private static Process launch(List<String> command, Path log) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    private static void sleepOrFailStartup(Process process, Path log, long deadline)
            throws IOException, InterruptedException {
        if (!process.isAlive() || System.nanoTime() > deadline) {
            process.destroyForcibly();
            throw new IOException("A server failed to start; its log:\n" + Files.readString(log));
        }
        TimeUnit.MILLISECONDS.sleep(100);
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}

package io.mainstay.bench.gateway;

import io.mainstay.bench.process.BenchJvmFlags;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Measures each gateway's cost per request. The cost is CPU time, because the load generator runs
/// on the same machine.
@Command(
        name = "gateway",
        description =
                "Compare a node with nginx, HAProxy and Spring Cloud Gateway under wrk load. Requires the Debian packages nginx-light, haproxy and wrk.",
        mixinStandardHelpOptions = true)
public final class GatewayBench implements Callable<Integer> {

    private static final Pattern REQUESTS = Pattern.compile("(\\d+) requests in");
    private static final Pattern LATENCY = Pattern.compile("(50|99)%\\s+(\\S+)");
    private static final Pattern FAILED = Pattern.compile("Non-2xx.*|Socket errors.*");

    @Option(names = "--java", required = true, hidden = true)
    private String java = "";

    @Option(names = "--server-classpath", required = true, hidden = true)
    private String serverClasspath = "";

    @Option(names = "--peer-classpath", required = true, hidden = true)
    private String peerClasspath = "";

    @Option(
            names = "--routes",
            split = ",",
            description = "Route counts to measure (default: ${DEFAULT-VALUE})")
    private List<Integer> routes = List.of(1, 10_000);

    @Option(
            names = "--rounds",
            description = "Number of rounds per gateway (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(
            names = "--seconds",
            description = "Duration of each load in seconds (default: ${DEFAULT-VALUE})")
    private int seconds = 3;

    @Option(
            names = "--warm-up",
            description = "Warm-up seconds before the first round (default: ${DEFAULT-VALUE})")
    private int warmUp = 20;

    @Option(names = "--no-peer", description = "Skip Spring Cloud Gateway")
    private boolean withoutPeer;

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("gateway-bench");
        Path service = Files.createDirectory(directory.resolve("service"));
        Files.write(service.resolve("large"), new byte[64 << 10]);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () ->
                                        ProcessHandle.current()
                                                .descendants()
                                                .forEach(ProcessHandle::destroy)));
        int port = BenchGatewayProcess.freePort();
        try (BenchGatewayProcess backend =
                startNginx("service", port, service, GatewayBenchConfigs.upstream(service, port))) {
            for (int count : routes) {
                measure(directory, backend.port(), count);
            }
        }
        return 0;
    }

    private static BenchGatewayProcess startNginx(
            String name, int port, Path directory, String configuration)
            throws IOException, InterruptedException {
        Path file = directory.resolve("nginx.conf");
        Files.writeString(file, configuration);
        return BenchGatewayProcess.start(
                name, port, directory.resolve("log"), List.of("nginx", "-c", file.toString()));
    }

    private static BenchGatewayProcess startHaproxy(Path directory, int service, int routes)
            throws IOException, InterruptedException {
        int port = BenchGatewayProcess.freePort();
        Path prefixes = directory.resolve("prefixes");
        Files.writeString(prefixes, GatewayBenchConfigs.prefixes(routes));
        Path file = directory.resolve("haproxy.cfg");
        Files.writeString(file, GatewayBenchConfigs.haproxy(port, service, prefixes));
        return BenchGatewayProcess.start(
                "HAProxy",
                port,
                directory.resolve("haproxy.log"),
                List.of("haproxy", "-db", "-f", file.toString()));
    }

    private List<String> jvmCommand(String classpath, String main) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                java,
                                "-Xmx512m",
                                "-XX:+UseSerialGC",
                                "--sun-misc-unsafe-memory-access=allow",
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                classpath,
                                main));
        command.addAll(1, BenchJvmFlags.forAllServers());
        return command;
    }

    private void measure(Path directory, int service, int count) throws Exception {
        Path runDirectory = Files.createDirectory(directory.resolve("routes-" + count));
        Path file = runDirectory.resolve("routes.yml");
        Files.writeString(file, GatewayBenchConfigs.springRoutes(service, count));
        List<BenchGatewayProcess> proxies = new ArrayList<>();
        try {
            int nginxPort = BenchGatewayProcess.freePort();
            proxies.add(
                    startNginx(
                            "nginx",
                            nginxPort,
                            runDirectory,
                            GatewayBenchConfigs.nginx(runDirectory, nginxPort, service, count)));
            proxies.add(startHaproxy(runDirectory, service, count));
            proxies.add(startNode(runDirectory, file));
            if (!withoutPeer) {
                proxies.add(startSpringGateway(runDirectory, file));
            }
            for (BenchGatewayProcess proxy : proxies) {
                runWrk(proxy, "/x", warmUp);
            }
            System.out.printf("%n%,d route(s)%n", count);
            for (String path : count == 1 ? List.of("/x", "/large") : List.of("/x")) {
                for (int round = 0; round < rounds; round++) {
                    for (BenchGatewayProcess proxy : proxies) {
                        double before = proxy.cpuSeconds();
                        String output = runWrk(proxy, path, seconds);
                        printResult(proxy, path, proxy.cpuSeconds() - before, output);
                    }
                }
            }
        } finally {
            proxies.forEach(BenchGatewayProcess::close);
        }
    }

    private BenchGatewayProcess startNode(Path directory, Path routes)
            throws IOException, InterruptedException {
        int port = BenchGatewayProcess.freePort();
        List<String> command = jvmCommand(serverClasspath, "io.mainstay.server.Main");
        command.addAll(1, BenchJvmFlags.forNode(serverClasspath));
        command.addAll(List.of("start", "--data", directory.resolve("data").toString()));
        for (String listener :
                List.of(
                        "http",
                        "eureka",
                        "grpc",
                        "amqp",
                        "rabbitmq",
                        "rabbitmq-metrics",
                        "zookeeper",
                        "gateway-tls")) {
            command.addAll(List.of("-X", listener + ".port=0"));
        }
        command.addAll(List.of("-X", "gateway.port=" + port, "-X", "gateway.config=" + routes));
        return BenchGatewayProcess.start("Mainstay", port, directory.resolve("node.log"), command);
    }

    private BenchGatewayProcess startSpringGateway(Path directory, Path routes)
            throws IOException, InterruptedException {
        int port = BenchGatewayProcess.freePort();
        List<String> command = jvmCommand(peerClasspath, "io.mainstay.peer.gateway.GatewayPeer");
        command.add("--server.port=" + port);
        command.add("--spring.config.additional-location=file:" + routes);
        return BenchGatewayProcess.start(
                "Spring Cloud Gateway", port, directory.resolve("peer.log"), command);
    }

    private static String runWrk(BenchGatewayProcess proxy, String path, int seconds)
            throws IOException, InterruptedException {
        Process wrk =
                new ProcessBuilder(
                                "wrk",
                                "-t1",
                                "-c64",
                                "-d" + seconds + "s",
                                "--latency",
                                "http://127.0.0.1:" + proxy.port() + path)
                        .redirectErrorStream(true)
                        .start();
        String output = new String(wrk.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        wrk.waitFor();
        return output;
    }

    private void printResult(
            BenchGatewayProcess proxy, String path, double cpuSeconds, String output) {
        Matcher requests = REQUESTS.matcher(output);
        long count = requests.find() ? Long.parseLong(requests.group(1)) : 0;
        StringBuilder line = new StringBuilder();
        line.append(
                String.format(
                        Locale.ROOT,
                        "%-22s %-7s %7.1f CPU-us per request, %,7d requests/s",
                        proxy.name(),
                        path,
                        count == 0 ? Double.NaN : cpuSeconds * 1e6 / count,
                        count / seconds));
        Matcher latency = LATENCY.matcher(output);
        while (latency.find()) {
            line.append(", p").append(latency.group(1)).append(' ').append(latency.group(2));
        }
        Matcher failed = FAILED.matcher(output);
        while (failed.find()) {
            line.append("; ").append(failed.group().strip());
        }
        System.out.println(line);
    }
}

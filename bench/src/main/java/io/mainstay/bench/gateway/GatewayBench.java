package io.mainstay.bench.gateway;

import io.mainstay.bench.process.JvmFlags;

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

/// What a request costs each gateway: its processor time, since the load runs on the same machine.
@Command(
        name = "gateway",
        description =
                "A node beside nginx, HAProxy and Spring Cloud Gateway, loaded by wrk. Needs Debian's packages nginx-light, haproxy and wrk.",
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
            description = "how many there are (default: ${DEFAULT-VALUE})")
    private List<Integer> routes = List.of(1, 10_000);

    @Option(names = "--rounds", description = "turns of each (default: ${DEFAULT-VALUE})")
    private int rounds = 3;

    @Option(names = "--seconds", description = "of one load (default: ${DEFAULT-VALUE})")
    private int seconds = 3;

    @Option(
            names = "--warm-up",
            description = "seconds before the first (default: ${DEFAULT-VALUE})")
    private int warmUp = 20;

    @Option(names = "--no-peer", description = "without Spring Cloud Gateway")
    private boolean withoutPeer;

    @Override
    public Integer call() throws Exception {
        Path folder = Files.createTempDirectory("gateway-bench");
        Path service = Files.createDirectory(folder.resolve("service"));
        Files.write(service.resolve("large"), new byte[64 << 10]);
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () ->
                                        ProcessHandle.current()
                                                .descendants()
                                                .forEach(ProcessHandle::destroy)));
        int port = Proxy.freePort();
        try (Proxy backend =
                nginx("service", port, service, Configurations.service(service, port))) {
            for (int count : routes) {
                measure(folder, backend.port(), count);
            }
        }
        return 0;
    }

    private static Proxy nginx(String name, int port, Path folder, String configuration)
            throws IOException, InterruptedException {
        Path file = folder.resolve("nginx.conf");
        Files.writeString(file, configuration);
        return Proxy.start(
                name, port, folder.resolve("log"), List.of("nginx", "-c", file.toString()));
    }

    private static Proxy haproxy(Path folder, int service, int routes)
            throws IOException, InterruptedException {
        int port = Proxy.freePort();
        Path prefixes = folder.resolve("prefixes");
        Files.writeString(prefixes, Configurations.prefixes(routes));
        Path file = folder.resolve("haproxy.cfg");
        Files.writeString(file, Configurations.haproxy(port, service, prefixes));
        return Proxy.start(
                "HAProxy",
                port,
                folder.resolve("haproxy.log"),
                List.of("haproxy", "-db", "-f", file.toString()));
    }

    private List<String> jvm(String classpath, String main) {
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
        command.addAll(1, JvmFlags.ofAll());
        return command;
    }

    private void measure(Path folder, int service, int count) throws Exception {
        Path own = Files.createDirectory(folder.resolve("routes-" + count));
        Path file = own.resolve("routes.yml");
        Files.writeString(file, Configurations.routes(service, count));
        List<Proxy> proxies = new ArrayList<>();
        try {
            int first = Proxy.freePort();
            proxies.add(
                    nginx("nginx", first, own, Configurations.nginx(own, first, service, count)));
            proxies.add(haproxy(own, service, count));
            proxies.add(node(own, file));
            if (!withoutPeer) {
                proxies.add(peer(own, file));
            }
            for (Proxy proxy : proxies) {
                load(proxy, "/x", warmUp);
            }
            System.out.printf("%n%,d route(s)%n", count);
            for (String path : count == 1 ? List.of("/x", "/large") : List.of("/x")) {
                for (int round = 0; round < rounds; round++) {
                    for (Proxy proxy : proxies) {
                        double before = proxy.cpuSeconds();
                        String said = load(proxy, path, seconds);
                        tell(proxy, path, proxy.cpuSeconds() - before, said);
                    }
                }
            }
        } finally {
            proxies.forEach(Proxy::close);
        }
    }

    private Proxy node(Path folder, Path routes) throws IOException, InterruptedException {
        int port = Proxy.freePort();
        List<String> command = jvm(serverClasspath, "io.mainstay.server.Main");
        command.addAll(1, JvmFlags.ofNode());
        command.addAll(List.of("start", "--data", folder.resolve("data").toString()));
        for (String head :
                List.of(
                        "http",
                        "eureka",
                        "grpc",
                        "amqp",
                        "rabbitmq",
                        "rabbitmq-metrics",
                        "zookeeper",
                        "gateway-tls")) {
            command.addAll(List.of("-X", head + ".port=0"));
        }
        command.addAll(List.of("-X", "gateway.port=" + port, "-X", "gateway.config=" + routes));
        return Proxy.start("Mainstay", port, folder.resolve("node.log"), command);
    }

    private Proxy peer(Path folder, Path routes) throws IOException, InterruptedException {
        int port = Proxy.freePort();
        List<String> command = jvm(peerClasspath, "io.mainstay.peer.gateway.GatewayPeer");
        command.add("--server.port=" + port);
        command.add("--spring.config.additional-location=file:" + routes);
        return Proxy.start("Spring Cloud Gateway", port, folder.resolve("peer.log"), command);
    }

    private static String load(Proxy proxy, String path, int seconds)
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
        String said = new String(wrk.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        wrk.waitFor();
        return said;
    }

    private void tell(Proxy proxy, String path, double cpuSeconds, String said) {
        Matcher requests = REQUESTS.matcher(said);
        long count = requests.find() ? Long.parseLong(requests.group(1)) : 0;
        StringBuilder line = new StringBuilder();
        line.append(
                String.format(
                        Locale.ROOT,
                        "%-22s %-7s %7.1f CPU-us a request, %,7d requests/s",
                        proxy.name(),
                        path,
                        count == 0 ? Double.NaN : cpuSeconds * 1e6 / count,
                        count / seconds));
        Matcher latency = LATENCY.matcher(said);
        while (latency.find()) {
            line.append(", p").append(latency.group(1)).append(' ').append(latency.group(2));
        }
        Matcher failed = FAILED.matcher(said);
        while (failed.find()) {
            line.append("; ").append(failed.group().strip());
        }
        System.out.println(line);
    }
}

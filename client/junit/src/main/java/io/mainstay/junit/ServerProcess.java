package io.mainstay.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// The JVM of a test node, which runs until its standard input is closed.
record ServerProcess(Process process, Path log, SortedMap<String, Integer> ports) {

    private static final long TIMEOUT_SECONDS = 180;
    private static final int MAX_LOG_CHARS = 4_000;
    private static final String CONFIG = "mainstay-test.yaml";

    /// A listener and its port in the ready file.

    private static final List<String> FLAGS =
            List.of(
                    "-Xmx512m",
                    "-Xmn128m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:MetaspaceSize=128m",
                    "-XX:+ExitOnOutOfMemoryError",
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED");

    /// Those that open without a certificate, except for the gateway.
    private static final List<String> LISTENERS =
            List.of(
                    "amqp",
                    "apollo",
                    "consul",
                    "dns",
                    "dtm",
                    "dtm-grpc",
                    "etcd",
                    "eureka",
                    "grpc",
                    "http",
                    "kafka",
                    "mqtt",
                    "mqtt-ws",
                    "nacos",
                    "openwire",
                    "rabbitmq",
                    "rabbitmq-metrics",
                    "redis",
                    "redis-sentinel",
                    "rocketmq",
                    "rocketmq-broker",
                    "rocketmq-grpc",
                    "seata",
                    "spring-config",
                    "stomp",
                    "stomp-ws",
                    "zookeeper");

    static ServerProcess start(List<String> settings) throws IOException, InterruptedException {
        Path javaHome = JavaLocator.find();
        Path jar = ServerBundle.extract();
        Path home = Files.createTempDirectory("mainstay-test");
        Path readyFile = home.resolve("ready.json");
        Path log = home.resolve("node.log");
        // The gateway opens its port only with the first route, so the ready file cannot report it.
        int gatewayPort = freePort();

        List<String> command = new ArrayList<>(List.of(javaHome.resolve("bin/java").toString()));
        command.addAll(FLAGS);
        command.addAll(classArchiveFlags(javaHome, jar));
        command.addAll(
                List.of(
                        "-cp",
                        jar.toString(),
                        "io.mainstay.server.TestNodeMain",
                        home.toString(),
                        "--ready-file",
                        readyFile.toString()));
        command.addAll(configOption(home));
        settings.forEach(setting -> command.addAll(List.of("-X", setting)));
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
        configure(builder.environment(), gatewayPort);

        ServerProcess server =
                new ServerProcess(
                        builder.start(), log, new TreeMap<>(Map.of("gateway", gatewayPort)));
        try {
            server.awaitPorts(readyFile);
            return server;
        } catch (IOException | InterruptedException | RuntimeException e) {
            server.process.destroyForcibly();
            throw e;
        }
    }

    /// Replaces the variables that are meant for another node or for the test's JVM.
    private static void configure(Map<String, String> environment, int gatewayPort) {
        environment
                .keySet()
                .removeIf(
                        name ->
                                name.startsWith("MAINSTAY_")
                                        || name.matches(".*JAVA_(TOOL_)?OPTIONS"));
        for (String listener : LISTENERS) {
            environment.put(
                    "MAINSTAY_" + listener.toUpperCase(Locale.ROOT).replace('-', '_') + "_PORT",
                    "0");
        }
        environment.put("MAINSTAY_GATEWAY_PORT", Integer.toString(gatewayPort));
        environment.put("MAINSTAY_SPRING_CONFIG_ENABLED", "true");
        environment.put("MAINSTAY_APOLLO_ENABLED", "true");
        environment.put("MAINSTAY_CONSUL_ENABLED", "true");
        environment.put("MAINSTAY_ETCD_ENABLED", "true");
        environment.put("MAINSTAY_ROCKETMQ_GRPC_ENABLED", "true");
        environment.put("MAINSTAY_JOURNAL_SEGMENT_BYTES", "16MiB");
    }

    private static List<String> configOption(Path home) throws IOException {
        try (InputStream config =
                Thread.currentThread().getContextClassLoader().getResourceAsStream(CONFIG)) {
            if (config == null) {
                return List.of();
            }
            Files.copy(config, home.resolve(CONFIG));
            return List.of("--config", home.resolve(CONFIG).toString());
        }
    }

    /// Uses the class data sharing archive of an earlier node, or asks this one to write it at its exit.
    private static List<String> classArchiveFlags(Path javaHome, Path jar) throws IOException {
        Path base = javaHome.resolve("lib/server/classes.jsa");
        if (!Files.exists(base)) {
            return List.of();
        }
        Path archive =
                jar.resolveSibling(
                        "classes-%x.jsa"
                                .formatted(
                                        Objects.hash(
                                                base.toString(),
                                                Files.getLastModifiedTime(base).toMillis())));
        return Files.exists(archive)
                ? List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off", "-Xlog:aot*=off")
                : List.of("-XX:+RecordDynamicDumpInfo", "-Dmainstay.class-archive=" + archive);
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private void awaitPorts(Path readyFile) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!Files.exists(readyFile)) {
            requireAlive();
            if (System.nanoTime() - start > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
                throw failure("is not ready after " + TIMEOUT_SECONDS + " s");
            }
            process.waitFor(10, TimeUnit.MILLISECONDS);
        }
        try (JsonParser json = new JsonFactory().createParser(readyFile.toFile())) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                String address = json.getText();
                if (token == JsonToken.VALUE_STRING && address.matches(".*:\\d+")) {
                    ports.put(
                            json.currentName(),
                            Integer.valueOf(address.substring(address.lastIndexOf(':') + 1)));
                }
            }
        }
    }

    void requireAlive() {
        if (!process.isAlive()) {
            throw failure("has exited with status " + process.exitValue());
        }
    }

    private IllegalStateException failure(String state) {
        String message = "The Mainstay node " + state + " (log: " + log + ")";
        try {
            String output = new String(Files.readAllBytes(log), UTF_8);
            return new IllegalStateException(
                    message
                            + "\n"
                            + output.substring(Math.max(0, output.length() - MAX_LOG_CHARS)));
        } catch (IOException e) {
            return new IllegalStateException(message, e);
        }
    }

    void stop() {
        try {
            process.getOutputStream().close();
            process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }
}

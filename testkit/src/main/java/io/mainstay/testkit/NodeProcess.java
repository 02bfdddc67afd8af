package io.mainstay.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A real node in its own JVM, with a data directory that survives restarts.
///
/// Every start uses the same ports, as a production node does, so that clients can reconnect.
public final class NodeProcess implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(120);
    private static final Pattern UNKNOWN_SETTING =
            Pattern.compile("there is no setting ([\\w.-]+\\w)");
    static final String MAIN = "io.mainstay.server.Main";

    /// Halves the CPU time of a start, for short-lived nodes.
    public static final String C1_ONLY_FLAG = "-XX:TieredStopAtLevel=1";

    static final List<String> FLAGS =
            List.of(
                    "-Xmx256m",
                    "-XX:+UseSerialGC",
                    "-XX:MetaspaceSize=128m",
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED",
                    "-Djava.net.preferIPv4Stack=true");

    private final Path java;
    private final List<String> flags;
    private String classpath;
    private final Path home;
    private final List<String> settings;
    private final String scheme;
    private final String address;

    /// Settings that an earlier release rejects because it lacks their module.
    private final Set<String> unknownSettings = new HashSet<>();

    private int httpPort = ReservedPorts.reserve();
    private int eurekaPort = ReservedPorts.reserve();
    private int grpcPort = ReservedPorts.reserve();
    private int amqpPort = ReservedPorts.reserve();
    private int amqpsPort = ReservedPorts.reserve();
    private int managementPort = ReservedPorts.reserve();
    private int zooKeeperPort = ReservedPorts.reserve();
    private int dtmPort = ReservedPorts.reserve();
    private int dtmGrpcPort = ReservedPorts.reserve();
    private int kafkaPort = ReservedPorts.reserve();
    private int kafkaTlsPort = ReservedPorts.reserve();
    private int seataPort = ReservedPorts.reserve();
    private JavaProcess process;

    private NodeProcess(
            Path java,
            List<String> extraFlags,
            String classpath,
            Path home,
            List<String> settings) {
        this.java = java;
        List<String> all = new ArrayList<>(FLAGS);
        all.addAll(extraFlags);
        this.flags = List.copyOf(all);
        this.classpath = classpath;
        this.home = home;
        this.settings = List.copyOf(settings);
        this.scheme =
                settings.stream().anyMatch(s -> s.startsWith("tls.certificate="))
                        ? "https"
                        : "http";
        this.address =
                settings.stream()
                        .filter(s -> s.startsWith("bind="))
                        .map(s -> s.substring("bind=".length()))
                        .findFirst()
                        .orElse("127.0.0.1");
        this.process = launch();
    }

    /// Starts a node with the class path of this JVM and waits until it is ready.
    ///
    /// The node uses only the C1 compiler, because most test nodes are short-lived. That halves the
    /// CPU time of a start.
    ///
    /// @param home the directory for `data`, `ready.json` and `node.log`
    /// @param settings `key=value` pairs, and options of `start` that take no value
    public static NodeProcess start(Path home, String... settings) {
        return start(JavaProcess.sameJava(), List.of(), home, settings);
    }

    /// Like [#start(Path, String...)], but through a wrapper that launches the same Java.
    ///
    /// @param extraFlags additional JVM flags
    public static NodeProcess start(
            Path java, List<String> extraFlags, Path home, String... settings) {
        List<String> flags = new ArrayList<>(AotStartCache.flags());
        flags.add(C1_ONLY_FLAG);
        flags.addAll(extraFlags);
        return start(java, flags, JavaProcess.sameClasspath(), home, settings);
    }

    /// Starts a node with the given class path and waits until it is ready.
    ///
    /// @param extraFlags additional JVM flags
    public static NodeProcess start(
            Path java, List<String> extraFlags, String classpath, Path home, String... settings) {
        return new NodeProcess(java, extraFlags, classpath, home, List.of(settings));
    }

    /// Returns the value for `eureka.client.serviceUrl.defaultZone`, with a trailing slash.
    public String eurekaUrl() {
        return scheme + "://" + address + ":" + eurekaPort + "/eureka/";
    }

    /// Like [#eurekaUrl()], with credentials in the form that Eureka clients accept.
    public String eurekaUrl(String user, String password) {
        return "%s://%s:%s@%s:%d/eureka/".formatted(scheme, user, password, address, eurekaPort);
    }

    /// Returns the base URL of the admin API and the console, without a trailing slash.
    public String httpUrl() {
        return scheme + "://" + address + ":" + httpPort;
    }

    /// Returns the address for clients: `127.0.0.1` unless `bind` is set.
    public String address() {
        return address;
    }

    /// Port of the streaming protocol on loopback.
    public int grpcPort() {
        return grpcPort;
    }

    /// Port of AMQP on loopback; 0 if the node does not listen there.
    public int amqpPort() {
        return amqpPort;
    }

    /// Port of AMQP over TLS on loopback; 0 if the node does not listen there.
    public int amqpsPort() {
        return amqpsPort;
    }

    /// Port of RabbitMQ's management API on loopback; 0 if the node does not listen there.
    public int managementPort() {
        return managementPort;
    }

    /// Port of ZooKeeper's protocol on loopback; 0 if the node does not listen there.
    public int zooKeeperPort() {
        return zooKeeperPort;
    }

    /// Port of dtm's API on loopback; 0 if the node does not listen there.
    public int dtmPort() {
        return dtmPort;
    }

    /// Port of dtm's gRPC service on loopback; 0 if the node does not listen there.
    public int dtmGrpcPort() {
        return dtmGrpcPort;
    }

    /// Port of Kafka's protocol on loopback; 0 if the node does not listen there.
    public int kafkaPort() {
        return kafkaPort;
    }

    /// Port of Kafka's protocol over TLS on loopback; 0 if the node does not listen there.
    public int kafkaTlsPort() {
        return kafkaTlsPort;
    }

    /// Port of Seata's protocol on loopback; 0 if the node does not listen there.
    public int seataPort() {
        return seataPort;
    }

    public JavaProcess process() {
        return process;
    }

    /// Sends SIGKILL.
    public void kill() {
        process.kill();
    }

    /// Sends SIGTERM, and returns whether the node exited without SIGKILL.
    public boolean terminate() {
        return process.terminate();
    }

    /// Restarts the node after [#kill()] or [#terminate()], with the same data and ports. Returns
    /// when it is ready.
    public Duration restart() {
        long start = System.nanoTime();
        process = launch();
        return Duration.ofNanos(System.nanoTime() - start);
    }

    /// Like [#restart()], but runs another release.
    public Duration restart(String otherClasspath) {
        classpath = otherClasspath;
        unknownSettings.clear();
        return restart();
    }

    @Override
    public void close() {
        process.close();
    }

    private JavaProcess launch() {
        while (true) {
            try {
                return launchOnce();
            } catch (IllegalStateException failure) {
                Matcher setting = UNKNOWN_SETTING.matcher(String.valueOf(failure.getMessage()));
                if (classpath.equals(JavaProcess.sameClasspath())
                        || !setting.find()
                        || !unknownSettings.add(setting.group(1))) {
                    throw failure;
                }
            }
        }
    }

    private JavaProcess launchOnce() {
        Path ready = home.resolve("ready.json");
        Path output = home.resolve("node.log");
        int before;
        try {
            Files.createDirectories(home);
            Files.deleteIfExists(ready);
            before = Files.exists(output) ? Files.readString(output).length() : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<String> arguments = new ArrayList<>();
        arguments.addAll(List.of("start", "--data", home.resolve("data").toString()));
        arguments.addAll(List.of("-X", "http.port=" + httpPort));
        arguments.addAll(List.of("-X", "eureka.port=" + eurekaPort));
        arguments.addAll(List.of("-X", "grpc.port=" + grpcPort));
        arguments.addAll(List.of("-X", "amqp.port=" + amqpPort));
        arguments.addAll(List.of("-X", "amqps.port=" + amqpsPort));
        arguments.addAll(List.of("-X", "rabbitmq.port=" + managementPort));
        arguments.addAll(List.of("-X", "rabbitmq-metrics.port=0"));
        arguments.addAll(List.of("-X", "zookeeper.port=" + zooKeeperPort));
        arguments.addAll(List.of("-X", "zookeeper-tls.port=0"));
        arguments.addAll(List.of("-X", "dtm.port=" + dtmPort));
        arguments.addAll(List.of("-X", "dtm-grpc.port=" + dtmGrpcPort));
        arguments.addAll(List.of("-X", "kafka.port=" + kafkaPort));
        arguments.addAll(List.of("-X", "kafka-tls.port=" + kafkaTlsPort));
        arguments.addAll(List.of("-X", "seata.port=" + seataPort));
        for (String setting : settings) {
            arguments.addAll(setting.startsWith("--") ? List.of(setting) : List.of("-X", setting));
        }
        for (String key : unknownSettings) {
            int at = indexOf(arguments, key + "=");
            arguments.subList(at - 1, at + 1).clear();
        }
        arguments.addAll(List.of("--ready-file", ready.toString()));
        JavaProcess started =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "node", java, flags, classpath, MAIN, arguments, output));
        try {
            String json =
                    Conditions.awaitValue(
                            "the node's ready file",
                            START_TIMEOUT,
                            () -> readyFile(ready, started));
            httpPort = port(json, "http");
            eurekaPort = port(json, "eureka");
            grpcPort = port(json, "grpc");
            amqpPort = portOrNone(json, "amqp");
            amqpsPort = portOrNone(json, "amqps");
            managementPort = portOrNone(json, "rabbitmq");
            zooKeeperPort = portOrNone(json, "zookeeper");
            dtmPort = portOrNone(json, "dtm");
            dtmGrpcPort = portOrNone(json, "dtm-grpc");
            kafkaPort = portOrNone(json, "kafka");
            kafkaTlsPort = portOrNone(json, "kafka-tls");
            seataPort = portOrNone(json, "seata");
            return started;
        } catch (AssertionError | IllegalStateException e) {
            String log = started.logWithThreadDump().substring(before);
            started.kill();
            throw new IllegalStateException(
                    "The node did not start: %s%nIts output:%n%s".formatted(e.getMessage(), log),
                    e);
        }
    }

    private static int indexOf(List<String> arguments, String start) {
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).startsWith(start)) {
                return i;
            }
        }
        throw new IllegalStateException("no " + start + " in " + arguments);
    }

    private static @org.jspecify.annotations.Nullable String readyFile(
            Path ready, JavaProcess started) throws IOException {
        if (Files.exists(ready)) {
            String json = Files.readString(ready);
            return json.contains("}") ? json : null;
        }
        if (!started.isAlive()) {
            throw new EarlyExitError();
        }
        return null;
    }

    /// An `Error`, so that polling stops once the process has exited.
    private static final class EarlyExitError extends AssertionError {
        private static final long serialVersionUID = 1;

        EarlyExitError() {
            super("the process exited before it was ready");
        }
    }

    private static int port(String json, String head) {
        int port = portOrNone(json, head);
        if (port == 0) {
            throw new IllegalStateException("no address of '" + head + "' in " + json);
        }
        return port;
    }

    private static int portOrNone(String json, String head) {
        Matcher matcher = Pattern.compile("\"" + head + "\"\\s*:\\s*\"([^\"]+)\"").matcher(json);
        if (!matcher.find()) {
            return 0;
        }
        String address = matcher.group(1);
        return URI.create(address.contains("://") ? address : "http://" + address).getPort();
    }
}

package io.mainstay.demo.sale;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Runs the sale's services, each in its own JVM. A killed service restarts with the same port and
/// database.
final class SaleServices implements AutoCloseable {

    static final List<String> NAMES =
            List.of("stock", "order", "payment", "notification", "product");

    private static final List<String> FLAGS =
            List.of(
                    "-Xmx192m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Djava.net.preferIPv4Stack=true");

    /// Long enough for a busy machine with two cores.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private final Path java;
    private final Path target;
    private final Path directory;
    private final List<String> arguments;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, JavaProcess> running = new ConcurrentHashMap<>();

    /// @param target the build directory of `demo/sale`
    /// @param directory the directory for databases and logs
    /// @param extra additional settings for all services
    SaleServices(
            Path java, Path target, Path directory, NodeProcess node, Map<String, String> extra) {
        this.java = java;
        this.target = target;
        this.directory = directory;
        this.arguments = new ArrayList<>();
        arguments.add("--sale.folder=" + directory);
        arguments.add("--sale.node=" + node.httpUrl());
        arguments.add("--sale.transactions=http://127.0.0.1:" + node.dtmPort());
        arguments.add("--spring.rabbitmq.port=" + node.amqpPort());
        arguments.add("--eureka.client.service-url.defaultZone=" + node.eurekaUrl());
        arguments.add("--sale.name-server=" + node.rocketMqAddress());
        arguments.add("--sale.redis=redis://127.0.0.1:" + node.redisPort());
        extra.forEach((key, value) -> arguments.add("--" + key + "=" + value));
        NAMES.forEach(name -> ports.put(name, ReservedPorts.reserve()));
    }

    void launch(String name, String... extra) {
        List<String> all = new ArrayList<>(arguments);
        all.add("--spring.application.name=" + name);
        all.add("--server.port=" + ports.get(name));
        all.addAll(List.of(extra));
        List<String> flags = new ArrayList<>(FLAGS);
        flags.add("-Drocketmq.log.root=" + directory);
        running.put(
                name,
                JavaProcess.start(
                        new JavaProcess.Command(
                                name,
                                java,
                                flags,
                                JavaProcess.classpathOf(target),
                                "io.mainstay.sale.SaleService",
                                all,
                                directory.resolve(name + ".log"))));
    }

    String url(String name) {
        return "http://127.0.0.1:" + ports.get(name);
    }

    /// Waits until the service responds with any status.
    void awaitStarted(String name) {
        Conditions.await(
                name + " to respond",
                START_TIMEOUT,
                () -> {
                    JavaProcess process = running.get(name);
                    if (process == null || !process.isAlive()) {
                        throw new AssertionError(
                                name + " exited:\n" + (process == null ? "" : process.log()));
                    }
                    return TestHttp.get(url(name) + "/nothing").status() > 0;
                });
    }

    void kill(String name) {
        JavaProcess process = running.remove(name);
        if (process != null) {
            process.kill();
        }
    }

    /// Stops all services in parallel and gracefully, so that they close their databases.
    @Override
    public void close() {
        List<Thread> closing =
                running.values().stream()
                        .map(process -> Thread.ofVirtual().start(process::close))
                        .toList();
        for (Thread one : closing) {
            try {
                one.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        running.clear();
    }
}

package io.mainstay.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One instance of the demo shop in `demo/service`: an unmodified Spring Cloud application
/// in its own JVM.
public final class DemoServiceProcess implements AutoCloseable {
    /// Six instances that start together on a busy machine take minutes. An early exit is detected
    /// immediately.
    private static final Duration START_TIMEOUT = Duration.ofMinutes(15);

    private static final List<String> FLAGS = JavaProcess.quickStartFlags("96m");

    private static final Pattern EVENT_PATTERN =
            Pattern.compile(
                    "\\{\"atMs\":(\\d+),\"service\":\"([^\"]+)\",\"instance\":\"[^\"]+(:\\d+)\","
                            + "\"present\":(true|false)\\}");

    private final String name;
    private final int port;
    private final JavaProcess process;

    private DemoServiceProcess(String name, int port, JavaProcess process) {
        this.name = name;
        this.port = port;
        this.process = process;
    }

    /// This client saw an instance appear (`present`) or disappear.
    ///
    /// @param atMs the Unix time of the fetch
    /// @param id the registered instance id
    public record DiscoveryEvent(long atMs, String id, boolean present) {}

    /// Starts the service and returns immediately.
    ///
    /// @param target the build directory of the module `demo/service`
    /// @param name the service to run: order, inventory, payment or notification
    /// @param extraArguments additional application arguments
    public static DemoServiceProcess launch(
            Path java,
            Path target,
            Path logs,
            String name,
            String eurekaUrl,
            String... extraArguments) {
        return launch(
                java,
                target,
                logs,
                name,
                List.of("--eureka.client.service-url.defaultZone=" + eurekaUrl),
                List.of(extraArguments));
    }

    /// Like [#launch], but with Mainstay's starter instead of Eureka's.
    ///
    /// @param target the build directory of `demo/service-streaming`, or of its variant
    ///     for the older release line
    /// @param grpcPort the gRPC port of a node on loopback
    public static DemoServiceProcess launchStreaming(
            Path java,
            Path target,
            Path logs,
            String name,
            int grpcPort,
            String... extraArguments) {
        return launchStreaming(java, target, logs, name, "127.0.0.1:" + grpcPort, extraArguments);
    }

    /// Starts a streaming service that connects to a cluster.
    ///
    /// @param addresses the nodes as comma-separated `host:port`
    public static DemoServiceProcess launchStreaming(
            Path java,
            Path target,
            Path logs,
            String name,
            String addresses,
            String... extraArguments) {
        return launch(
                java,
                target,
                logs,
                name,
                List.of(
                        "--mainstay.client.addresses=" + addresses,
                        // The default is the host's own name and address, but the server listens on
                        // loopback only.
                        "--mainstay.discovery.hostname=127.0.0.1",
                        "--mainstay.discovery.instance-id=${spring.application.name}:${server.port}",
                        // Discover the instances of new services quickly.
                        "--mainstay.discovery.catalog-interval=500ms"),
                List.of(extraArguments));
    }

    private static DemoServiceProcess launch(
            Path java,
            Path target,
            Path logs,
            String name,
            List<String> registry,
            List<String> extraArguments) {
        int port = ReservedPorts.reserve();
        List<String> arguments = new ArrayList<>();
        arguments.add("--spring.application.name=" + name);
        arguments.add("--server.port=" + port);
        arguments.addAll(registry);
        arguments.addAll(extraArguments);
        return new DemoServiceProcess(
                name,
                port,
                JavaProcess.start(
                        new JavaProcess.Command(
                                name + ":" + port,
                                java,
                                FLAGS,
                                JavaProcess.classpathOf(target),
                                "io.mainstay.demo.service.DemoService",
                                arguments,
                                logs.resolve(name + "-" + port + ".log"))));
    }

    /// Returns the registered instance id, for example `notification:4711`.
    public String id() {
        return name + ":" + port;
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public JavaProcess process() {
        return process;
    }

    /// Waits until the service responds.
    public void awaitStarted() {
        Conditions.await(
                id() + " to respond",
                START_TIMEOUT,
                () -> {
                    if (!process.isAlive()) {
                        throw new AssertionError(id() + " exited:\n" + process.log());
                    }
                    return TestHttp.get(url() + "/sightings").status() == 200;
                });
    }

    /// Returns the instance changes that this service has discovered, oldest first.
    public List<DiscoveryEvent> discoveryEvents() throws IOException, InterruptedException {
        List<DiscoveryEvent> events = new ArrayList<>();
        Matcher matcher = EVENT_PATTERN.matcher(TestHttp.get(url() + "/sightings").body());
        while (matcher.find()) {
            events.add(
                    new DiscoveryEvent(
                            Long.parseLong(matcher.group(1)),
                            matcher.group(2) + matcher.group(3),
                            matcher.group(4).equals("true")));
        }
        return events;
    }

    /// Returns the ids of the instances that this service would call now.
    public Set<String> visibleInstances() throws IOException, InterruptedException {
        Set<String> visible = new TreeSet<>();
        for (DiscoveryEvent event : discoveryEvents()) {
            if (event.present()) {
                visible.add(event.id());
            } else {
                visible.remove(event.id());
            }
        }
        return visible;
    }

    @Override
    public void close() {
        process.close();
    }
}

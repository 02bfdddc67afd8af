package io.mainstay.demo;

import io.mainstay.testkit.EurekaServerProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The server that the story is told on, seen through Eureka's protocol.
interface RegistryUnderTest extends AutoCloseable {
    Pattern INSTANCE =
            Pattern.compile("\"instanceId\"\\s*:\\s*\"([^\"]+)\"|\"status\"\\s*:\\s*\"([A-Z_]+)\"");

    String name();

    String eurekaUrl();

    /// What clients of Eureka are told: one URL, or one for each node with commas.
    default String clientUrls() {
        return eurekaUrl();
    }

    /// Of the streaming protocol, `host:port`, with commas.
    default String streamingAddresses() {
        throw new IllegalStateException(name() + " does not support the streaming protocol");
    }

    /// For people: where to look at it.
    String consoleUrl();

    /// Of AMQP, `host:port`, with commas; empty if it has none: then orders go from service to service by calls.
    default String amqpAddresses() {
        return "";
    }

    /// Whether others answer while the one that was killed is away.
    default boolean survivesNodeLoss() {
        return false;
    }

    /// SIGKILL to the server, or to the node of several that the clients talk to.
    void kill();

    /// Starts what was killed, on the same ports; returns when it answers.
    void restart();

    /// Eureka's URL at what was killed and started again.
    default String restartedUrl() {
        return eurekaUrl();
    }

    /// How long a step may take before the demo gives up.
    Duration stepTimeout();

    @Override
    void close();

    /// Ids of the instances of `service` whose status is UP; empty if it has none.
    default Set<String> upInstances(String service) throws IOException, InterruptedException {
        return upInstances(eurekaUrl(), service);
    }

    /// As the other, from one server of several.
    default Set<String> upInstances(String url, String service) throws IOException, InterruptedException {
        TestHttp.Response response = TestHttp.get(url + "apps/" + service);
        Set<String> up = new TreeSet<>();
        if (response.status() == 404) {
            return up;
        }
        if (response.status() != 200) {
            throw new IOException("HTTP status " + response.status() + " from " + name());
        }
        // In the answer's fixed order of fields an instance's id comes before its status.
        String id = "";
        Matcher matcher = INSTANCE.matcher(response.body());
        while (matcher.find()) {
            if (matcher.group(1) != null) {
                id = matcher.group(1);
            } else if (matcher.group(2).equals("UP")) {
                up.add(id);
            }
        }
        return up;
    }

    /// Sets the status that clients see, whatever the instance says of itself.
    default void overrideStatus(String service, String instance, String status)
            throws IOException, InterruptedException {
        String url = eurekaUrl() + "apps/" + service + "/" + instance + "/status?value=" + status;
        TestHttp.Response response = TestHttp.call("PUT", url, "");
        if (response.status() != 200) {
            throw new IOException("HTTP status " + response.status() + " for a status change");
        }
    }

    /// A Mainstay node.
    record SingleNode(NodeProcess node) implements RegistryUnderTest {
        static SingleNode start(Path java, List<String> flags, String classpath, Path home) {
            return new SingleNode(NodeProcess.start(java, flags, classpath, home));
        }

        @Override
        public String name() {
            return "Mainstay";
        }

        @Override
        public String eurekaUrl() {
            return node.eurekaUrl();
        }

        @Override
        public String streamingAddresses() {
            return "127.0.0.1:" + node.grpcPort();
        }

        @Override
        public String consoleUrl() {
            return node.httpUrl() + "/";
        }

        @Override
        public String amqpAddresses() {
            return "127.0.0.1:" + node.amqpPort();
        }

        @Override
        public void kill() {
            node.kill();
        }

        @Override
        public void restart() {
            node.restart();
        }

        @Override
        public Duration stepTimeout() {
            return Duration.ofSeconds(30);
        }

        @Override
        public void close() {
            node.close();
        }
    }

    /// A Spring Eureka server, for comparison.
    final class SpringEureka implements RegistryUnderTest {
        private final Path java;
        private final Path target;
        private final Path log;
        private EurekaServerProcess server;

        SpringEureka(Path java, Path target, Path log) {
            this.java = java;
            this.target = target;
            this.log = log;
            this.server = EurekaServerProcess.start(java, target, log);
        }

        @Override
        public String name() {
            return "Spring Eureka server";
        }

        @Override
        public String eurekaUrl() {
            return server.eurekaUrl();
        }

        @Override
        public String consoleUrl() {
            return server.eurekaUrl().replace("/eureka/", "/");
        }

        @Override
        public void kill() {
            server.process().kill();
        }

        @Override
        public void restart() {
            server = EurekaServerProcess.startOn(server.port(), java, target, log);
        }

        @Override
        public Duration stepTimeout() {
            return Duration.ofSeconds(240);
        }

        @Override
        public void close() {
            server.close();
        }
    }
}

package io.mainstay.demo;

import io.mainstay.testkit.EurekaServerProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The server that the scenario runs against, observed through the Eureka protocol.
interface RegistryUnderTest extends AutoCloseable {
    Pattern INSTANCE =
            Pattern.compile("\"instanceId\"\\s*:\\s*\"([^\"]+)\"|\"status\"\\s*:\\s*\"([A-Z_]+)\"");

    String name();

    String eurekaUrl();

    /// Returns the service URLs for Eureka clients, one per node, comma-separated.
    default String clientUrls() {
        return eurekaUrl();
    }

    /// Returns the streaming protocol's addresses as comma-separated `host:port`.
    default String streamingAddresses() {
        throw new IllegalStateException(name() + " does not support the streaming protocol");
    }

    /// Returns the URL of the web console.
    String consoleUrl();

    /// Returns the AMQP addresses as comma-separated `host:port`. If empty, the services call each
    /// other directly.
    default String amqpAddresses() {
        return "";
    }

    /// Whether other nodes keep serving while the killed node is down.
    default boolean survivesNodeLoss() {
        return false;
    }

    /// Sends SIGKILL to the server or, in a cluster, to the node that the clients are connected to.
    void kill();

    /// Restarts the killed process on the same ports, and waits until it responds.
    void restart();

    /// Returns the Eureka URL of the restarted process.
    default String restartedUrl() {
        return eurekaUrl();
    }

    /// Returns the max time for one step before the demo fails.
    Duration stepTimeout();

    @Override
    void close();

    /// Returns the ids of the instances of `service` whose status is UP.
    default Set<String> upInstances(String service) throws IOException, InterruptedException {
        return upInstances(eurekaUrl(), service);
    }

    /// Returns the ids of the UP instances according to the server at `url`.
    default Set<String> upInstances(String url, String service)
            throws IOException, InterruptedException {
        TestHttp.Response response = TestHttp.get(url + "apps/" + service);
        Set<String> up = new TreeSet<>();
        if (response.status() == 404) {
            return up;
        }
        if (response.status() != 200) {
            throw new IOException("HTTP status " + response.status() + " from " + name());
        }
        // The response has a fixed field order, in which an instance's id precedes its status.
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

    /// Overrides the status that clients see, regardless of the instance's own status.
    default void overrideStatus(String service, String instance, String status)
            throws IOException, InterruptedException {
        String url = eurekaUrl() + "apps/" + service + "/" + instance + "/status?value=" + status;
        TestHttp.Response response = TestHttp.call("PUT", url, "");
        if (response.status() != 200) {
            throw new IOException("HTTP status " + response.status() + " for a status change");
        }
    }

    /// A single Mainstay node.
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

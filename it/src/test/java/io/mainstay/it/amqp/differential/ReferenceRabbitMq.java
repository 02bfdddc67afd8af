package io.mainstay.it.amqp.differential;

import com.rabbitmq.client.Connection;

import io.mainstay.it.ProgramOutput;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.tools.TestTools;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/// Runs a real RabbitMQ in its own process, or uses the running broker at [#ADDRESS]. The
/// environment variable `RABBITMQ_PROGRAM` selects another `rabbitmq-server`, whose Erlang must be
/// beside it or on the `PATH`.
public final class ReferenceRabbitMq implements AutoCloseable {

    /// The system property with the loopback AMQP port of a running RabbitMQ.
    private static final String ADDRESS = "mainstay.it.rabbitmq-port";

    /// The system property with the port of that broker's management API.
    private static final String API = "mainstay.it.rabbitmq-api-port";

    private static final Duration START_TIMEOUT = Duration.ofSeconds(120);

    /// A plugin that serves another protocol on a port of its own.
    public enum Plugin {
        STOMP("stomp.listeners.tcp.1 = 127.0.0.1:"),
        MQTT("mqtt.listeners.tcp.1 = 127.0.0.1:"),
        /// Needs [#STOMP], which would otherwise listen on its default port.
        WEB_STOMP("web_stomp.tcp.ip = 127.0.0.1\nweb_stomp.tcp.port = "),
        /// Needs [#MQTT], which would otherwise listen on its default port.
        WEB_MQTT("web_mqtt.tcp.ip = 127.0.0.1\nweb_mqtt.tcp.port = ");

        private final String portSetting;

        Plugin(String portSetting) {
            this.portSetting = portSetting;
        }
    }

    private final Map<Plugin, Integer> pluginPorts = new EnumMap<>(Plugin.class);
    private final BrokerEndpoint peer;
    private final @Nullable Process process;

    /// The environment of RabbitMQ's Erlang processes.
    private final Map<String, String> environment;

    private ReferenceRabbitMq(
            int port, int apiPort, @Nullable Process process, Map<String, String> environment) {
        this.peer = BrokerEndpoint.on(port, "http://127.0.0.1:" + apiPort + "/api/");
        this.process = process;
        this.environment = environment;
    }

    public static ReferenceRabbitMq start(Path home, Plugin... extraPlugins) throws IOException {
        return start(() -> TestTools.require("rabbitmq-server"), home, extraPlugins);
    }

    public static ReferenceRabbitMq startVersion4(Path home, Plugin... extraPlugins)
            throws IOException {
        return start(() -> TestTools.require("rabbitmq-server-4"), home, extraPlugins);
    }

    private static ReferenceRabbitMq start(
            Supplier<String> server, Path home, Plugin... extraPlugins) throws IOException {
        int running = Integer.getInteger(ADDRESS, 0);
        if (running != 0 && extraPlugins.length == 0) {
            return new ReferenceRabbitMq(running, Integer.getInteger(API, 0), null, Map.of());
        }
        Path program = Path.of(server.get());
        int port = ReservedPorts.reserve();
        int apiPort = ReservedPorts.reserve();
        Files.createDirectories(home);
        Path config = home.resolve("rabbitmq.conf");
        List<String> settings =
                new ArrayList<>(
                        List.of(
                                "listeners.tcp.1 = 127.0.0.1:" + port,
                                "management.tcp.ip = 127.0.0.1",
                                "management.tcp.port = " + apiPort,
                                "log.console = true"));
        Map<Plugin, Integer> pluginPorts = new EnumMap<>(Plugin.class);
        StringJoiner enabled =
                new StringJoiner(",", "[", "].")
                        .add("rabbitmq_consistent_hash_exchange")
                        .add("rabbitmq_management")
                        .add("rabbitmq_shovel");
        for (Plugin plugin : extraPlugins) {
            pluginPorts.put(plugin, ReservedPorts.reserve());
            settings.add(plugin.portSetting + pluginPorts.get(plugin));
            enabled.add("rabbitmq_" + plugin.name().toLowerCase(Locale.ROOT));
        }
        Files.write(config, settings);
        Path plugins = home.resolve("plugins");
        Files.writeString(plugins, enabled.toString());
        Map<String, String> environment = new HashMap<>();
        environment.put("PATH", program.getParent() + ":" + System.getenv("PATH"));
        environment.put("HOME", home.toString());
        environment.put("RABBITMQ_NODENAME", "differential-" + port + "@localhost");
        environment.put("RABBITMQ_NODE_PORT", Integer.toString(port));
        environment.put("RABBITMQ_DIST_PORT", Integer.toString(ReservedPorts.reserve()));
        environment.put("RABBITMQ_MNESIA_BASE", home.resolve("data").toString());
        environment.put("RABBITMQ_LOG_BASE", home.resolve("logs").toString());
        environment.put("RABBITMQ_CONFIG_FILE", config.toString());
        environment.put("RABBITMQ_ENABLED_PLUGINS_FILE", plugins.toString());
        // With one scheduler, Erlang messages are received in the order in which they were sent,
        // even across processes.
        environment.put(
                "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                "+S 1:1 -kernel inet_dist_use_interface {127,0,0,1}");
        // Use a private port mapper (epmd), which stops with the broker.
        environment.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        environment.put("ERL_EPMD_PORT", Integer.toString(ReservedPorts.reserve()));
        ProcessBuilder builder =
                new ProcessBuilder(program.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("log").toFile());
        builder.environment().putAll(environment);
        ReferenceRabbitMq started =
                new ReferenceRabbitMq(port, apiPort, builder.start(), environment);
        started.pluginPorts.putAll(pluginPorts);
        try {
            Conditions.await("RabbitMQ", START_TIMEOUT, started::isReady);
            return started;
        } catch (AssertionError late) {
            started.close();
            throw new IllegalStateException(Files.readString(home.resolve("log")), late);
        }
    }

    private boolean isReady() {
        try (Connection connection = peer.factory().newConnection()) {
            for (int port : pluginPorts.values()) {
                new Socket("127.0.0.1", port).close();
            }
            return connection.isOpen() && peer.call("GET", "overview", "") == 200;
        } catch (Exception notYet) {
            return false;
        }
    }

    public int amqpPort() {
        return peer.factory().getPort();
    }

    public int port(Plugin plugin) {
        return pluginPorts.get(plugin);
    }

    public int majorVersion() throws IOException, TimeoutException {
        try (Connection connection = peer.factory().newConnection()) {
            String version = connection.getServerProperties().get("version").toString();
            return Integer.parseInt(version.substring(0, version.indexOf('.')));
        }
    }

    /// Runs `rabbitmqctl`, and returns its output.
    String control(Path directory, String... arguments) throws Exception {
        Map<String, String> variables = new HashMap<>(environment);
        variables.put("RABBITMQ_CTL_ERL_ARGS", "-kernel inet_dist_use_interface {127,0,0,1}");
        // The shell finds the program beside the server, on the server's PATH.
        List<String> command =
                new ArrayList<>(List.of("/bin/sh", "-c", "rabbitmqctl \"$@\"", "sh"));
        command.addAll(List.of(arguments));
        return ProgramOutput.of(directory, variables, command.toArray(String[]::new));
    }

    BrokerEndpoint peer() {
        return peer;
    }

    @Override
    public void close() throws IOException {
        if (process != null) {
            List<ProcessHandle> below = process.descendants().toList();
            below.forEach(ProcessHandle::destroy);
            process.destroy();
            below.forEach(handle -> handle.onExit().join());
            ProcessBuilder end =
                    new ProcessBuilder("/bin/sh", "-c", "epmd -kill")
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            end.environment().putAll(environment);
            end.start().onExit().join();
        }
    }
}

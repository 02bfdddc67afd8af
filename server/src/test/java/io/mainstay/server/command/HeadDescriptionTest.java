package io.mainstay.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.AuthPort;
import io.mainstay.cli.main.AdminCliMain;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.server.PortListings;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.modules.ExampleDomain;
import io.mainstay.server.modules.ExampleHead;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Everything that lists protocols or ports follows the heads' descriptions, also for [ExampleHead],
/// which only this test adds to the server.
@Timeout(600)
class HeadDescriptionTest {

    private static final ServerModules MODULES =
            ServerModules.MAINSTAY.with(ExampleDomain::new).with(new ExampleHead());

    private static final String HTTP_REQUEST =
            "GET / HTTP/1.1\r\nHost: localhost\r\nUser-Agent: shop\r\n\r\n";

    /// The preface and an empty SETTINGS frame.
    private static final String HTTP2_PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    private static final String AMQP10_SASL_HEADER = "AMQP\3\1\0\0";

    @TempDir Path directory;

    private final List<Socket> clients = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
    }

    /// Configures every head, on free loopback ports.
    private NodeConfig config(Map<String, String> more) throws ConfigException {
        Map<String, String> flags = flags(MODULES);
        flags.putAll(more);
        return ConfigLoader.load(SettingsCatalog.of(MODULES), null, flags, Map.of());
    }

    private Map<String, String> flags(ServerModules modules) {
        Map<String, String> flags = new HashMap<>();
        flags.put("data.dir", directory.toString());
        flags.put("journal.segment-bytes", "16MiB");
        flags.put("peer.port", "0");
        flags.put("dns.namespaces", "default");
        for (HeadFactory head : modules.heads()) {
            flags.put(head.name() + ".enabled", "true");
            for (HeadPort port : head.ports()) {
                flags.put(port.portKey(), "0");
            }
        }
        return flags;
    }

    private Socket connect(String url, String firstBytes) throws IOException {
        Socket client = new Socket("127.0.0.1", URI.create(url).getPort());
        clients.add(client);
        client.getOutputStream().write(firstBytes.getBytes(StandardCharsets.ISO_8859_1));
        return client;
    }

    /// The servers for HTTP and gRPC count a connection once it has sent something.
    private static String firstBytes(String listener, String url) {
        if (listener.endsWith("grpc")) {
            return HTTP2_PREFACE;
        }
        return url.startsWith("http") ? HTTP_REQUEST : "";
    }

    private static String cli(ServerNode node, String command) {
        String[] arguments =
                (command + " --timeout=60 --server=" + node.addresses().get("http")).split(" ");
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode =
                AdminCliMain.commandLine(arguments)
                        .setOut(writer)
                        .setErr(writer)
                        .execute(arguments);
        assertThat(exitCode).as("%s: %s", command, output).isZero();
        return output.toString();
    }

    private static void awaitOutput(ServerNode node, String command, List<String> expected)
            throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        String shown = cli(node, command);
        while (!expected.stream().allMatch(shown::contains) && deadline - System.nanoTime() > 0) {
            Thread.sleep(50);
            shown = cli(node, command);
        }
        assertThat(shown).contains(expected);
    }

    @Test
    void firstUserWarnsAboutEveryProtocolWithAnOpenConnection() throws Exception {
        try (ServerNode node = ServerNode.start(config(Map.of()))) {
            List<String> expected = new ArrayList<>(List.of(" amqp10: ", " nacos-grpc: "));
            MODULES.heads().stream()
                    .filter(head -> head.login() != HeadLogin.NONE)
                    .forEach(head -> expected.add(" " + head.name() + ": "));
            assertThat(expected).contains(" redis: ", " rocketmq: ", " probe: ");
            // This also warms up the CLI: some servers close a silent socket after ten seconds.
            assertThat(cli(node, "access show")).doesNotContain("127.0.0.1");
            for (Map.Entry<String, String> listener : node.addresses().entrySet()) {
                connect(listener.getValue(), firstBytes(listener.getKey(), listener.getValue()));
            }
            connect(node.addresses().get("amqp"), AMQP10_SASL_HEADER);
            Socket redis = connect(node.addresses().get("redis"), "CLIENT SETNAME cart\r\n");
            assertThat(redis.getInputStream().readNBytes(5)).asString().isEqualTo("+OK\r\n");
            awaitOutput(node, "access show", expected);

            String output = cli(node, "user create root");

            assertThat(output.lines().filter(line -> line.contains("will be rejected")))
                    .singleElement()
                    .asString()
                    .contains(expected)
                    .contains("cart (1)", " eureka: shop (1);");
            assertThat(output).containsPattern("now required on .*rocketmq, .*redis, .*probe\\.");
            Socket rejected = connect(node.addresses().get("redis"), "GET a\r\n");
            assertThat(rejected.getInputStream().readNBytes(7)).asString().isEqualTo("-NOAUTH");
        }
    }

    @Test
    void firstUserGivesNoWarningWithoutClients() throws Exception {
        try (ServerNode node = ServerNode.start(config(Map.of()))) {
            assertThat(cli(node, "user create root")).doesNotContain("will be rejected");
        }
    }

    @Test
    void addedHeadAppearsInTheBannerTheStatusAndDoctor() throws Exception {
        NodeConfig config = config(Map.of());
        try (ServerNode node = ServerNode.start(config)) {
            StringWriter banner = new StringWriter();
            StartCommand.printBanner(new PrintWriter(banner), node, config);

            assertThat(banner.toString())
                    .containsPattern("probe +" + node.addresses().get("probe"));
            assertThat(cli(node, "status")).containsPattern("access.probe +everybody");
            assertThat(node.addresses().keySet())
                    .as("every listener is described")
                    .isSubsetOf(
                            MODULES.heads().stream()
                                    .flatMap(head -> head.enabledPorts(config.values()).stream())
                                    .map(port -> port.id())
                                    .toList());
        }
        assertThat(ConfigChecks.checkAll(config, Instant.now()))
                .contains(DoctorFinding.ok("port-probe", "any free port"));
    }

    @Test
    void addedHeadAppearsInThePortsPageTheImageAndTheChart() throws Exception {
        PortListings ports = new PortListings(MODULES);

        assertThat(ports.portsPage(Files.readString(Path.of("../docs/operations/ports.md"))))
                .contains("| 4711 | `probe` | Greetings | plaintext | once a user exists |");
        assertThat(ports.dockerfile(Files.readString(Path.of("../packaging/Dockerfile"))))
                .containsPattern("EXPOSE .* 4711\n");
        assertThat(ports.chartTemplate()).contains("\nprobe: 4711\n");
    }

    @Test
    void doctorFindsADerivedPortInUse() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            NodeConfig config = config(Map.of("nacos.port", "" + (other.getLocalPort() - 1_000)));

            assertThat(ConfigChecks.checkAll(config, Instant.now()))
                    .filteredOn(finding -> finding.toString().contains("port-nacos-grpc"))
                    .singleElement()
                    .asString()
                    .contains("cannot be bound", "set nacos.port.");
        }
    }

    @Test
    void headsThatCanBeClosedAreThoseThatTheAccessDomainStores() {
        assertThat(MODULES.heads())
                .filteredOn(head -> head.login() == HeadLogin.WHILE_CLOSED)
                .extracting(HeadFactory::name)
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(AuthPort.values()).map(AuthPort::externalName).toList());
    }

    @Test
    void doctorWithoutADataDirectoryRecognizesThePortsOfTheRunningNode() throws Exception {
        try (ServerNode node = ServerNode.start(config(Map.of()))) {
            Map<String, String> ports = new HashMap<>();
            for (String id : List.of("http", "redis")) {
                ports.put(id + ".port", "" + URI.create(node.addresses().get(id)).getPort());
            }
            assertThat(portFindings(ports)).containsExactly("port-http OK", "port-redis OK");

            cli(node, "user create root");
            assertThat(portFindings(ports)).containsExactly("ports WARN");

            ports.put("data.dir", directory.resolve("second").toString());
            assertThat(portFindings(ports)).containsExactly("port-http WARN", "port-redis WARN");
        }
    }

    private static List<String> portFindings(Map<String, String> flags) throws ConfigException {
        return ConfigChecks.checkAll(ConfigLoader.load(null, flags, Map.of()), Instant.now())
                .stream()
                .filter(finding -> finding.id().matches("ports|port-http|port-redis"))
                .map(finding -> finding.id() + " " + finding.level())
                .sorted()
                .toList();
    }

    @Test
    void listenerThatCannotOpenIsNamedInTheBannerAndTheStatus() throws Exception {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int taken = other.getLocalPort();
            Map<String, String> flags = flags(ServerModules.MAINSTAY);
            NodeConfig config =
                    ConfigLoader.load(
                            SettingsCatalog.of(
                                    ServerModules.MAINSTAY
                                            .with(ExampleDomain::new)
                                            .with(new ExampleHead(taken))),
                            null,
                            flags,
                            Map.of());
            try (ServerNode node = ServerNode.start(config)) {
                StringWriter banner = new StringWriter();
                StartCommand.printBanner(new PrintWriter(banner), node, config);

                assertThat(banner.toString()).containsPattern("WARNING: .*probe.*:" + taken);
                awaitOutput(
                        node,
                        "status",
                        List.of("listener-unavailable", "probe (port " + taken + ")"));
            }
        }
    }
}

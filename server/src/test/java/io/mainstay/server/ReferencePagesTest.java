package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.server.MetricsReferencePage.Family;
import io.mainstay.server.command.CommandReferencePage;
import io.mainstay.server.config.ConfigReferencePage;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.ServerNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Checks the generated pages under `docs`, and the ports in `packaging`.
/// `-Dmainstay.write-docs=true` rewrites them.
class ReferencePagesTest {

    private static final Path DOCS = Path.of("..", "docs");
    private static final Path PACKAGING = Path.of("..", "packaging");
    private static final PortListings PORTS = new PortListings(ServerModules.MAINSTAY);

    private static void isUpToDate(String name, String page) throws IOException {
        assertThat(page).as("Markdown shows an indented page as code").doesNotStartWith(" ");
        isUpToDate(DOCS.resolve(name), page);
    }

    private static void isUpToDate(Path file, String page) throws IOException {
        if (Boolean.getBoolean("mainstay.write-docs")) {
            Files.createDirectories(file.getParent());
            Files.writeString(file, page);
        }
        assertThat(file)
                .as(
                        "write it again: mvn -pl server -am test -Dtest=ReferencePagesTest -Dmainstay.write-docs=true")
                .hasContent(page);
    }

    private static CommandLine program() {
        return Main.commandLine(
                config -> {
                    throw new IOException("not started here");
                });
    }

    @Test
    void theConfigurationPageIsUpToDate() throws IOException {
        isUpToDate("reference/configuration.md", ConfigReferencePage.render());
    }

    @Test
    void thePortsPageIsUpToDate() throws Exception {
        Path page = DOCS.resolve("operations/ports.md");
        isUpToDate(page, PORTS.portsPage(Files.readString(page)));
    }

    @Test
    void thePortsOfTheImageAndTheChartAreUpToDate() throws IOException {
        Path dockerfile = PACKAGING.resolve("Dockerfile");
        isUpToDate(dockerfile, PORTS.dockerfile(Files.readString(dockerfile)));
        isUpToDate(PACKAGING.resolve("helm/mainstay/templates/_ports.tpl"), PORTS.chartTemplate());
    }

    @Test
    void protocolsOfTheAdminApiAreUpToDate() throws IOException {
        Path file = Path.of("../head/http/src/main/resources/io/mainstay/head/http/openapi.yaml");
        Matcher values =
                Pattern.compile("(?s)(\n    Protocol:\n.*?enum: )\\[.*?]")
                        .matcher(Files.readString(file));
        assertThat(values.find()).isTrue();
        List<String> names =
                Stream.of(ClientProtocol.values()).map(ClientProtocol::externalName).toList();
        isUpToDate(file, values.replaceFirst("$1" + names));
    }

    @Test
    void composeFilePublishesTheDefaultPorts() throws IOException {
        Map<String, Integer> ports = new HashMap<>(PORTS.defaultPorts());
        // Kafka has a named listener for the host. The others are for use within the network.
        ports.keySet().removeAll(List.of("kafka", "redis-sentinel", "rabbitmq-metrics"));

        assertThat(Files.readString(PACKAGING.resolve("compose.yaml")))
                .contains(
                        ports.values().stream()
                                .map(port -> "127.0.0.1:" + port + ":" + port)
                                .toList());
    }

    @Test
    void helpOfAccessNamesEveryProtocol() {
        Map<String, CommandLine> access = program().getSubcommands().get("access").getSubcommands();
        for (String command : List.of("open", "close")) {
            String help =
                    access.get(command)
                            .getCommandSpec()
                            .positionalParameters()
                            .getFirst()
                            .description()[0];
            assertThat(help.substring("Listener: ".length(), help.indexOf('.')).split(", | or "))
                    .containsExactlyInAnyOrderElementsOf(
                            Stream.of(ClientProtocol.values())
                                    .map(ClientProtocol::externalName)
                                    .toList());
        }
    }

    @Test
    void theDiscardsPageIsUpToDate() throws IOException {
        isUpToDate("reference/discards.md", DiscardsReferencePage.render());
    }

    @Test
    void theMemoryPageIsUpToDate() throws IOException {
        isUpToDate("reference/memory.md", MemoryReferencePage.render());
    }

    @Test
    void theCommandPagesAreUpToDate() throws IOException {
        Map<String, String> pages = CommandReferencePage.render(program());
        for (Map.Entry<String, String> page : pages.entrySet()) {
            isUpToDate("reference/" + page.getKey(), page.getValue());
        }
        try (Stream<Path> files = Files.list(DOCS.resolve("reference/cli"))) {
            assertThat(files.map(file -> "cli/" + file.getFileName())).isSubsetOf(pages.keySet());
        }
    }

    @Test
    void everyMetricHasHelpAndTheMetricsPageIsUpToDate(@TempDir Path directory) throws Exception {
        // Tracing has metrics of its own, and needs a collector's address.
        HttpServer collector = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        collector.start();
        String endpoint = "http://127.0.0.1:" + collector.getAddress().getPort();
        try (ServerNode node =
                LoopbackNode.start(directory, Map.of("traces.otlp-endpoint", endpoint))) {
            writeRedisKey(node);
            Map<String, Family> own = scrapeWithATopicAGroupAndARoute(node, endpoint);
            Map<String, Family> rabbitMq = scrape(node, "rabbitmq-metrics");
            for (Map<String, Family> families : List.of(own, rabbitMq)) {
                assertThat(families.keySet())
                        .isNotEmpty()
                        .filteredOn(name -> families.get(name).help.isEmpty())
                        .as("metrics without a help text")
                        .isEmpty();
            }
            isUpToDate("reference/metrics.md", MetricsReferencePage.render(own, rabbitMq));
        } finally {
            collector.stop(0);
        }
    }

    private static void writeRedisKey(ServerNode node) throws IOException {
        try (Socket redis =
                new Socket("127.0.0.1", URI.create(node.addresses().get("redis")).getPort())) {
            redis.getOutputStream().write("SET a b\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(
                            new BufferedReader(
                                            new InputStreamReader(
                                                    redis.getInputStream(), StandardCharsets.UTF_8))
                                    .readLine())
                    .isEqualTo("+OK");
        }
    }

    /// Their metrics exist only while they do.
    private static Map<String, Family> scrapeWithATopicAGroupAndARoute(
            ServerNode node, String upstream) throws Exception {
        String api = node.addresses().get("http") + "/api/v1/";
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        try (HttpClient client = HttpClient.newHttpClient()) {
            put(client, api + "messaging/topics/t", "{}");
            put(
                    client,
                    api + "gateway/routes/r",
                    "{\"uri\": \"" + upstream + "\", \"predicates\": [\"Path=/**\"]}");
            while (true) {
                put(client, api + "messaging/groups/g/topics/t", "{\"to\": \"0\"}");
                if (node.addresses().get("gateway") instanceof String gateway) {
                    put(client, gateway, "");
                }
                Map<String, Family> found = scrape(node, "http");
                if (found.containsKey("kafka_consumergroup_lag")
                        && found.containsKey("mainstay_gateway_route_requests_total")) {
                    // The sample may have arrived in the middle of that scrape.
                    return scrape(node, "http");
                }
                assertThat(deadline - System.nanoTime())
                        .as("time left for %s", found.keySet())
                        .isPositive();
                Thread.sleep(200);
            }
        }
    }

    private static void put(HttpClient client, String url, String json) throws Exception {
        client.send(
                HttpRequest.newBuilder(URI.create(url))
                        .version(HttpClient.Version.HTTP_1_1)
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.discarding());
    }

    private static Map<String, Family> scrape(ServerNode node, String listener) throws IOException {
        int port = URI.create(node.addresses().get(listener)).getPort();
        try (InputStream body =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return MetricsReferencePage.parse(
                    new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void everyCommandHasHelpWithExamples() {
        List<String> without = new ArrayList<>();
        collect(program(), without);
        assertThat(without).isEmpty();
    }

    private static void collect(CommandLine command, List<String> without) {
        var spec = command.getCommandSpec();
        if (spec.usageMessage().footer().length == 0 || spec.findOption("--help") == null) {
            without.add(spec.qualifiedName());
        }
        new LinkedHashSet<>(command.getSubcommands().values())
                .forEach(child -> collect(child, without));
    }
}

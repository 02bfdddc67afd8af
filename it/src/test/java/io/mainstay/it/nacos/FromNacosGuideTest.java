package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// Runs the commands of `docs/guides/from-nacos.md`, restricted to a new namespace. The old server is the
/// Nacos 3 at `-Dmainstay.nacos-peer=HOST:PORT`, with its v1 API enabled, or else another node.
@LongTest
class FromNacosGuideTest {

    private static final String GROUP = "DEFAULT_GROUP";
    private static final String ORDERS = "\uFEFFtitle: 订单 + 100%\r\nlimit: 1\r\n";

    @TempDir Path directory;
    private final String namespace = UUID.randomUUID().toString();
    private final String in = " --namespace " + namespace;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private String old = System.getProperty("mainstay.nacos-peer", "");
    private EmbeddedNode standIn;

    @BeforeEach
    void fillOldServer() throws Exception {
        if (old.isEmpty()) {
            standIn = EmbeddedNode.start(directory.resolve("old"));
            old = standIn.nacosAddress();
        }
        send(
                request(
                                "v3/admin/core/namespace?namespaceDesc=d&namespaceName=shop-"
                                        + namespace
                                        + "&namespaceId="
                                        + namespace)
                        .POST(HttpRequest.BodyPublishers.noBody()));
        send(publish("orders.yaml&type=yaml&desc=Orders&appName=shop&config_tags=a,b", ORDERS));
    }

    @AfterEach
    void stop() {
        http.close();
        if (standIn != null) {
            standIn.close();
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://" + old + "/nacos/" + path + "&tenant=" + namespace))
                .timeout(Duration.ofMinutes(1));
    }

    private HttpRequest.Builder document(String nameAndQuery) {
        return request("v1/cs/configs?group=" + GROUP + "&dataId=" + nameAndQuery);
    }

    private HttpRequest.Builder publish(String nameAndQuery, String content) {
        return document(nameAndQuery + "&content=" + URLEncoder.encode(content, UTF_8))
                .POST(HttpRequest.BodyPublishers.noBody());
    }

    private HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
        HttpResponse<byte[]> response =
                http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        if (response.statusCode() != 200) {
            throw new IOException(response + " " + new String(response.body(), UTF_8));
        }
        return response;
    }

    private static void await(String subject, Callable<Boolean> condition) {
        Conditions.await(subject, Duration.ofMinutes(1), condition::call);
    }

    private StockNacosClient config(String server) {
        return StockNacosClient.config(NacosClientVersion.V2, server, "namespace=" + namespace);
    }

    private StockNacosClient naming(String server) {
        return StockNacosClient.naming(NacosClientVersion.V2, server, "namespace=" + namespace);
    }

    private Iterator<String> guideCommands() throws IOException {
        return Files.readAllLines(Path.of("../docs/guides/from-nacos.md")).stream()
                .filter(line -> line.matches(" +mainstay .*"))
                .map(
                        line ->
                                line.replaceFirst(" +mainstay (document )?", "")
                                        .replace(
                                                "import-nacos",
                                                "import-nacos --nacos-namespace " + namespace)
                                        .replace("nacos:8848", old)
                                        .replace("=public", "=" + namespace)
                                        .replace("documents.zip", directory + "/documents.zip"))
                .iterator();
    }

    @Test
    void applicationsOnBothServersShareDocumentsAndInstances() throws Exception {
        Iterator<String> guide = guideCommands();
        String[] bridge = Stream.of(guide.next().split(" -X ")).skip(1).toArray(String[]::new);
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("new"), bridge);
                StockNacosClient staying = config(old);
                StockNacosClient moved = config(node.nacosAddress())) {
            DocumentCliRunner cli = new DocumentCliRunner(node.httpUrl());
            cli.run(guide.next());
            assertThat(moved.get("orders.yaml", GROUP)).isEqualTo(ORDERS);
            assertThat(staying.publish("shop.Api", "mapping", "staying")).isTrue();
            assertThat(moved.publish("shop.Api", "mapping", "moved")).isTrue();

            var follower = cli.start(directory, Map.of(), guide.next() + " --every 1");
            try {
                List<String> received = moved.listen("orders.yaml", GROUP);
                await(
                        "the mapping on Nacos",
                        () -> "staying,moved".equals(staying.get("shop.Api", "mapping")));
                assertThat(moved.get("shop.Api", "mapping")).isEqualTo("moved,staying");
                send(publish("orders.yaml", "limit: 2"));
                await("the change", () -> received.contains("limit: 2"));
                String clients = guide.next() + in + " -o json";
                await("the client's revision", () -> cli.run(clients).contains("\"current\":true"));
                assertInstancesAreShared(node);
            } finally {
                follower.process().destroyForcibly().waitFor();
            }
            assertThat(follower.errFile()).isEmptyFile();
            send(publish("orders.yaml", "limit: 3"));
            cli.run(guide.next());
        }
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("new"));
                StockNacosClient moved = config(node.nacosAddress())) {
            assertThat(moved.get("orders.yaml", GROUP)).isEqualTo("limit: 3");
            assertThat(moved.publish("orders.yaml", GROUP, ORDERS + "#")).isTrue();
            new DocumentCliRunner(node.httpUrl()).run(guide.next() + in);
        }
        assertThat(guide).isExhausted();
        uploadToOldServer(directory.resolve("documents.zip"));
        await(
                "the rollback",
                () -> new String(send(document("orders.yaml")).body(), UTF_8).equals(ORDERS + "#"));
    }

    private void assertInstancesAreShared(EmbeddedNode node) {
        try (StockNacosClient staying = naming(old);
                StockNacosClient moved = naming(node.nacosAddress())) {
            staying.call("registerInstance", "orders", "127.0.0.1", 1);
            moved.call("registerInstance", "orders", "127.0.0.1", 2);
            for (StockNacosClient client : List.of(staying, moved)) {
                await(
                        "both instances",
                        () ->
                                StockNacosClient.toMaps(client.call("getAllInstances", "orders"))
                                        .stream()
                                        .map(each -> each.get("port"))
                                        .sorted()
                                        .toList()
                                        .equals(List.of(1, 2)));
            }
        }
    }

    private void uploadToOldServer(Path zip) throws Exception {
        send(
                request("v1/cs/configs?import=true&policy=OVERWRITE&namespace=" + namespace)
                        .header("Content-Type", "multipart/form-data; boundary=boundary")
                        .POST(
                                HttpRequest.BodyPublishers.concat(
                                        HttpRequest.BodyPublishers.ofString(
                                                "--boundary\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n"),
                                        HttpRequest.BodyPublishers.ofFile(zip),
                                        HttpRequest.BodyPublishers.ofString(
                                                "\r\n--boundary--\r\n"))));
    }

    @ParameterizedTest
    @CsvSource({"v1,export", "v3,exportV2"})
    void metadataGrayVersionsAndDeletionsAreCopied(String api, String export) throws Exception {
        for (int i = 0; i < 60; i++) {
            send(publish("filler-" + i, "x"));
        }
        send(publish("orders.yaml", "beta: 1").header("betaIps", "192.0.2.1,192.0.2.2"));
        send(publish("orders.yaml&tag=blue", "blue: 1"));
        // Nacos serves a version to clients only some time after it has acknowledged it.
        await("the tag", () -> send(document("orders.yaml&tag=blue")).body()[0] == 'b');
        try (EmbeddedNode node = EmbeddedNode.start(directory.resolve("new"))) {
            DocumentCliRunner cli = new DocumentCliRunner(node.httpUrl());
            String command =
                    "import-nacos "
                            + old
                            + " --nacos-namespace "
                            + namespace
                            + " --nacos-api "
                            + api;
            cli.run(command + " --tag blue");
            assertThat(cli.run("namespaces -o json"))
                    .contains("shop-" + namespace, "\"documents\":61");
            assertThat(List.of("md5", "description", "application", "tags"))
                    .map(field -> cli.show("orders.yaml" + in, field))
                    .containsExactly(
                            send(document("orders.yaml"))
                                    .headers()
                                    .firstValue("Content-MD5")
                                    .orElseThrow(),
                            "Orders",
                            "shop",
                            "a,b");
            assertThat(cli.show("orders.yaml --gray beta" + in, "gray/addresses/1"))
                    .isEqualTo("192.0.2.2");
            assertThat(cli.show("filler-1" + in, "grayVersions")).isEqualTo("0");
            assertThat(cli.run(command + " --tag blue")).hasLineCount(1);

            send(document("orders.yaml&beta=true").DELETE());
            send(document("filler-0").DELETE());
            cli.run(command);
            cli.run(5, "show orders.yaml --gray beta" + in);
            cli.run(5, "show filler-0" + in);
            assertThat(cli.content("orders.yaml --gray tag_blue" + in)).isEqualTo("blue: 1");

            cli.run(
                    "import "
                            + Files.write(
                                    directory.resolve("old.zip"),
                                    send(request("v1/cs/configs?ids=&" + export + "=true"))
                                            .body()));
            assertThat(List.of("content", "application"))
                    .map(field -> cli.show("orders.yaml", field))
                    .containsExactly(ORDERS, "shop");
        }
    }
}

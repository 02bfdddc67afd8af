package io.mainstay.it.configuration;

import static io.mainstay.it.configuration.DocumentPublisher.DEADLINE;
import static io.mainstay.it.configuration.DocumentPublisher.JSON;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.DocumentName;
import io.mainstay.client.DocumentWatcher;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Sends the requests of Spring Cloud Config's, Apollo's and Mainstay's clients to one node.
class ConfigProtocolsTest {
    @TempDir static Path directory;
    private static EmbeddedNode node;
    private static DocumentPublisher documents;

    @BeforeAll
    static void start() {
        node =
                EmbeddedNode.start(
                        directory,
                        "spring-config.enabled=true",
                        "spring-config.port=0",
                        "spring-config.advertised-host=localhost",
                        "apollo.enabled=true",
                        "apollo.port=0");
        documents = new DocumentPublisher(node);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String get(String listener, int status, String path, String... headers)
            throws Exception {
        TestHttp.Response response =
                TestHttp.call("GET", node.addresses().get(listener) + path, "", "*/*", headers);
        assertThat(response.status()).as(path + ": " + response.body()).isEqualTo(status);
        return response.body();
    }

    private static String spring(String path, String... headers) throws Exception {
        return get("spring-config", 200, path, headers);
    }

    private static JsonNode apollo(String path, String... headers) throws Exception {
        return JSON.readTree(get("apollo", 200, path, headers));
    }

    @Test
    void springSourcesAreOrderedAndTyped() throws Exception {
        documents.publish("ordered/application.properties", "\uFEFFname=订单\r\nlist[]=a,b");
        documents.publish("ordered/application-dev.yml", "mode: 010");
        documents.publish(
                "ordered/shop.yml",
                "list: [on]\ntext: '${name} ${PATH}'\n---\nspring.config.activate.on-profile: prod\nmode: 1");
        assertThat(
                        JSON.readTree(spring("/shop/dev/ordered"))
                                .get("propertySources")
                                .valueStream()
                                .map(source -> source.get("name").asString()))
                .containsExactly(
                        "application-dev.yml", "shop.yml (document #0)", "application.properties");
        assertThat(spring("/ordered/shop-dev.yml"))
                .isEqualTo("name: \"订单\"\ntext: \"订单 ${PATH}\"\nmode: 8\nlist:\n- true\n");
        get("spring-config", 404, "/ns/other/shop/dev/ordered");
    }

    @Test
    void springLabelsAndTagsSelectVersions() throws Exception {
        documents.publish("cart.yml", "a: plain");
        documents.publishGray("cart.yml", "a: gray", "canary");
        documents.publish("release:2/cart.yml", "a: release");
        assertThat(spring("/main/cart-dev.properties")).isEqualTo("a: plain");
        assertThat(spring("/cart-dev.properties", "X-Mainstay-Tag", "canary")).isEqualTo("a: gray");
        assertThat(spring("/main,release(_)2/cart-dev.properties")).isEqualTo("a: release");
        get("spring-config", 404, "/cart/dev/mistyped");
    }

    @Test
    void unusableSpringDocumentsFailTheRequest() throws Exception {
        for (String content :
                List.of(
                        "a: [",
                        "a: 1\na: 2",
                        "a: !secret",
                        "spring.config.import: 'file:other.yml'",
                        "spring.config.activate.on-cloud-platform: kubernetes")) {
            documents.publish("broken.yml", content);
            assertThat(get("spring-config", 500, "/broken/dev")).contains("broken.yml");
        }
        documents.publish("broken.yml", "a[999999999]: 1");
        get("spring-config", 500, "/broken-dev.json");
        assertThat(
                        TestHttp.call(
                                        "POST",
                                        node.addresses().get("spring-config") + "/encrypt",
                                        "")
                                .status())
                .isEqualTo(405);
    }

    @Test
    void springListenerIsRegisteredForDiscovery() {
        int port = URI.create(node.addresses().get("spring-config")).getPort();
        Conditions.await(
                "the registration",
                DEADLINE,
                () ->
                        TestHttp.get(node.eurekaUrl() + "vips/configserver")
                                .body()
                                .contains("localhost:configserver:" + port));
    }

    @Test
    void apolloFallsBackThroughClustersAndMergesPublicNamespaces() throws Exception {
        documents.publish("APOLLO_PUBLIC/FX.db.properties", "z=public\nb=public");
        documents.publish("pay/FX.db.properties", "\uFEFFb=默认\r\n");
        documents.publish("pay:east/FX.db.properties", "b=east");
        documents.publish("pay/rules.json", "[1]");
        assertThat(apollo("/configfiles/json/pay/west/FX.db"))
                .hasToString("{\"z\":\"public\",\"b\":\"默认\"}");
        assertThat(get("apollo", 200, "/configfiles/pay/east/FX.db.properties"))
                .isEqualTo("b=east\nz=public\n");
        JsonNode release = apollo("/configs/pay/west/FX.db?dataCenter=east");
        assertThat(release.get("cluster").asString()).isEqualTo("east");
        get(
                "apollo",
                304,
                "/configs/pay/east/FX.db?releaseKey=" + release.get("releaseKey").asString());
        assertThat(
                        apollo("/configs/pay/default/rules.json")
                                .at("/configurations/content")
                                .asString())
                .isEqualTo("[1]");
        assertThat(apollo("/configfiles/raw/pay/default/rules.json")).hasToString("[1]");
        assertThat(
                        TestHttp.get(
                                        node.addresses().get("apollo")
                                                + "/configfiles/raw/pay/default/rules.json")
                                .contentType())
                .startsWith("application/json");
        Conditions.await(
                "another letter case",
                DEADLINE,
                () ->
                        TestHttp.get(
                                        node.addresses().get("apollo")
                                                + "/configfiles/json/pay/east/fx.DB")
                                .body()
                                .contains("east"));
        documents.publish("loan/fx.db.properties", "b=own");
        Conditions.await(
                "an override in another letter case",
                DEADLINE,
                () -> apollo("/configfiles/json/loan/default/FX.db").toString().contains("own"));
        get("apollo", 404, "/configs/pay/default/application");
        get("apollo", 400, "/configs/pay:east/default/FX.db");
    }

    private static String pollPath(long id) {
        return "/notifications/v2?appId=stock&cluster=default&notifications="
                + URLEncoder.encode(
                        "[{\"namespaceName\":\"application\",\"notificationId\":" + id + "}]",
                        UTF_8);
    }

    private static long poll(long id) throws Exception {
        return apollo(pollPath(id)).at("/0/notificationId").asLong();
    }

    @Test
    void apolloPollWaitsForEachKindOfChange() throws Throwable {
        String path = "stock/application.properties";
        long id = -1;
        for (Executable change :
                List.<Executable>of(
                        () -> documents.publish(path, "a=1"),
                        () -> documents.publishGray(path, "a=2", "canary"),
                        () -> documents.remove(path))) {
            long known = id;
            FutureTask<Long> pending = new FutureTask<>(() -> poll(known));
            Thread.startVirtualThread(pending);
            documents.awaitListener(path, "stock", true);
            change.execute();
            id = pending.get();
            assertThat(id).isGreaterThan(known);
            documents.awaitListener(path, "stock", false);
        }
        assertThat(poll(Long.MAX_VALUE)).as("after an id of another server").isEqualTo(id);
        try (Socket socket =
                new Socket("127.0.0.1", URI.create(node.addresses().get("apollo")).getPort())) {
            socket.getOutputStream()
                    .write(
                            ("GET " + pollPath(id) + " HTTP/1.1\r\nHost: localhost\r\n\r\n")
                                    .getBytes(UTF_8));
            documents.awaitListener(path, "stock", true);
        }
        documents.awaitListener(path, "stock", false);
    }

    private static String[] signed(String path, String secret, long timeMs) throws Exception {
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(secret.getBytes(UTF_8), "HmacSHA1"));
        return new String[] {
            "Timestamp",
            "" + timeMs,
            "Authorization",
            "Apollo vault:"
                    + Base64.getEncoder()
                            .encodeToString(mac.doFinal((timeMs + "\n" + path).getBytes(UTF_8)))
        };
    }

    @Test
    void apolloAccessKeyOpensOnlyItsApplication() throws Exception {
        String secret = "the second secret key";
        documents.publish("vault/application.properties", "a=1");
        documents.publish("APOLLO_ACCESS_KEYS/vault", "the first secret key\r\n\r\n" + secret);
        String path = "/configs/vault/default/application?ip=127.0.0.1";
        long now = System.currentTimeMillis();
        apollo(path, signed(path, secret, now));
        get("apollo", 401, path);
        get("apollo", 401, path, signed(path, "another secret key", now));
        get("apollo", 401, path, signed(path, secret, now - 120_000));
        documents.publish("APOLLO_ACCESS_KEYS/safe", "the key of another application");
        String other = path.replace("vault", "safe");
        get("apollo", 401, other, signed(other, secret, now));
        // Without an access key, the signature is ignored.
        get("apollo", 404, "/ns/other" + path, signed("/ns/other" + path, secret, now));
        documents.publish("open/application.properties", "a=1");
        String open = path.replace("vault", "open");
        apollo(open, signed(open, secret, now));
    }

    @Test
    void watcherFollowsCreationGrayReleaseAndRemoval() throws Exception {
        List<DocumentName> names = List.of(new DocumentName("watched", "limits.txt"));
        Semaphore changes = new Semaphore(0);
        ClientOptions options =
                ClientOptions.builder()
                        .addresses(
                                "127.0.0.1:" + ReservedPorts.reserve(),
                                "127.0.0.1:" + node.grpcPort())
                        .description("watcher")
                        .build();
        try (DocumentWatcher watcher =
                DocumentWatcher.connect(options, Map.of("tag", "canary"), changes::release)) {
            Callable<Collection<String>> next =
                    () -> {
                        assertThat(changes.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
                        return watcher.read(names, Duration.ZERO).get().values();
                    };
            assertThat(watcher.read(names, DEADLINE).get()).isEmpty();
            documents.awaitListener("watched/limits.txt", "watcher", true);
            documents.publish("watched/limits.txt", "一");
            assertThat(next.call()).containsExactly("一");
            documents.publishGray("watched/limits.txt", "two", "canary");
            assertThat(next.call()).containsExactly("two");
            documents.remove("watched/limits.txt");
            assertThat(next.call()).isEmpty();
        }
    }
}

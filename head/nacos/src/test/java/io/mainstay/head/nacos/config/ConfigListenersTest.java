package io.mainstay.head.nacos.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.api.DocumentPermissions;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.Documents;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.transport.TestGrpcClient;
import io.mainstay.head.nacos.transport.TestNacosServer;
import io.mainstay.head.nacos.wire.NacosFields;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Checks gRPC subscriptions and long polls against a fake of the documents.
class ConfigListenersTest {
    private static final DocumentKey KEY = new DocumentKey("shop", "g", "app");

    private final FakeListener listener = new FakeListener();
    private volatile boolean hasQuorum = true;
    private TestNacosServer server;
    private TestGrpcClient client;

    /// Takes a client's checksum as the name of the status to return.
    private static final class FakeListener implements DocumentListener {
        final Set<DocumentKey> keys = ConcurrentHashMap.newKeySet();
        volatile Consumer<DocumentKey> onChange;

        @Override
        public Status listen(DocumentKey key, String md5) {
            Status status = Status.valueOf(md5);
            if (status != Status.LIMIT) {
                keys.add(key);
            }
            return status;
        }

        @Override
        public void unlisten(DocumentKey key) {
            keys.remove(key);
        }

        @Override
        public void close() {
            keys.clear();
        }
    }

    @BeforeEach
    void start() throws IOException {
        Vertx vertx = Vertx.vertx();
        var operations = new ConfigOperations(fake(Documents.class), vertx);
        NacosRoutes routes = new NacosRoutes();
        new ConfigGrpcHandler(operations, MemoryPool.withLimit(1 << 20)).addTo(routes);
        routes.http(
                HttpMethod.POST,
                "/v1/listener",
                call -> ConfigLongPoll.start(call, operations, vertx));
        server = new TestNacosServer(vertx, routes);
        client = server.connect();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private <T> T fake(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, args) -> onCall(method.getName(), args)));
    }

    @SuppressWarnings("unchecked")
    private Object onCall(String method, Object[] args) {
        return switch (method) {
            case "permissions" -> new DocumentPermissions(List.of());
            case "isCurrent" -> hasQuorum;
            case "openListener" -> {
                listener.onChange = (Consumer<DocumentKey>) args[1];
                yield listener;
            }
            case "read" -> {
                ((Consumer<DocumentReader>) args[1]).accept(fake(DocumentReader.class));
                yield null;
            }
            default -> throw new UnsupportedOperationException(method);
        };
    }

    private static String item(String tenant, String dataId, String md5) {
        return "{\"tenant\":\"%s\",\"group\":\"g\",\"dataId\":\"%s\",\"md5\":\"%s\"}"
                .formatted(tenant, dataId, md5);
    }

    private NacosFields listen(boolean isListening, String... items) throws InterruptedException {
        String json =
                "{\"listen\":%s,\"configListenContexts\":[%s]}"
                        .formatted(isListening, String.join(",", items));
        return client.request("ConfigBatchListenRequest", json).body();
    }

    private CompletableFuture<HttpResponse<String>> poll(String md5, int timeoutMs) {
        return server.send(
                "POST",
                "/v1/listener?accessToken=" + TestNacosServer.TOKEN,
                "Listening-Configs=app%02g%02" + md5 + "%01",
                "Long-Pulling-Timeout",
                Integer.toString(timeoutMs));
    }

    @Test
    void changeIsPushedInEachSpellingOfTheNamespace() throws Exception {
        listen(true, item("", "app", "UNCHANGED"), item("public", "app", "UNCHANGED"));

        listener.onChange.accept(KEY);

        assertThat(List.of(client.nextPush(), client.nextPush()))
                .allMatch(push -> push.type().equals("ConfigChangeNotifyRequest"))
                .extracting(push -> ConfigName.of(push.body()))
                .containsExactly(
                        new ConfigName("", "g", "app"), new ConfigName("public", "g", "app"));
    }

    @Test
    void subscriptionEndsWithItsLastSpelling() throws Exception {
        listen(true, item("", "app", "UNCHANGED"), item("public", "app", "UNCHANGED"));

        listen(false, item("", "app", ""));
        assertThat(listener.keys).containsExactly(KEY);

        listen(false, item("public", "app", ""));
        assertThat(listener.keys).isEmpty();
    }

    @Test
    void subscriptionEndsWithItsConnection() throws Exception {
        listen(true, item("", "app", "UNCHANGED"));
        assertThat(listener.keys).containsExactly(KEY);

        client.close();

        await().atMost(Duration.ofMinutes(1)).until(listener.keys::isEmpty);
    }

    @Test
    void limitIsAnErrorUnlessThatWouldHideAChange() throws Exception {
        assertThat(listen(true, item("", "c", "LIMIT")).integer("errorCode", 0)).isEqualTo(429);

        NacosFields response =
                listen(
                        true,
                        item("", "a", "UNCHANGED"),
                        item("", "b", "CHANGED"),
                        item("", "c", "LIMIT"));

        assertThat(response.objects("changedConfigs"))
                .extracting(changed -> changed.string("dataId"))
                .containsExactly("b", "c");
    }

    @Test
    void batchWithAForbiddenNamespaceSubscribesToNothing() throws Exception {
        NacosFields response =
                listen(true, item("", "app", "UNCHANGED"), item("other", "app", "UNCHANGED"));

        assertThat(response.integer("errorCode", 0)).isEqualTo(403);
        assertThat(listener.keys).isEmpty();
    }

    @Test
    void pollWaitsForAChange() {
        var response = poll("UNCHANGED", 100_000);
        await().atMost(Duration.ofMinutes(1)).until(() -> listener.keys.contains(KEY));
        assertThat(response).isNotDone();

        listener.onChange.accept(KEY);

        assertThat(response.join().body()).isEqualTo("app%02g%01\n");
        assertThat(listener.keys).isEmpty();
    }

    @Test
    void pollOfAStaleVersionDoesNotWait() {
        assertThat(poll("CHANGED", 100_000).join().body()).isEqualTo("app%02g%01\n");
    }

    @Test
    void pollTimesOutWithAnEmptyResponse() {
        var response = poll("UNCHANGED", 1).join();

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.body()).isEmpty();
        assertThat(listener.keys).isEmpty();
    }

    @Test
    void pollFailsOnAPartitionedNode() {
        hasQuorum = false;

        assertThat(poll("UNCHANGED", 100_000).join().statusCode()).isEqualTo(503);
    }
}

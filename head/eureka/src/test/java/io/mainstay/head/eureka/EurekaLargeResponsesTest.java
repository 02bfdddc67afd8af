package io.mainstay.head.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.common.memory.JvmMemory;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.head.base.Authenticator;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.registry.api.RegistryView;
import io.vertx.core.json.JsonObject;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;

/// Responses that do not fit the node's caches are sent in chunks.
class EurekaLargeResponsesTest {

    private static final int INSTANCES = 150;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir Path directory;

    /// Has 128 KiB for cached bodies, and room for one stream.
    private final MemoryTree small = new MemoryTree(JvmMemory.ofHeap(4 << 20), 0);

    private EurekaHeadFixture start(MemoryTree memory, int metadataBytes) throws Exception {
        var head = new EurekaHeadFixture(directory, Authenticator.allowAll(), memory);
        Random random = new Random(1);
        byte[] value = new byte[metadataBytes / 2];
        for (int i = 0; i < INSTANCES; i++) {
            random.nextBytes(value);
            String app = i % 10 == 0 ? "SMALL" + i : "SHOP";
            String body =
                    """
                    {"instance": {"instanceId": "i%d", "app": "%s", "hostName": "h", "ipAddr": "127.0.0.1",
                     "vipAddress": "all", "status": "UP", "dataCenterInfo": {"name": "MyOwn"},
                     "metadata": {"value": "%s"}}}"""
                            .formatted(i, app, HexFormat.of().formatHex(value));
            assertThat(head.register(app, body).statusCode()).isEqualTo(204);
        }
        return head;
    }

    private static String fetch(EurekaHeadFixture head, String path, String type, String encoding)
            throws Exception {
        HttpResponse<byte[]> response =
                head.bytes("/eureka/" + path, "Accept", type, "Accept-Encoding", encoding);
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Encoding").orElse("identity"))
                .isEqualTo(encoding);
        byte[] body =
                encoding.equals("gzip")
                        ? new GZIPInputStream(new ByteArrayInputStream(response.body()))
                                .readAllBytes()
                        : response.body();
        return new String(body, StandardCharsets.UTF_8);
    }

    @Test
    void chunkedResponsesEqualCachedOnes() throws Exception {
        MemoryTree large = new MemoryTree(JvmMemory.ofHeap(1 << 30), 0);
        try (EurekaHeadFixture cached = start(large, 4_000);
                EurekaHeadFixture chunked = start(small, 4_000)) {
            for (String path : List.of("apps", "apps/delta", "apps/SHOP", "vips/all")) {
                for (String type : List.of("application/json", "application/xml")) {
                    String expected = fetch(cached, path, type, "identity");
                    assertThat(expected).contains("i1", "i149");
                    assertThat(fetch(cached, path, type, "gzip")).isEqualTo(expected);
                    assertThat(fetch(chunked, path, type, "gzip")).isEqualTo(expected);
                    assertThat(fetch(chunked, path, type, "identity")).isEqualTo(expected);
                }
            }
            HttpResponse<String> all = chunked.json("/eureka/apps");
            assertThat(all.headers().firstValue("Transfer-Encoding")).contains("chunked");
            assertThat(
                            new JsonObject(all.body())
                                    .getJsonObject("applications")
                                    .getJsonArray("application"))
                    .hasSize(1 + INSTANCES / 10);
            assertThat(cached.json("/eureka/apps").headers().firstValue("Content-Length"))
                    .isPresent();
            assertThat(small.pools().heapUsedBytes()).isLessThan(1 << 20);
        }
    }

    private static Socket fetchWithoutReading(EurekaHeadFixture head) throws Exception {
        Socket stalled = new Socket();
        stalled.setReceiveBufferSize(4 << 10);
        stalled.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), head.port()));
        stalled.getOutputStream()
                .write(
                        "GET /eureka/apps HTTP/1.1\r\nHost: h\r\n\r\n"
                                .repeat(3)
                                .getBytes(StandardCharsets.US_ASCII));
        return stalled;
    }

    @Test
    @LongTest
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void aClientThatStopsReadingLosesItsStreamAlthoughNobodyWaits() throws Exception {
        MemoryPool streams = small.pool(PoolKind.EUREKA_STREAMS);
        try (EurekaHeadFixture head = start(small, 50_000);
                var _ = fetchWithoutReading(head)) {
            await().atMost(TIMEOUT).until(() -> streams.usedBytes() > 0);

            await().atMost(TIMEOUT.multipliedBy(3)).until(() -> streams.usedBytes() == 0);
        }
    }

    @Test
    void aCachedBodyRetainsNoOutdatedView() {
        var cache = new EurekaResponseCache(EurekaFormat.JSON, MemoryTree.ofJvm(0));
        WeakReference<RegistryView> outdated = cachedView(cache.body(false, true));

        await().atMost(TIMEOUT)
                .until(
                        () -> {
                            System.gc();
                            return outdated.refersTo(null);
                        });
        Reference.reachabilityFence(cache);
    }

    private static WeakReference<RegistryView> cachedView(EurekaBodyCache bodies) {
        var view = new RegistryView("default", 1, new TreeMap<>(), new TreeMap<>(), List.of());
        assertThat(bodies.build(view, 0)).isNotNull().isSameAs(bodies.fresh(view, 0));
        return new WeakReference<>(view);
    }

    @Test
    void aClientThatStopsReadingLosesItsStreamToOneThatWaits() throws Exception {
        MemoryPool streams = small.pool(PoolKind.EUREKA_STREAMS);
        try (EurekaHeadFixture head = start(small, 50_000)) {
            try (var _ = fetchWithoutReading(head)) {
                await().atMost(TIMEOUT).until(() -> streams.usedBytes() > 0);
                assertThat(head.json("/eureka/apps/SMALL0").statusCode()).isEqualTo(200);
                assertThat(fetch(head, "apps", "application/json", "gzip")).contains("i149");
            }

            await().atMost(TIMEOUT).until(() -> streams.usedBytes() == 0);
        }
    }

    @Test
    void theCachesShrinkWhenStoredStateNeedsTheHeap() throws Exception {
        MemoryTree memory = new MemoryTree(JvmMemory.ofHeap(108 << 20), 0);
        try (EurekaHeadFixture head = start(memory, 20_000)) {
            String before = fetch(head, "apps", "application/json", "identity");
            long cachedBytes = memory.pools().heapUsedBytes();
            assertThat(cachedBytes).isGreaterThan(2L * INSTANCES * 20_000);

            memory.store(StoreKind.KEYS).measureWith(() -> 108 << 20);
            memory.maintain();

            assertThat(memory.pools().heapUsedBytes()).isLessThan(cachedBytes / 2);
            assertThat(fetch(head, "apps", "application/json", "identity")).isEqualTo(before);
        }
    }
}

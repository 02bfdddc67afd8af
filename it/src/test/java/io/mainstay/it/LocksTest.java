package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.HeldLock;
import io.mainstay.client.lock.IdGenerator;
import io.mainstay.client.lock.LockClient;
import io.mainstay.client.lock.SharedCache;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Tests locks and znodes through the admin API and the CLI, against a real node.
@Tag("zookeeper")
class LocksTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir static Path directory;
    private static TestNode node;

    @BeforeAll
    static void setUp() {
        node = EmbeddedNode.start(directory.resolve("node"));
    }

    @AfterAll
    static void tearDown() {
        node.close();
    }

    private static TestHttp.Response call(String method, String path, String body)
            throws Exception {
        return TestHttp.call(method, node.httpUrl() + "/api/v1/coordination/" + path, body);
    }

    private static String field(String json, String name) {
        Matcher found = Pattern.compile("\"" + name + "\":\"?([^\",}]*)").matcher(json);
        assertThat(found.find()).as("%s in %s", name, json).isTrue();
        return found.group(1);
    }

    private static String session() throws Exception {
        return field(call("POST", "sessions", "{\"timeoutMs\":30000}").body(), "session");
    }

    @Test
    void generatorIdsAndNodeIdsNeverCollide() throws Exception {
        List<URI> nodes = List.of(URI.create(node.httpUrl()));
        IdGenerator one = IdGenerator.of(nodes, Credentials.NONE);
        IdGenerator other = IdGenerator.of(nodes, Credentials.NONE);
        Set<Long> all = new HashSet<>();
        long before = 0;
        for (int i = 0; i < 100_000; i++) {
            long id = one.next();
            assertThat(id).isGreaterThan(before);
            before = id;
            assertThat(all.add(id)).isTrue();
            assertThat(all.add(other.next())).isTrue();
        }
        Matcher made =
                Pattern.compile("\"(\\d+)\"")
                        .matcher(
                                TestHttp.call(
                                                "POST",
                                                node.httpUrl() + "/api/v1/coordination/ids",
                                                "{\"count\":1000}")
                                        .body());
        int count = 0;
        while (made.find()) {
            assertThat(all.add(Long.parseLong(made.group(1)))).isTrue();
            count++;
        }
        assertThat(count).isEqualTo(1_000);
    }

    @Test
    void waiterGetsTheLockWithAHigherFencingToken() throws Exception {
        String ann = session();
        String ben = session();
        long first =
                Long.parseLong(
                        field(
                                call("PUT", "locks/a", "{\"session\":\"" + ann + "\"}").body(),
                                "token"));
        assertThat(call("PUT", "locks/a", "{\"session\":\"" + ben + "\"}").status()).isEqualTo(409);
        CompletableFuture<String> waiting =
                CompletableFuture.supplyAsync(
                        () -> {
                            try {
                                return call(
                                                "PUT",
                                                "locks/a",
                                                "{\"session\":\"" + ben + "\",\"waitMs\":30000}")
                                        .body();
                            } catch (Exception e) {
                                throw new IllegalStateException(e);
                            }
                        });
        Conditions.await(
                "the second in line",
                TIMEOUT,
                () -> !call("GET", "locks", "").body().contains("\"waiting\":[]"));
        assertThat(call("DELETE", "sessions/" + ann, "").status()).isEqualTo(200);
        assertThat(Long.parseLong(field(waiting.get(), "token"))).isGreaterThan(first);
        assertThat(call("PUT", "sessions/" + ann, "").status()).isEqualTo(404);
        assertThat(call("DELETE", "locks/a?session=" + ben, "").body()).contains("true");
        assertThat(call("GET", "locks", "").body()).doesNotContain("\"name\":\"a\"");
    }

    @Test
    void aLatchOpensWhenAllHaveCountedDown() throws Exception {
        call("POST", "counters/latch", "{\"add\":2}");
        call("POST", "counters/latch", "{\"add\":-1}");
        assertThat(call("GET", "counters/latch?atMost=0&waitMs=1", "").body()).contains(":1}");
        call("POST", "counters/latch", "{\"add\":-1}");
        assertThat(call("GET", "counters/latch?atMost=0", "").body()).contains(":0}");
    }

    @Test
    @LongTest
    void aProgramRunsWhileItsLockIsHeld() throws Exception {
        Map<String, String> environment =
                Map.of("MAINSTAY_SERVER", node.httpUrl(), "XDG_CONFIG_HOME", directory.toString());
        CliRunner process = new CliRunner(directory);
        InProcessCli program = new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()));
        var ended =
                process.run(
                        environment,
                        "lock",
                        "report",
                        "--",
                        "sh",
                        "-c",
                        "echo token $MAINSTAY_TOKEN_OF_LOCK; exit 3");
        assertThat(ended.out()).matches("(?s)token [1-9][0-9]*\\s");
        assertThat(ended.exitCode()).isEqualTo(3);
        assertThat(call("GET", "locks", "").body()).doesNotContain("report");
        assertThat(program.run("znode", "set", "/x/y", "v", "--parents").exitCode()).isZero();
        assertThat(process.run(environment, "znode", "get", "/x/y").out()).isEqualTo("v\n");
        String zooKeeper = "127.0.0.1:" + node.zooKeeperPort();
        var imported = program.run("znode", "import", zooKeeper);
        assertThat(imported.out()).as(imported.err()).contains("copied and verified");
        assertThat(program.run("znode", "tree", "/x").out()).contains("  y  1 B");
        assertThat(program.run("znode", "delete", "/x", "--all", "--yes").exitCode()).isZero();
        assertThat(program.run("counter", "seats", "3").out()).isEqualTo("3\n");
        assertThat(program.run("counter", "seats", "-4", "--least", "0").exitCode()).isEqualTo(6);
        program.run("filter", "add", "ids", "4711", "4712");
        assertThat(program.run("filter", "has", "ids", "4711").exitCode()).isZero();
        assertThat(program.run("filter", "has", "ids", "1").exitCode()).isEqualTo(1);
        program.run("cache", "set", "pages", "a/b", "text");
        assertThat(process.run(environment, "cache", "get", "pages", "a/b").out())
                .isEqualTo("text\n");
        program.run("cache", "delete", "pages", "a/b");
        assertThat(program.run("cache", "get", "pages", "a/b").exitCode()).isEqualTo(5);
    }

    @Test
    void javaLibraryGivesMutualExclusionWithIncreasingTokens() throws Exception {
        int each = 25;
        List<Long> tokens = new ArrayList<>();
        URI admin = URI.create(node.httpUrl());
        try (LockClient one = LockClient.of(admin, Credentials.NONE);
                LockClient two = LockClient.of(admin, Credentials.NONE);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> workers = new ArrayList<>();
            for (LockClient client : List.of(one, one, two, two)) {
                workers.add(
                        threads.submit(
                                () -> {
                                    for (int i = 0; i < each; i++) {
                                        try (HeldLock lock = client.lock("book")) {
                                            // Only the distributed lock guards this list.
                                            tokens.add(lock.token());
                                        }
                                    }
                                    return null;
                                }));
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
            assertThat(tokens).hasSize(4 * each).isSorted().doesNotHaveDuplicates();
            try (HeldLock shared = one.tryShare("book", Duration.ZERO).orElseThrow()) {
                assertThat(shared.isHeld()).isTrue();
                assertThat(two.tryShare("book", Duration.ZERO)).isPresent();
                assertThat(two.tryLock("book", Duration.ofMillis(50))).isEmpty();
            }
            assertThat(one.count("orders", 5)).isEqualTo(5);
            assertThat(two.take("orders", -4, 0)).hasValue(1);
            assertThat(one.take("orders", -4, 0)).isEmpty();
            one.addToFilter("products", 1_000, List.of("47 11", "\u00e4"));
            assertThat(two.mightContain("products", "47 11")).isTrue();
            assertThat(two.mightContain("products", "\u00e4")).isTrue();
            assertThat(two.mightContain("products", "4712")).isFalse();
        }
    }

    /// Many clients request a key at once and one loads it. A value whose key was removed during
    /// the load is not cached.
    @Test
    void cacheEntryIsLoadedOnce() throws Exception {
        try (LockClient one = LockClient.of(URI.create(node.httpUrl()), Credentials.NONE);
                LockClient two = LockClient.of(URI.create(node.httpUrl()), Credentials.NONE)) {
            SharedCache here = one.cache("products", Duration.ofMinutes(10));
            SharedCache there = two.cache("products", Duration.ofMinutes(10));
            AtomicInteger made = new AtomicInteger();
            CountDownLatch asking = new CountDownLatch(20);
            SharedCache.Maker<InterruptedException> slow =
                    () -> {
                        assertThat(asking.await(60, TimeUnit.SECONDS)).isTrue();
                        return "a \"lamp\" for 49 \u20ac, #" + made.incrementAndGet();
                    };
            List<CompletableFuture<String>> responses = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                SharedCache cache = i % 2 == 0 ? here : there;
                responses.add(
                        CompletableFuture.supplyAsync(
                                () -> {
                                    asking.countDown();
                                    try {
                                        return String.valueOf(cache.get("a/47.11", slow));
                                    } catch (InterruptedException e) {
                                        throw new IllegalStateException(e);
                                    }
                                },
                                task -> Thread.ofVirtual().start(task)));
            }
            for (CompletableFuture<String> response : responses) {
                assertThat(response.get(60, TimeUnit.SECONDS))
                        .isEqualTo("a \"lamp\" for 49 \u20ac, #1");
            }
            there.remove("a/47.11");
            String old =
                    here.get(
                            "a/47.11",
                            () -> {
                                there.remove("a/47.11");
                                return "read before the change";
                            });
            assertThat(old).isEqualTo("read before the change");
            assertThat(there.get("a/47.11", () -> null)).isNull();
            assertThat(here.get("a/47.11", () -> "nobody asks for it")).isNull();
            assertThatThrownBy(
                            () ->
                                    here.get(
                                            "broken",
                                            () -> {
                                                throw new IOException("no database");
                                            }))
                    .hasMessage("no database");
            assertThat(there.get("broken", () -> "mended")).isEqualTo("mended");
        }
    }
}

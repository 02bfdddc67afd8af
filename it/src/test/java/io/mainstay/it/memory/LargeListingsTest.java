package io.mainstay.it.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Many clients list a whole store at once, on a heap of 256 MiB.
@LongTest
@Tag("memory-limits")
class LargeListingsTest {
    private static final int READERS = 8;

    @TempDir Path home;

    private NodeProcess start() {
        return NodeProcess.start(JavaProcess.sameJava(), FullStores.jvmFlags(256, "G1"), home);
    }

    private static <T> List<T> inParallel(int count, IntFunction<Callable<T>> task)
            throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(READERS)) {
            List<T> results = new ArrayList<>();
            for (Future<T> result :
                    threads.invokeAll(IntStream.range(0, count).mapToObj(task).toList())) {
                results.add(result.get());
            }
            return results;
        }
    }

    /// Asserts that each reader gets a whole response in which `marker` occurs `count` times.
    private static void assertListed(String url, String marker, int count) throws Exception {
        List<Long> found =
                inParallel(
                        READERS,
                        _ ->
                                () -> {
                                    URLConnection request =
                                            URI.create(url).toURL().openConnection();
                                    request.setReadTimeout(StoreClient.TIMEOUT_MS);
                                    request.setRequestProperty(
                                            "Authorization",
                                            "Basic "
                                                    + Base64.getEncoder()
                                                            .encodeToString(
                                                                    "guest:guest".getBytes(UTF_8)));
                                    try (Scanner text =
                                            new Scanner(request.getInputStream(), UTF_8)) {
                                        long matches = text.findAll(Pattern.quote(marker)).count();
                                        assertThat(text.ioException()).isNull();
                                        return matches;
                                    }
                                });
        assertThat(found).as(url).containsOnly((long) count);
    }

    private static void assertUnharmed(NodeProcess node) throws Exception {
        new FullStores().assertOthersWork(node);
        assertThat(node.process().log())
                .doesNotContain("OutOfMemory", "OutOfDirectMemory", "Memory is low");
    }

    @Test
    void aLargeServiceIsListedByTheAdminApiAndRejectedByNacos() throws Exception {
        try (NodeProcess node = start()) {
            String nacos = "http://" + node.nacosAddress() + "/nacos/v1/ns/instance";
            String metadata =
                    IntStream.range(0, 10)
                            .mapToObj(i -> "k" + i + "%3D" + i + "-N" + "x".repeat(6_000))
                            .collect(Collectors.joining(","));
            int count = 700;
            assertThat(
                            inParallel(
                                    count,
                                    i -> () -> register(nacos, i, metadata.replace("N", "" + i))))
                    .containsOnly(200);

            assertListed(node.httpUrl() + "/api/v1/registry/services/big", "\"k9\":", count);
            TestHttp.Response list = TestHttp.get(nacos + "/list?serviceName=big");
            assertThat(list.status()).isEqualTo(429);
            assertThat(list.body()).contains("shorten their metadata");
            assertUnharmed(node);
        }
    }

    private static int register(String url, int number, String metadata) throws Exception {
        HttpURLConnection request = (HttpURLConnection) URI.create(url).toURL().openConnection();
        request.setDoOutput(true);
        String form =
                "serviceName=big&ephemeral=false&ip=127.0.0.1&port="
                        + (number + 1)
                        + "&enabled=true&metadata="
                        + metadata;
        request.getOutputStream().write(form.getBytes(UTF_8));
        return request.getResponseCode();
    }

    @Test
    void allQueuesAreListedAndSortedByTheManagementApi() throws Exception {
        try (NodeProcess node = start()) {
            ConnectionFactory factory = new ConnectionFactory();
            factory.setHost(node.address());
            factory.setPort(node.amqpPort());
            int each = 2_000;
            try (Connection connection = factory.newConnection()) {
                inParallel(
                        READERS,
                        reader ->
                                () -> {
                                    Channel channel = connection.createChannel();
                                    for (int i = 0; i < each; i++) {
                                        channel.queueDeclare(
                                                "listed-" + reader + "-" + i,
                                                true,
                                                false,
                                                false,
                                                null);
                                    }
                                    return true;
                                });
            }

            String api = "http://" + node.address() + ":" + node.managementPort() + "/api/";
            for (String path :
                    List.of("queues", "queues?sort=messages&columns=name", "definitions")) {
                assertListed(api + path, "\"name\":\"listed-", READERS * each);
            }
            assertListed(
                    node.httpUrl() + "/api/v1/messaging/queues",
                    "\"name\":\"listed-",
                    READERS * each);
            assertUnharmed(node);
        }
    }

    @Test
    void tooManyChildrenAreRejectedAndTheSessionContinues() throws Exception {
        try (NodeProcess node = start();
                ZooKeeper client =
                        new ZooKeeper(
                                node.address() + ":" + node.zooKeeperPort(), 40_000, _ -> {})) {
            client.create("/wide", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int i = 0; i < 110; i++) {
                client.create(
                        "/wide/" + StoreSamples.text(i, 400_000),
                        null,
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT);
            }

            assertThatThrownBy(() -> client.getChildren("/wide", false))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
            assertThatThrownBy(() -> client.multi(List.of(Op.getChildren("/wide"))))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
            assertThat(client.getAllChildrenNumber("/wide")).isEqualTo(110);
            assertUnharmed(node);
        }
    }
}

package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Credentials;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.Registration;
import io.mainstay.client.ServiceView;
import io.mainstay.client.Subscription;
import io.mainstay.client.call.CallPolicies;
import io.mainstay.client.lock.HeldLock;
import io.mainstay.client.lock.IdGenerator;
import io.mainstay.client.lock.LockClient;
import io.mainstay.client.lock.LockException;
import io.mainstay.client.lock.SharedCache;
import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;
import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.Discrepancy;
import io.mainstay.transactions.client.Outbox;
import io.mainstay.transactions.client.OutboxMessage;
import io.mainstay.transactions.client.OutboxRelay;
import io.mainstay.transactions.client.Saga;
import io.mainstay.transactions.client.Tcc;
import io.mainstay.transactions.client.TransactionClient;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// Uses the client libraries and the commands of the guide to locks at their documented limits.
@Tag("cluster")
class ClientLimitsTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String AWKWARD = "a/b ?#%+&=\"\\\u20ac\",\"value\":\"x";

    @TempDir static Path directory;

    private static TestNode node;
    private static LockClient locks;
    private static TransactionClient transactions;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(directory.resolve("node"));
        // The first node refuses connections.
        locks =
                LockClient.of(
                        List.of(
                                URI.create("http://127.0.0.1:" + ReservedPorts.reserve()),
                                URI.create(node.httpUrl())),
                        Credentials.NONE,
                        Duration.ofSeconds(40));
        transactions = TransactionClient.to("http://127.0.0.1:" + node.dtmPort());
    }

    @AfterAll
    static void stop() {
        locks.close();
        node.close();
    }

    @Test
    void cacheReturnsEveryValueUpToItsLimit() throws Exception {
        SharedCache cache = locks.cache(AWKWARD, Duration.ofDays(24));
        List<String> values =
                List.of(
                        "",
                        "null",
                        AWKWARD,
                        "x".repeat(512 << 10),
                        "\u0001".repeat(512 << 10),
                        "\ud83d\ude00".repeat(128 << 10));
        for (String value : values) {
            assertThat(cache.get(AWKWARD, () -> value)).isEqualTo(value);
            assertThat(value.equals(cache.get(AWKWARD, () -> "miss")))
                    .as("%d characters", value.length())
                    .isTrue();
            cache.remove(AWKWARD);
        }
        for (String key : List.of(".", "..", "k".repeat(1_000))) {
            cache.get(key, () -> key);
            assertThat(cache.get(key, () -> "miss")).isEqualTo(key);
        }
    }

    @Test
    void valueAboveTheLimitLeavesTheKeyToTheNextLoad() throws Exception {
        SharedCache cache = locks.cache("large", Duration.ofMinutes(5));
        assertThat(cache.get("k", () -> "x".repeat((512 << 10) + 1))).hasSize((512 << 10) + 1);
        cache.get("k", () -> "small");
        assertThat(cache.get("k", () -> "miss")).isEqualTo("small");
    }

    @Test
    void filterTakesTenThousandLongKeys() throws Exception {
        List<String> keys =
                IntStream.range(0, 10_000).mapToObj(i -> AWKWARD.repeat(8) + i).toList();
        locks.addToFilter(AWKWARD, 5_000_000, keys);
        assertThat(locks.mightContain(AWKWARD, keys.getFirst())).isTrue();
        assertThat(locks.mightContain(AWKWARD, keys.getLast())).isTrue();
        assertThat(locks.mightContain(AWKWARD, "absent")).isFalse();
    }

    @Test
    void locksGroupsAndCountersTakeAnyNameAndData() throws Exception {
        for (String name : List.of(AWKWARD, "\u20ac".repeat(200))) {
            try (HeldLock lock = locks.lock(name)) {
                assertThat(lock.isHeld()).isTrue();
                assertThat(locks.tryLock(name, Duration.ZERO)).isEmpty();
            }
            assertThat(locks.count(name, 1_000_000_000)).isEqualTo(1_000_000_000);
            assertThat(locks.take(name, -1, 1_000_000_000)).isEmpty();
        }
        assertThatThrownBy(() -> locks.lock("n".repeat(201))).isInstanceOf(LockException.class);
        String data = "\"".repeat(4_096);
        try (var _ = locks.join(AWKWARD, data);
                var _ = locks.join(AWKWARD, AWKWARD);
                var _ = locks.join(AWKWARD, "")) {
            assertThat(locks.members(AWKWARD)).containsExactly(data, AWKWARD, "");
        }
        assertThat(locks.members("empty")).isEmpty();
    }

    @Test
    void idsIncreaseBeyondTheSequenceOfAMillisecond() {
        IdGenerator ids = IdGenerator.of(List.of(URI.create(node.httpUrl())), Credentials.NONE);
        long previous = 0;
        // More than one span holds.
        for (int i = 0; i < 45_000_000; i++) {
            long id = ids.next();
            if (id <= previous) {
                throw new AssertionError(id + " follows " + previous);
            }
            previous = id;
        }
    }

    @Test
    void sagaTakesItsLongestGidAndAllItsBranchesAndBytes() throws Exception {
        try (FakeBranchService service = new FakeBranchService()) {
            String gid = "&=%+#\"\\".repeat(18) + "gg";
            String payload = "\"" + "x".repeat(4_500) + "\"";
            Saga saga = transactions.saga(gid).concurrent();
            for (int i = 0; i < 200; i++) {
                saga.step(service.url("/step"), service.url("/undo"), payload);
            }
            assertThat(saga.submitAndWait()).isEqualTo(gid);
            assertThat(service.calls("/step"))
                    .extracting(FakeBranchService.Call::body)
                    .containsOnly(payload);
        }
    }

    @Test
    void reportReturnsItsDiscrepancies() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:client-limits;DB_CLOSE_DELAY=-1");
        Barrier.createTable(database);
        String gid = "\"\\\u20ac}".repeat(32);
        Barrier.of(new Barrier.Call("saga", gid, "01", "action")).run(database, _ -> {});
        assertThat(transactions.report(database, "lb://stock", Duration.ofHours(2)))
                .extracting(Discrepancy::gid)
                .containsExactly(gid);

        try (var connection = database.getConnection();
                var sql = connection.createStatement()) {
            sql.execute(
                    "insert into barrier (trans_type, gid, branch_id, op, barrier_id, reason) select 'saga', random_uuid(), '01', 'action', '01', 'action' from system_range(1, 25000)");
        }
        assertThat(transactions.report(database, "lb://stock", Duration.ofHours(2))).isNotEmpty();
    }

    @Test
    void nodeConfirmsOnlyTheCancelCallThatItMakes() throws Exception {
        try (FakeBranchService service = new FakeBranchService()) {
            service.respond("/cancel", 500);
            Barrier.Call call;
            try (Tcc tcc = transactions.tcc(Duration.ofMinutes(10))) {
                call = tcc.register("", service.url("/cancel"), AWKWARD);
                assertThat(transactions.isCancelling(call, "/cancel", AWKWARD)).isFalse();
            }
            assertThat(transactions.isCancelling(call, "/cancel", AWKWARD)).isTrue();
            assertThat(transactions.isCancelling(call, "/cancel", "{}")).isFalse();
            assertThat(transactions.isCancelling(call, "/other", AWKWARD)).isFalse();
            assertThat(
                            transactions.isCancelling(
                                    new Barrier.Call("tcc", "none", "01", "cancel"),
                                    "/cancel",
                                    AWKWARD))
                    .isFalse();
        }
    }

    @Test
    void outboxSendsItsLargestMessageAndNewMessagesAfterARestore() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:client-limits-outbox;DB_CLOSE_DELAY=-1");
        ConnectionFactory broker = new ConnectionFactory();
        broker.setPort(node.amqpPort());
        try (var amqp = broker.newConnection();
                var connection = database.getConnection();
                var sql = connection.createStatement()) {
            Channel channel = amqp.createChannel();
            channel.queueDeclare("restored", true, false, false, null);
            Outbox.createTables(database);
            sql.execute("script to '" + directory.resolve("backup.sql") + "'");
            connection.setAutoCommit(false);
            Set<String> ids = new HashSet<>();
            for (int bytes : List.of(1, 2, 16 << 20)) {
                Outbox.add(
                        connection,
                        new OutboxMessage(
                                "",
                                "restored",
                                "",
                                Map.of("h", "v".repeat(3_948)),
                                new byte[bytes]));
                connection.commit();
                try (var _ =
                        OutboxRelay.start(
                                database, OutboxRelay.Broker.at(broker), Duration.ofMillis(100))) {
                    GetResponse message =
                            Conditions.awaitValue(
                                    "a message", TIMEOUT, () -> channel.basicGet("restored", true));
                    assertThat(message.getBody().length).isEqualTo(bytes);
                    assertThat(message.getProps().getHeaders()).containsOnlyKeys("h");
                    assertThat(ids.add(message.getProps().getMessageId())).isTrue();
                }
                sql.execute(
                        "drop all objects; runscript from '"
                                + directory.resolve("backup.sql")
                                + "'");
                connection.commit();
            }
        }
    }

    @Test
    void callPolicyOfARouteReachesTheClient() throws Exception {
        String route =
                "{\"uri\":\"lb://payments\",\"predicates\":[\"Path=/pay\"],\"filters\":[\"Retry=2\"]}";
        assertThat(
                        TestHttp.call("PUT", node.httpUrl() + "/api/v1/gateway/routes/pay", route)
                                .status())
                .isEqualTo(200);
        try (CallPolicies policies =
                CallPolicies.of(
                        URI.create(node.httpUrl()), Credentials.NONE, Duration.ofMillis(100))) {
            Conditions.await("the policy", TIMEOUT, () -> policies.of("payments").retries() == 2);
            assertThat(policies.of("payments").methods()).containsExactly("GET");
        }
    }

    @Test
    void registryClientTakesAllItsInstancesAndSubscriptions() throws Exception {
        ClientOptions options =
                ClientOptions.builder().addresses("127.0.0.1:" + node.grpcPort()).build();
        try (MainstayClient client = MainstayClient.connect(options);
                MainstayClient later = MainstayClient.connect(options)) {
            List<Registration> registrations = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                String value = "m".repeat(i == 0 ? 63 << 10 : 8 << 10);
                registrations.add(
                        client.register(
                                Instance.of("service-0", "i" + i, "127.0.0.1", 1 + i)
                                        .metadata("key", value)
                                        .build()));
            }
            for (Registration registration : registrations) {
                registration.acknowledged().get(1, TimeUnit.MINUTES);
            }
            assertThatThrownBy(
                            () ->
                                    client.register(
                                                    Instance.of(
                                                                    "service-0",
                                                                    "one-more",
                                                                    "127.0.0.1",
                                                                    1)
                                                            .build())
                                            .acknowledged()
                                            .get(1, TimeUnit.MINUTES))
                    .hasMessageContaining("1000");

            Subscription large = later.subscribe("service-0");
            for (int i = 1; i < 1_000; i++) {
                later.subscribe("service-" + i);
            }
            Conditions.await(
                    "all views",
                    Duration.ofMinutes(1),
                    () -> later.views().stream().filter(ServiceView::live).count() == 1_000);
            assertThat(large.view().up())
                    .hasSize(1_000)
                    .anyMatch(instance -> instance.metadata().get("key").length() == 63 << 10);
        }
    }

    @Test
    void namesAndValuesThatCannotBeStoredAreRejected() {
        assertThatThrownBy(() -> locks.count("n".repeat(201), 1)).hasMessageStartingWith("400");
        assertThatThrownBy(() -> locks.count("\ud83d", 1)).hasMessageContaining("surrogate");
        assertThatThrownBy(
                        () ->
                                locks.cache("halves", Duration.ofMinutes(1))
                                        .get("key", () -> "ab\ud83d"))
                .hasMessageContaining("surrogate");
    }

    @Test
    void commandsTakeTheSameLimits() throws Exception {
        InProcessCli cli = new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()));
        assertThat(
                        cli.run(
                                        "cache",
                                        "set",
                                        "cli",
                                        AWKWARD,
                                        "x".repeat(512 << 10),
                                        "--seconds",
                                        "" + 24 * 86_400)
                                .exitCode())
                .isZero();
        assertThat(locks.cache("cli", Duration.ofMinutes(1)).get(AWKWARD, () -> "miss"))
                .hasSize(512 << 10);
        assertThat(cli.run("counter", AWKWARD + "cli", "1000000000").out())
                .isEqualTo("1000000000\n");
        assertThat(
                        cli.run("lock", "n".repeat(200), "--wait", "0", "--", "sh", "-c", "exit 3")
                                .exitCode())
                .isEqualTo(3);
        assertThat(
                        cli.run("elect", "scheduler", "--as", "d".repeat(4_096), "--", "true")
                                .exitCode())
                .isZero();
        assertThat(cli.run("semaphore", "transcoding", "--of", "4", "--", "true").exitCode())
                .isZero();

        Path done = directory.resolve("done");
        assertThat(
                        cli.run(
                                        "lock",
                                        "background",
                                        "--",
                                        "sh",
                                        "-c",
                                        "(sleep 2; touch \"$0\") &",
                                        done.toString())
                                .exitCode())
                .isZero();
        assertThat(done).as("the work of a child that outlives the program").exists();
    }
}

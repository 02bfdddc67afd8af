package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;
import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.Tcc;
import io.mainstay.transactions.client.TransactionClient;
import io.mainstay.transactions.client.TransactionException;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Tests global transactions on a real node through the Java library, dtm's API and the CLI.
@Timeout(900)
@Tag("transactions")
class GlobalTransactionsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir static Path directory;

    private static TestNode node;
    private static FakeBranchService shop;
    private static TransactionClient client;

    @BeforeAll
    static void start() throws Exception {
        shop = new FakeBranchService();
        node =
                EmbeddedNode.start(
                        directory.resolve("node"),
                        "transactions.retry-ms=300",
                        "transactions.retry-max-ms=600000");
        client = TransactionClient.to("http://127.0.0.1:" + node.dtmPort());
    }

    @AfterAll
    static void tearDown() {
        if (node != null) {
            node.close();
        }
        shop.close();
    }

    @Test
    void clientFailsOverToTheNextAddress() throws Exception {
        TransactionClient.to(
                        "http://ann:a,b@127.0.0.1:%d, http://127.0.0.1:%d"
                                .formatted(ReservedPorts.reserve(), node.dtmPort()))
                .saga("failover")
                .step(shop.url("/take"), "", "{}")
                .submitAndWait();
        assertThat(shop.paths("failover")).containsExactly("/take");
    }

    private static TestHttp.Response post(String call, String json) throws Exception {
        return TestHttp.call(
                "POST", "http://127.0.0.1:%d/api/dtmsvr/%s".formatted(node.dtmPort(), call), json);
    }

    private static String transactionJson(String gid) throws Exception {
        return TestHttp.get(node.httpUrl() + "/api/v1/transactions/" + gid).body();
    }

    private static void awaitStatus(String gid, String status) {
        Conditions.await(
                gid + " " + status,
                TIMEOUT,
                () -> transactionJson(gid).contains("\"status\":\"" + status + "\""));
    }

    @Test
    void sagaSucceedsOrIsCompensated() throws Exception {
        String done =
                client.saga()
                        .step(shop.url("/take"), shop.url("/put-back"), "{\"item\":\"Äpfel\"}")
                        .step(shop.url("/charge?card=7"), shop.url("/refund"), "{}")
                        .submitAndWait();
        assertThat(shop.paths(done)).containsExactly("/take", "/charge");
        assertThat(shop.callsOf(done).getFirst().body()).isEqualTo("{\"item\":\"Äpfel\"}");
        assertThat(shop.callsOf(done).getLast().query())
                .isEqualTo("card=7&gid=" + done + "&trans_type=saga&branch_id=02&op=action");

        shop.respond("/sold-out", 409);
        assertThatThrownBy(
                        () ->
                                client.saga("undone")
                                        .step(shop.url("/take"), shop.url("/put-back"), "{}")
                                        .step(shop.url("/sold-out"), shop.url("/undo"), "{}")
                                        .step(shop.url("/never"), shop.url("/never"), "{}")
                                        .submitAndWait())
                .isInstanceOf(TransactionException.Failed.class)
                .hasMessageContaining("branch 02 failed");
        assertThat(shop.paths("undone"))
                .containsExactly("/take", "/sold-out", "/undo", "/put-back");
    }

    @Test
    void headersThatComeWithTheSubmitReachTheBranches() throws Exception {
        String tcc = "{\"gid\":\"late-headers\",\"trans_type\":\"tcc\",%s}";
        String headers = "\"branch_headers\":{\"X-Shop\":\"%s\"}";
        post("prepare", tcc.formatted(headers.formatted("early")));
        post(
                "registerBranch",
                tcc.formatted(
                        "\"branch_id\":\"01\",\"confirm\":\"%s\",\"cancel\":\"%1$s\""
                                .formatted(shop.url("/confirm"))));
        post("submit", tcc.formatted(headers.formatted("late")));
        awaitStatus("late-headers", "succeeded");
        assertThat(shop.callsOf("late-headers"))
                .extracting(FakeBranchService.Call::header)
                .containsOnly("late");
    }

    @Test
    void retryCountShortensTheRetryLimit() throws Exception {
        shop.respond("/broken", 500);
        String saga =
                "{\"gid\":\"counted\",\"trans_type\":\"saga\",\"retry_limit\":3,\"retry_count\":%d,\"steps\":[{\"action\":\"%s\"}]}";
        assertThat(post("submit", saga.formatted(3, shop.url("/broken"))).body())
                .contains("retry_count");
        post("submit", saga.formatted(2, shop.url("/broken")));
        awaitStatus("counted", "failed");
        assertThat(shop.paths("counted")).containsExactly("/broken", "/broken");
    }

    @Test
    void resetCronTimeRetriesOnlyWhatIsDueAfterItsTimeout() throws Exception {
        shop.respond("/outage", 500);
        post(
                "submit",
                "{\"gid\":\"outage\",\"trans_type\":\"saga\",\"retry_interval\":86400,\"steps\":[{\"action\":\"%s\"}]}"
                        .formatted(shop.url("/outage")));
        Conditions.await(
                "the first call fails",
                TIMEOUT,
                () -> transactionJson("outage").contains("said 500"));
        shop.respond("/outage", 200);
        String reset =
                "http://127.0.0.1:%d/api/dtmsvr/resetCronTime?timeout=".formatted(node.dtmPort());
        assertThat(TestHttp.get(reset + 1_000_000).body()).contains("\"succeed_count\":0");
        assertThat(TestHttp.get(reset + 7_200).body()).contains("\"succeed_count\":1");
        awaitStatus("outage", "succeeded");
    }

    @Test
    void failureAtTheEndOfALargeResponseRollsBackTheSaga() {
        shop.respond("/verbose", " ".repeat(200_000) + "FAILURE");
        assertThatThrownBy(
                        () ->
                                client.saga("verbose")
                                        .step(shop.url("/verbose"), shop.url("/undo"), "{}")
                                        .submitAndWait())
                .isInstanceOf(TransactionException.Failed.class);
        assertThat(shop.paths("verbose")).containsExactly("/verbose", "/undo");
    }

    @Test
    void reservationsAreConfirmedOrCancelled() throws Exception {
        String confirmed;
        try (Tcc tcc = client.tcc()) {
            confirmed = tcc.gid();
            tcc.reserve(shop.url("/try"), shop.url("/confirm"), shop.url("/cancel"), "{}");
            tcc.confirm();
        }
        awaitStatus(confirmed, "succeeded");
        assertThat(shop.paths(confirmed)).containsExactly("/try", "/confirm");

        String left;
        try (Tcc tcc = client.tcc()) {
            left = tcc.gid();
            tcc.reserve(shop.url("/try"), shop.url("/confirm"), shop.url("/cancel"), "{}");
        }
        awaitStatus(left, "failed");
        assertThat(shop.paths(left)).containsExactly("/try", "/cancel");
    }

    @Test
    void messageIsSentOnlyIfTheLocalTransactionCommitted() throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:orders;DB_CLOSE_DELAY=-1");
        Barrier.createTable(database);
        String sent =
                client.message(shop.url("/was-committed"))
                        .to(shop.url("/tell"), "{}")
                        .send(database, connection -> {});
        awaitStatus(sent, "succeeded");
        assertThat(shop.paths(sent)).containsExactly("/tell");

        // The sender disappears after the prepare, so the node sends a check-back request.
        String half =
                """
                {"gid":"%s","trans_type":"msg","query_prepared":"%s","timeout_to_fail":1,"steps":[{"action":"%s"}],"payloads":["{}"]}\
                """;
        shop.respond("/no", 409);
        assertThat(
                        post("prepare", half.formatted("half", shop.url("/yes"), shop.url("/tell")))
                                .status())
                .isEqualTo(200);
        assertThat(
                        post("prepare", half.formatted("lost", shop.url("/no"), shop.url("/tell")))
                                .status())
                .isEqualTo(200);
        awaitStatus("half", "succeeded");
        awaitStatus("lost", "failed");
        assertThat(shop.paths("half")).containsExactly("/yes", "/tell");
        assertThat(shop.paths("lost")).containsExactly("/no");
    }

    private static TestHttp.Response topic(String method, String call) throws Exception {
        return TestHttp.call(
                method, "http://127.0.0.1:%d/api/dtmsvr/%s".formatted(node.dtmPort(), call), "");
    }

    @Test
    void aMessageToATopicCallsAllItsSubscribers() throws Exception {
        String toTopic =
                """
                {"gid":"%s","trans_type":"msg","steps":[{"action":"topic://paid"}],"payloads":["{}"]}""";
        assertThat(post("submit", toTopic.formatted("to-nobody")).body())
                .contains("The topic paid has no subscribers.");

        for (String path : List.of("/ship", "/thank")) {
            String subscriber = "subscribe?topic=paid&remark=me&url=" + shop.url(path);
            assertThat(topic("GET", subscriber).body()).contains("SUCCESS");
            assertThat(topic("GET", subscriber).body()).contains("SUCCESS");
        }
        assertThat(topic("GET", "queryKV?cat=topics&key=paid").body())
                .contains("/ship", "/thank", "\\\"remark\\\":\\\"me\\\"");
        assertThat(post("submit", toTopic.formatted("to-both")).body()).contains("SUCCESS");
        awaitStatus("to-both", "succeeded");
        assertThat(shop.paths("to-both")).containsOnly("/ship", "/thank");

        assertThat(topic("GET", "unsubscribe?topic=paid&url=" + shop.url("/ship")).body())
                .contains("SUCCESS");
        assertThat(post("submit", toTopic.formatted("to-one")).body()).contains("SUCCESS");
        awaitStatus("to-one", "succeeded");
        assertThat(shop.paths("to-one")).containsOnly("/thank");

        assertThat(topic("DELETE", "topic/paid").body()).contains("SUCCESS");
        assertThat(topic("DELETE", "topic/paid").status()).isEqualTo(409);
        assertThat(topic("GET", "scanKV?cat=topics").body()).contains("\"kv\":[]");
        // A message whose subscribers are already resolved no longer needs the topic.
        assertThat(post("submit", toTopic.formatted("to-one")).body()).contains("SUCCESS");
    }

    @Test
    void branchesAreFoundByTheNameOfTheirService() throws Exception {
        TestHttp.Response registered =
                TestHttp.call(
                        "PUT",
                        node.httpUrl() + "/api/v1/registry/instances/STOCK/stock-1",
                        "{\"host\":\"127.0.0.1\",\"ip\":\"127.0.0.1\",\"port\":%d,\"status\":\"UP\"}"
                                .formatted(shop.port()));
        assertThat(registered.status()).as(registered.body()).isLessThan(300);
        String gid = client.saga().step("lb://stock/take", "", "{}").submitAndWait();
        assertThat(shop.paths(gid)).containsExactly("/take");
    }

    @Test
    void operatorInspectsAndResolvesAStalledTransaction() throws Exception {
        InProcessCli program = new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()));
        shop.respond("/broken", 500);
        client.saga("stuck")
                .step(shop.url("/take"), shop.url("/put-back"), "{}")
                .step(shop.url("/broken"), shop.url("/undo"), "{}")
                .step(shop.url("/tell"), "", "{}")
                .submit();
        Conditions.await(
                "a problem",
                TIMEOUT,
                () -> transactionJson("stuck").contains("responded with HTTP 500"));

        // Neither command shows the problem while a retry is in flight.
        Conditions.await(
                "it in the list",
                TIMEOUT,
                () ->
                        program.run("transaction", "list", "--stalled")
                                .out()
                                .matches(
                                        "(?s).*stuck +saga .*responded with HTTP 500: said 500.*"));
        Conditions.await(
                "its pause",
                TIMEOUT,
                () ->
                        program.run("transaction", "show", "stuck")
                                .out()
                                .matches("(?s).*(paused.*/broken|/broken.*paused).*"));
        assertThat(program.run("transaction", "skip", "stuck", "02").exitCode()).isEqualTo(2);
        // The command is rejected while a retry is in flight.
        Conditions.await(
                "the branch to be skipped",
                TIMEOUT,
                () ->
                        program.run("transaction", "skip", "stuck", "02", "--reason", "by hand")
                                        .exitCode()
                                == 0);
        awaitStatus("stuck", "succeeded");
        assertThat(transactionJson("stuck")).contains("\"what\":\"skip 02\"", "by hand");
        assertThat(shop.paths("stuck")).last().isEqualTo("/tell");
        assertThat(program.run("transaction", "compensate", "stuck", "--reason", "x").err())
                .contains("stuck has already ended");
        assertThat(program.run("transaction", "show", "nobody").exitCode()).isEqualTo(5);
    }

    @Test
    void theNodeDoesNotCallItself() throws Exception {
        String itself = node.httpUrl() + "/api/v1/overview";
        client.saga("itself").step(itself, "", "{}").submit();
        Conditions.await(
                "a refusal",
                TIMEOUT,
                () -> transactionJson("itself").contains("is a port of this node"));
    }

    @Test
    void badInputGetsAnErrorMessage() throws Exception {
        String saga = "{\"gid\":\"x\",\"trans_type\":\"saga\",\"steps\":[{\"action\":\"%s\"}]%s}";
        Map<String, List<String>> bad =
                Map.of(
                        "",
                        List.of("submit", "The request body is not a JSON object"),
                        "{\"gid\":\"x\"}",
                        List.of("submit", "trans_type is ''"),
                        "{\"gid\":\"a b\",\"trans_type\":\"saga\"}",
                        List.of("submit", "Invalid gid"),
                        saga.formatted("ftp://x/y", ""),
                        List.of("submit", "has an unsupported scheme"),
                        saga.formatted("http://[x", ""),
                        List.of("submit", "Invalid address"),
                        saga.formatted("http://x", ",\"retry_interval\":-1"),
                        List.of("submit", "retry_interval is -1"),
                        saga.formatted("http://x", ",\"branch_headers\":{\"a:b\":\"c\"}"),
                        List.of("submit", "cannot be sent as a header"),
                        "{\"gid\":\"x\",\"trans_type\":\"saga\",\"steps\":[{},{}],\"custom_data\":\"{\\\"concurrent\\\":true,\\\"orders\\\":{\\\"0\\\":[1],\\\"1\\\":[0]}}\"}",
                        List.of("submit", "dependencies form a cycle"),
                        "{\"gid\":\"x\",\"trans_type\":\"msg\"}",
                        List.of("prepare", "query_prepared is missing"));
        for (var each : bad.entrySet()) {
            TestHttp.Response response = post(each.getValue().getFirst(), each.getKey());
            assertThat(response.body()).as(each.getKey()).contains(each.getValue().getLast());
            assertThat(response.status()).as(each.getKey()).isEqualTo(400);
        }
        assertThat(post("submit", "{\"gid\":\"x\",\"trans_type\":\"tcc\"}").status())
                .isEqualTo(409);
        assertThat(post("nothing", "{}").status()).isEqualTo(404);
        assertThat(transactionJson("x")).contains("transaction x not found");
    }

    /// Bytes that are not a Seata frame close only their own connection.
    @Test
    void invalidFramesOnTheSeataPortCloseTheConnection() throws Exception {
        byte[] halfFrame = {
            (byte) 0xda, (byte) 0xda, 1, 0, 0, 0, 17, 0, 99, 0, 1, 0, 0, 0, 0, 1, 0
        };
        byte[] notYetKnown = {
            (byte) 0xda, (byte) 0xda, 1, 0, 0, 0, 22, 0, 16, 0, 1, 0, 0, 0, 0, 1, 0, 15, 0, 0, 0, 0
        };
        byte[] http =
                "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
        for (byte[] sent : List.of(halfFrame, notYetKnown, http)) {
            try (Socket stranger = new Socket("127.0.0.1", node.seataPort())) {
                stranger.setSoTimeout(60_000);
                stranger.getOutputStream().write(sent);
                assertThat(stranger.getInputStream().read()).isEqualTo(-1);
            }
        }
    }
}

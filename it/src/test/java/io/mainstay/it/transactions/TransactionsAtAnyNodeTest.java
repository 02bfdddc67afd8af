package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.cli.CliJson;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;

/// Uses dtm, Seata and the admin API at two nodes of five that have no data replicas, and while
/// replicas move.
@LongTest
class TransactionsAtAnyNodeTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int BRANCH_COMMITTED = 5;
    private static final int BRANCH_ROLLED_BACK = 8;
    private static final int BRANCH_UNKNOWN_TO_XA = 11;
    private static final int COMMITTED = 9;
    private static final int ROLLED_BACK = 11;

    private static TestCluster<EmbeddedNode> cluster;
    private static FakeBranchService branches;
    private static TestNode first;
    private static TestNode second;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        branches = new FakeBranchService();
        branches.respond("/refuse", 409);
        branches.respond("/down", 500);
        cluster = TestCluster.embedded(directory, 3);
        first = cluster.join("cluster.replicas=false");
        second = cluster.join("cluster.replicas=false");
        cluster.awaitBalanced();
        for (int group = 1; group <= 8; group++) {
            assertThat(cluster.voters("" + group)).doesNotContain(4, 5);
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
        branches.close();
    }

    /// @param request the method and the path; `body` is JSON with single quotes
    private static TestHttp.Response send(String base, String request, String body)
            throws Exception {
        String[] parts = request.split(" ", 2);
        return TestHttp.call(parts[0], base + parts[1], body.replace('\'', '"'));
    }

    private static String expect(int status, TestHttp.Response response) {
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        return response.body();
    }

    private static String dtmUrl(TestNode node) {
        return "http://127.0.0.1:" + node.dtmPort() + "/api/dtmsvr";
    }

    private static String dtm(TestNode node, String request, String body, int status)
            throws Exception {
        return expect(status, send(dtmUrl(node), request, body));
    }

    private static String api(TestNode node, String request, String body, int status)
            throws Exception {
        return expect(status, send(node.httpUrl() + "/api/v1", request, body));
    }

    private static String saga(String gid, String action) {
        return "{'gid':'%s','trans_type':'saga','wait_result':true,'steps':[{'action':'%s','compensate':'%s'}],'payloads':['{}']}"
                .formatted(gid, branches.url(action), branches.url("/undo"));
    }

    private static String tcc(String gid) {
        return "{'gid':'%s','trans_type':'tcc','timeout_to_fail':600}".formatted(gid);
    }

    private static List<Object> listInPages(TestNode node, String search) throws Exception {
        List<Object> gids = new ArrayList<>();
        for (Object after = ""; after != null; ) {
            Object page =
                    CliJson.parse(
                            api(
                                    node,
                                    "GET /transactions?limit=7&search="
                                            + search
                                            + "&after="
                                            + after,
                                    "",
                                    200));
            CliJson.list(page, "items").forEach(each -> gids.add(CliJson.member(each, "gid")));
            after = CliJson.member(page, "next");
        }
        return gids;
    }

    @Test
    void sagasReturnTheirResultAndAreListedWhileReplicasMove() throws Exception {
        FutureTask<Object> growth =
                new FutureTask<>(
                        () -> {
                            cluster.join();
                            return cluster.awaitBalanced();
                        });
        Thread.ofPlatform().start(growth);
        List<String> gids = new ArrayList<>();
        for (int i = 0; i < 30 || !growth.isDone(); i++) {
            String gid = "moving-" + i;
            boolean succeeds = i % 7 < 4;
            List<EmbeddedNode> nodes = cluster.nodes();
            dtm(
                    nodes.get(i % nodes.size()),
                    "POST /submit",
                    saga(gid, succeeds ? "/take" : "/refuse"),
                    succeeds ? 200 : 409);
            assertThat(branches.paths(gid)).contains(succeeds ? "/take" : "/undo");
            Object found =
                    CliJson.parse(
                            dtm(
                                    nodes.get((i + 1) % nodes.size()),
                                    "GET /query?gid=" + gid,
                                    "",
                                    200));
            assertThat(CliJson.member(CliJson.member(found, "transaction"), "status"))
                    .isEqualTo(succeeds ? "succeed" : "failed");
            gids.add(gid);
        }
        growth.get();
        List<Integer> voters = new ArrayList<>();
        for (int group = 1; group <= 8; group++) {
            voters.addAll(cluster.voters("" + group));
        }
        assertThat(voters).contains(6);
        assertThat(listInPages(first, "moving-"))
                .containsExactlyInAnyOrderElementsOf(gids)
                .isEqualTo(listInPages(cluster.node(6), "moving-"));
    }

    @Test
    void stalledSagaIsCountedAndOperated() throws Exception {
        dtm(first, "POST /submit", saga("stalled", "/down"), 425);
        Conditions.await(
                "the stats",
                TIMEOUT,
                () ->
                        Pattern.compile("mainstay_transactions_held_up\\S* 1")
                                .matcher(TestHttp.get(second.httpUrl() + "/metrics").body())
                                .find());
        assertThat(dtm(second, "GET /resetCronTime", "", 200)).contains("\"succeed_count\":1");
        api(second, "POST /transactions/stalled/stop", "{'reason':'test'}", 200);
        assertThat(api(first, "GET /transactions/stalled/history", "", 200))
                .contains("\"payload\":\"{}\"", "\"attempt\":1");
        api(second, "GET /transactions/never/history", "", 404);
        api(second, "GET /transactions/never", "", 404);
    }

    @Test
    void quotasCountAllGroups() throws Exception {
        Conditions.await(
                "no open transaction",
                TIMEOUT,
                () -> !api(first, "GET /transactions?state=open", "", 200).contains("gid"));
        api(second, "PUT /namespaces/default", "{'quotas':{'transactions':1}}", 200);
        try {
            dtm(first, "POST /prepare", tcc("within"), 200);
            dtm(second, "POST /prepare", tcc("within"), 200);
            dtm(second, "POST /prepare", tcc("beyond"), 503);
            dtm(first, "POST /abort", tcc("within"), 200);
            dtm(second, "POST /submit", saga("later", "/take"), 200);
        } finally {
            for (TestNode node : cluster.nodes()) {
                api(node, "PUT /namespaces/default", "{'quotas':{'transactions':null}}", 200);
            }
        }
    }

    @Test
    void jobsAboveOneMebibyteAreListedAndKeepTheirNamespace() throws Exception {
        for (TestNode node : List.of(first, second)) {
            api(node, "PUT /namespaces/batch", "{'quotas':{'jobs':20}}", 200);
        }
        String job =
                "{'schedule':'0 0 1 1 *','target':'%s','payload':'%s'}"
                        .formatted(branches.url("/job"), "x".repeat(60_000));
        for (int i = 0; i < 20; i++) {
            api(first, "PUT /jobs/j" + i + "?namespace=batch", job, 200);
        }
        api(second, "PUT /jobs/beyond?namespace=batch", job, 400);
        assertThat(
                        CliJson.list(
                                CliJson.parse(api(second, "GET /jobs?namespace=batch", "", 200)),
                                "items"))
                .hasSize(20);
        assertThat(api(second, "DELETE /namespaces/batch", "", 409)).contains("jobs: 20");
    }

    @Test
    void topicsAndDiscrepanciesAreShared() throws Exception {
        dtm(first, "GET /subscribe?topic=paid&url=" + branches.url("/paid"), "", 200);
        assertThat(dtm(second, "GET /queryKV", "", 200)).contains("/paid");
        dtm(
                second,
                "POST /submit",
                "{'gid':'sent','trans_type':'msg','wait_result':true,'steps':[{'action':'topic://paid'}],'payloads':['{}']}",
                200);
        assertThat(branches.paths("sent")).containsExactly("/paid");
        dtm(
                first,
                "POST /report",
                "{'service':'lb://audit','last_ms':60000,'age_ms':0,'rows':['sent 01 action','ghost 01 action']}",
                200);
        assertThat(api(second, "GET /transaction-differences", "", 200))
                .contains("ghost")
                .doesNotContain("sent");
    }

    @Test
    void halfMessageIsCommittedAtAnotherNode() throws Exception {
        try (Connection sender = connect(first);
                Connection decider = connect(second)) {
            Channel channel = sender.createChannel();
            channel.queueDeclare("notify", true, false, false, null);
            channel.queueDeclare("check", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "notify", withHeader("x-hold", "check"), new byte[] {7});
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
            assertThat(channel.basicGet("notify", true)).isNull();
            Channel deciding = decider.createChannel();
            deciding.confirmSelect();
            deciding.basicPublish("", "", withHeader("x-commit", "half"), new byte[0]);
            deciding.waitForConfirmsOrDie(TIMEOUT.toMillis());
            assertThat(
                            Conditions.awaitValue(
                                            "the message",
                                            TIMEOUT,
                                            () -> channel.basicGet("notify", true))
                                    .getBody())
                    .containsExactly(7);
        }
    }

    private static AMQP.BasicProperties withHeader(String name, String value) {
        return new AMQP.BasicProperties.Builder()
                .messageId("half")
                .headers(Map.of(name, value))
                .build();
    }

    private static Connection connect(TestNode node) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setPort(node.amqpPort());
        return factory.newConnection();
    }

    @Test
    void seataBranchesReachTheirInstanceAndKeepTheirRowLocks() throws Exception {
        try (SeataWireClient tm = new SeataWireClient(first.seataPort());
                SeataWireClient origin = new SeataWireClient(second.seataPort());
                SeataWireClient other = new SeataWireClient(cluster.node(1).seataPort())) {
            assertThat(
                            tm.registerTm("shop", "")
                                    && origin.registerRm("shop")
                                    && other.registerRm("shop"))
                    .isTrue();
            for (int row = 0; row < 16; row++) {
                String owner = tm.begin();
                String rival = tm.begin();
                assertThat(origin.lockRows(owner, "stock:" + row)).isTrue();
                assertThat(other.lockRows(rival, "stock:" + row)).isFalse();
                tm.decide(SeataWireClient.ROLLBACK, owner);
                origin.respond(origin.nextCall(), BRANCH_ROLLED_BACK);
                assertThat(tm.decision()).isEqualTo(ROLLED_BACK);

                origin.addBranch(rival, SeataWireClient.XA);
                tm.decide(SeataWireClient.COMMIT, rival);
                origin.respond(origin.nextCall(), BRANCH_UNKNOWN_TO_XA);
                other.respond(other.nextCall(), BRANCH_COMMITTED);
                assertThat(tm.decision()).isEqualTo(COMMITTED);
            }
        }
    }
}

package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.testkit.Conditions;
import io.mainstay.transactions.client.TransactionClient;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// Two teams and a user of `default` use the same gids, jobs, topics, services and queues.
class TransactionNamespacesTest {

    private static final Map<String, String> SETTINGS = Map.of();

    @TempDir static Path directory;
    private static SecuredNode node;

    @BeforeAll
    static void start() throws Exception {
        node = new SecuredNode(directory, SETTINGS);
        node.createUser("plain", "SERVICE");
        node.createTeamUser("a", "OPERATOR", "team-a");
        node.createTeamUser("b", "OPERATOR", "team-b");
        for (String team : List.of("a", "b")) {
            node.asRoot("rabbitmq", "PUT", "/api/vhosts/team-" + team, "");
            node.asRoot(
                    "rabbitmq",
                    "PUT",
                    "/api/permissions/team-%s/%s".formatted(team, team),
                    "{'configure':'.*','write':'.*','read':'.*'}");
            node.api(ROOT, "PUT /messaging/queues/work?vhost=team-" + team, "", 200);
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void restart() throws Exception {
        node.close();
        node = new SecuredNode(directory, SETTINGS);
    }

    private static String dtm(String user, String request, String json, int status)
            throws Exception {
        String[] parts = request.split(" ", 2);
        var response = node.http(user, "dtm", parts[0], "/api/dtmsvr" + parts[1], json);
        assertThat(response.status())
                .as("%s as %s: %s", request, user, response.body())
                .isEqualTo(status);
        assertThat(response.body()).doesNotContain("\\u0001");
        return response.body();
    }

    private static String message(String gid, String target, String payload) {
        return "{'gid':'%s','trans_type':'msg','wait_result':true,'steps':[{'action':'%s'}],'payloads':['%s']}"
                .formatted(gid, target, payload);
    }

    private static String tcc(String gid) {
        return "{'gid':'%s','trans_type':'tcc','timeout_to_fail':600}".formatted(gid);
    }

    private static void register(String namespace, FakeBranchService service) throws Exception {
        node.asRoot(
                "eureka",
                "POST",
                "/ns/%s/eureka/apps/STOCK".formatted(namespace),
                "{'instance':{'instanceId':'one','app':'STOCK','hostName':'localhost','ipAddr':'127.0.0.1','port':{'$':%d,'@enabled':'true'},'status':'UP','dataCenterInfo':{'name':'MyOwn'}}}"
                        .formatted(service.port()));
    }

    @Test
    void branchesJobsAndTopicsResolveInTheirOwnNamespace() throws Exception {
        try (FakeBranchService plain = new FakeBranchService();
                FakeBranchService a = new FakeBranchService()) {
            register("default", plain);
            register("team-a", a);
            for (String user : List.of("plain", "a")) {
                dtm(user, "GET /subscribe?topic=news&url=lb://stock/" + user, "", 200);
                dtm(user, "POST /submit", message("order", "topic://news", user), 200);
            }
            assertThat(plain.paths("order")).containsExactly("/plain");
            assertThat(a.paths("order")).containsExactly("/a");
            assertThat(dtm("b", "POST /submit", message("order", "lb://stock/b", "b"), 425))
                    .contains("no instance");
            assertThat(dtm("a", "GET /queryKV", "", 200))
                    .contains("stock/a")
                    .doesNotContain("stock/plain");
            dtm("b", "POST /submit", message("news", "topic://news", "b"), 400);

            String job = "{'schedule':'%s','target':'lb://stock/job'}";
            Conditions.await(
                    "a job that is due soon",
                    DEADLINE,
                    () ->
                            node.http(
                                                    "a",
                                                    "http",
                                                    "PUT",
                                                    "/api/v1/jobs/once",
                                                    job.formatted(Instant.now().plusMillis(500)))
                                            .status()
                                    == 200);
            Conditions.await("its run", DEADLINE, () -> !a.calls("/job").isEmpty());
            assertThat(a.calls("/job").getFirst().query()).startsWith("gid=job-once-");
            assertThat(node.api("a", "GET /jobs", "", 200)).contains("\"name\":\"once\"");
            assertThat(node.api(ROOT, "GET /jobs", "", 200)).doesNotContain("once");
            node.api("b", "DELETE /jobs/once", "", 404);
        }
    }

    @Test
    void theJavaClientAndReconciliationUseTheHome() throws Exception {
        String url =
                node.url("dtm", "")
                        .replace("//", "//a:" + SecuredNode.PASSWORD.replace(" ", "%20") + "@");
        String gid;
        try (FakeBranchService service = new FakeBranchService()) {
            gid =
                    TransactionClient.to(url)
                            .saga()
                            .step(service.url("/take"), "", "{}")
                            .submitAndWait();
            assertThat(service.paths(gid)).containsExactly("/take");
        }

        String report =
                "{'service':'lb://audit','last_ms':60000,'rows':['%s 01 action']}".formatted(gid);
        assertThat(dtm("b", "POST /report", report, 200)).contains(gid);
        assertThat(dtm("a", "POST /report", report, 200)).doesNotContain(gid);
        assertThat(node.api("b", "GET /transaction-differences", "", 200))
                .contains(gid, "\"lb://audit\"");
        assertThat(node.api(ROOT, "GET /transaction-differences", "", 200)).doesNotContain(gid);
    }

    @Test
    void oneGidIsSeparateTransactionsAcrossARestart() throws Exception {
        for (String user : List.of("plain", "a", "b")) {
            dtm(user, "POST /prepare", tcc("same"), 200);
        }
        dtm("a", "POST /prepare", tcc("only-a"), 200);
        dtm("a", "POST /abort", tcc("same"), 200);
        dtm("b", "POST /submit", tcc("same"), 200);

        restart();

        assertThat(dtm("plain", "GET /query?gid=same", "", 200)).contains("\"prepared\"");
        assertThat(dtm("a", "POST /submit", tcc("same"), 409)).contains("Transaction same ");
        assertThat(node.api("b", "GET /transactions/same", "", 200))
                .contains("\"gid\":\"same\"", "succeeded");
        assertThat(dtm("a", "GET /all", "", 200)).contains("only-a");
        assertThat(dtm("b", "GET /all", "", 200)).doesNotContain("only-a");
        assertThat(node.api(ROOT, "GET /transactions", "", 200)).doesNotContain("only-a");
        assertThat(node.api(ROOT, "GET /transactions?namespace=team-a", "", 200))
                .contains("only-a");
        node.api("b", "GET /transactions?namespace=team-a", "", 403);

        assertThat(dtm("plain", "GET /query?gid=%01team-a%01only-a", "", 200))
                .doesNotContain("only-a");
        dtm("plain", "POST /abort", tcc("\\u0001team-a\\u0001only-a"), 400);
    }

    @Test
    void queueBranchesAndHalfMessagesUseTheTeamsVhost() throws Exception {
        dtm("a", "POST /submit", message("foreign", "queue:///work?vhost=team-b", "a"), 400);
        node.api(
                "a",
                "PUT /jobs/foreign",
                "{'schedule':'0 0 1 1 *','target':'queue:///work?vhost=team-b'}",
                403);
        for (String team : List.of("a", "b")) {
            dtm(team, "POST /submit", message("queued", "queue:///work", team), 200);
            try (Connection connection = node.amqp(team, "team-" + team)) {
                Channel channel = connection.createChannel();
                assertThat(next(channel)).isEqualTo(team);
                channel.confirmSelect();
                for (Map<String, Object> headers :
                        List.<Map<String, Object>>of(
                                Map.of("x-hold", "checks"), Map.of("x-commit", "half"))) {
                    channel.basicPublish(
                            "",
                            "work",
                            new AMQP.BasicProperties.Builder()
                                    .messageId("half")
                                    .headers(headers)
                                    .build(),
                            ("half of " + team).getBytes(UTF_8));
                    channel.waitForConfirmsOrDie(DEADLINE.toMillis());
                }
                assertThat(next(channel)).isEqualTo("half of " + team);
            }
        }
    }

    @Test
    void stoppingAHalfMessageNeedsThePermissionToPublishIt() throws Exception {
        node.createTeamUser("other", "OPERATOR", "team-a");
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/permissions/team-a/other",
                "{'configure':'','write':'','read':''}");
        try (Connection connection = node.amqp("a", "team-a")) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.basicPublish(
                    "",
                    "work",
                    new AMQP.BasicProperties.Builder()
                            .messageId("stopped")
                            .headers(Map.of("x-hold", "checks"))
                            .build(),
                    new byte[0]);
            channel.waitForConfirmsOrDie(DEADLINE.toMillis());
        }
        String gid =
                AdminMarkerReaders.findAll(node, "/transactions?namespace=team-a", "(stopped@\\w+)")
                        .getFirst();
        String stop = "POST /transactions/" + gid + "/stop";
        node.api("other", stop, "{'reason':'test'}", 403);
        node.api("a", stop, "{'reason':'test'}", 200);
    }

    private static String next(Channel channel) {
        GetResponse message =
                Conditions.awaitValue("a message", DEADLINE, () -> channel.basicGet("work", true));
        return new String(message.getBody(), UTF_8);
    }

    @Test
    void quotasRejectNewTransactionsAndJobs() throws Exception {
        node.createTeamUser("small", "OPERATOR", "small");
        node.api(ROOT, "PUT /namespaces/small", "{'quotas':{'transactions':1,'jobs':1}}", 200);
        dtm("small", "POST /prepare", tcc("one"), 200);
        dtm("small", "POST /prepare", tcc("one"), 200);
        assertThat(dtm("small", "POST /prepare", tcc("two"), 503))
                .contains("'small'", "1 transactions");
        dtm("small", "POST /abort", tcc("one"), 200);
        dtm("small", "POST /prepare", tcc("two"), 200);

        String job = "{'schedule':'0 0 1 1 *','target':'lb://none/run'}";
        node.api("small", "PUT /jobs/one", job, 200);
        node.api("small", "PUT /jobs/one", job, 200);
        assertThat(node.api("small", "PUT /jobs/two", job, 400)).contains("1 jobs");
        assertThat(node.api(ROOT, "DELETE /namespaces/small", "", 409))
                .contains("jobs: 1", "transactions: 1");

        node.api("small", "DELETE /jobs/one", "", 200);
        dtm("small", "POST /abort", tcc("two"), 200);
        node.deleteUser("small");
        assertThat(node.api(ROOT, "DELETE /namespaces/small", "", 409))
                .contains("ended transactions");
    }
}

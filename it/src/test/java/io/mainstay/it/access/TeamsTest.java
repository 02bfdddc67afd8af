package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.PASSWORD;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ShutdownSignalException;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.main.AdminCliMain;
import io.mainstay.client.ClientOptions;
import io.mainstay.client.Credentials;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.head.base.UserWarningFile;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Sets up the teams `shop` and `bank` with `mainstay team create`, each with a bound operator, and
/// checks that they stay apart.
class TeamsTest {

    @TempDir static Path directory;
    private static SecuredNode node;
    private static String rootToken;
    private static Object shop;

    @BeforeAll
    static void start() throws Exception {
        node = new SecuredNode(directory, Map.of());
        rootToken = node.newToken(ROOT);
        shop = CliJson.parse(cli(ExitCode.OK, "team create shop -o json"));
        cli(ExitCode.OK, "team create bank");
        for (String team : new String[] {"shop", "bank"}) {
            api(
                    ROOT,
                    "PUT /users/%s-op".formatted(team),
                    "{'role':'OPERATOR','namespaces':['%1$s'],'home':'%1$s','password':'%2$s'}"
                            .formatted(team, PASSWORD),
                    201);
            permit(team + "-op", team, ".*");
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /// Runs a command as root, checks its exit code and returns its output.
    private static String cli(int exitCode, String command) {
        String[] arguments =
                (command + " --server " + node.url("http", "") + " --token=" + rootToken)
                        .split(" ", -1);
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int result =
                AdminCliMain.commandLine(arguments)
                        .setOut(writer)
                        .setErr(writer)
                        .execute(arguments);
        assertThat(result).as("%s: %s", command, output).isEqualTo(exitCode);
        return output.toString();
    }

    private static String api(String user, String request, String json, int status)
            throws Exception {
        return call(user, "http", request.replaceFirst(" ", " /api/v1"), json, status);
    }

    /// Sends a request, checks its status and returns the body of its response.
    private static String call(
            String user, String listener, String request, String json, int status)
            throws Exception {
        String[] parts = request.split(" ", 2);
        var response = node.http(user, listener, parts[0], parts[1], json);
        assertThat(response.status())
                .as("%s as %s: %s", request, user, response.body())
                .isEqualTo(status);
        return response.body();
    }

    private static void permit(String user, String vhost, String pattern) throws Exception {
        api(
                ROOT,
                "PUT /messaging/permissions/%s?vhost=%s".formatted(user, vhost),
                "{'configure':'%1$s','write':'%1$s','read':'%1$s'}".formatted(pattern),
                200);
    }

    @Test
    void commandsSelectTheNamespaceOfZnodesCachesAndJobs() throws Exception {
        cli(ExitCode.OK, "znode create /cli text --namespace shop");
        cli(ExitCode.OK, "cache set prices tea 3 --namespace shop");
        cli(ExitCode.OK, "job create once 2999-01-01T00:00:00Z lb://none/run --namespace shop");

        for (String show :
                new String[] {"znode show /cli", "cache show prices tea", "job show once"}) {
            cli(ExitCode.OK, show + " --namespace shop");
            cli(ExitCode.NOT_FOUND, show + " --namespace bank");
            cli(ExitCode.NOT_FOUND, show);
        }
    }

    @Test
    void theApplicationUserWorksInItsHomeOnEveryProtocol() throws Exception {
        String user = "shop-app";
        String token = String.valueOf(CliJson.member(shop, "token"));
        // The printed password works. The test clients then use their common one.
        byte[] login =
                (user + ":" + CliJson.member(shop, "password")).getBytes(StandardCharsets.UTF_8);
        String basic = "Basic " + Base64.getEncoder().encodeToString(login);
        assertThat(
                        TestHttp.call(
                                        "GET",
                                        node.url("eureka", "/eureka/apps"),
                                        "",
                                        "application/json",
                                        "Authorization",
                                        basic)
                                .status())
                .isEqualTo(200);
        api(ROOT, "PUT /users/" + user, "{'password':'%s'}".formatted(PASSWORD), 200);

        call(
                user,
                "eureka",
                "POST /eureka/apps/TILL",
                "{'instance':{'instanceId':'1','app':'TILL','hostName':'localhost','ipAddr':'127.0.0.1','status':'UP','dataCenterInfo':{'name':'MyOwn'}}}",
                204);
        try (MainstayClient client =
                MainstayClient.connect(
                        ClientOptions.builder()
                                .addresses("127.0.0.1:" + node.port("grpc"))
                                .credentials(Credentials.basic(user, PASSWORD))
                                .build())) {
            client.register(Instance.of("scale", "1", "127.0.0.1", 80).build())
                    .acknowledged()
                    .get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
            assertThat(client.services().get(DEADLINE.toSeconds(), TimeUnit.SECONDS))
                    .containsExactlyInAnyOrder("scale", "till");
        }
        try (Connection connection = node.amqp(user, "shop")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare("receipts", true, false, false, null);
            channel.confirmSelect();
            channel.basicPublish("", "receipts", null, new byte[3]);
            channel.waitForConfirmsOrDie(DEADLINE.toMillis());
            assertThat(channel.basicGet("receipts", true).getBody()).hasSize(3);
        }
        try (Admin admin = node.kafkaAdmin(user);
                KafkaProducer<String, String> producer = node.producer(user)) {
            admin.createTopics(List.of(new NewTopic("sales", 1, (short) 1))).all().get();
            assertThat(producer.send(new ProducerRecord<>("sales", "first")).get().offset())
                    .isZero();
        }
        try (ZooKeeper zooKeeper = node.zooKeeper(user)) {
            zooKeeper.create(
                    "/prices", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        call(
                user,
                "dtm",
                "POST /api/dtmsvr/prepare",
                "{'gid':'checkout','trans_type':'tcc','timeout_to_fail':600}",
                200);
        try (SeataWireClient seata = new SeataWireClient(node.port("seata"))) {
            assertThat(seata.registerTm("till", token)).isTrue();
            assertThat(seata.begin()).isNotEmpty();
        }

        Map.of(
                        "registry services",
                        "TILL",
                        "topic list",
                        "sales",
                        "znode list /",
                        "prices",
                        "transaction list",
                        "checkout")
                .forEach(
                        (list, name) -> {
                            assertThat(cli(ExitCode.OK, list + " --namespace shop")).contains(name);
                            assertThat(cli(ExitCode.OK, list + " --namespace bank"))
                                    .doesNotContain(name);
                            assertThat(cli(ExitCode.OK, list)).doesNotContain(name);
                        });
        Object usage = CliJson.parse(cli(ExitCode.OK, "namespace show shop -o json"));
        assertThat(CliJson.at(usage, "usage.topics")).hasToString("1");
        assertThat(CliJson.at(usage, "usage.transactions")).hasToString("2");
        assertThat(cli(ExitCode.CONFLICT, "namespace delete shop"))
                .contains("topics: 1", "znodes: ");
    }

    @Test
    void theCommandsOfTheGuideCreateAndRemoveATeam() throws Exception {
        Path guide = Path.of(System.getProperty("mainstay.root", ".."), "docs/guides/teams.md");
        List<String> commands =
                Files.readAllLines(guide).stream()
                        .filter(line -> line.startsWith("    mainstay "))
                        .toList();
        assertThat(commands).isNotEmpty();
        for (String command : commands) {
            cli(
                    ExitCode.OK,
                    command.replaceAll("^ *mainstay | --user root|'", "").replace("shop", "guide"));
        }
        cli(ExitCode.NOT_FOUND, "namespace show guide");
    }

    @Test
    void creatingATeamAgainChangesNothing() throws Exception {
        permit("bank-app", "bank", "^narrowed");
        String user = api(ROOT, "GET /users/bank-app", "", 200);

        Object again = CliJson.parse(cli(ExitCode.OK, "team create bank -o json"));

        assertThat(CliJson.list(again, "created")).isEmpty();
        assertThat(CliJson.member(again, "password")).isNull();
        assertThat(CliJson.member(again, "token")).isNull();
        assertThat(api(ROOT, "GET /users/bank-app", "", 200)).isEqualTo(user);
        assertThat(api(ROOT, "GET /messaging/permissions", "", 200)).contains("^narrowed");
        assertThat(cli(ExitCode.OK, "team show bank"))
                .contains("bank-app:PASSWORD@127.0.0.1:" + node.port("amqp") + "/bank");
        assertThat(CliJson.list(shop, "created")).hasSize(5);

        cli(ExitCode.CONFLICT, "team create other --app-user bank-app");
        cli(ExitCode.NOT_FOUND, "namespace show other");
    }

    @Test
    void aNamespaceIsDeletedOnlyWithoutDataAndUsers() throws Exception {
        cli(ExitCode.OK, "namespace create lab --quota routes=1 --quota jobs=2");
        cli(ExitCode.CONFLICT, "namespace create lab");
        cli(ExitCode.OK, "namespace update lab --quota jobs=none");
        cli(ExitCode.OK, "route create lab-1 lb://a --when Path=/lab/1 --namespace lab");
        assertThat(
                        cli(
                                ExitCode.CONFLICT,
                                "route create lab-2 lb://a --when Path=/lab/2 --namespace lab"))
                .contains("'lab'", "1 routes");
        Object shown = CliJson.parse(cli(ExitCode.OK, "namespace show lab -o json"));
        assertThat(CliJson.member(shown, "quotas")).hasToString("{routes=1}");
        assertThat(CliJson.at(shown, "usage.routes")).hasToString("1");

        cli(ExitCode.CONFLICT, "namespace delete lab");
        cli(ExitCode.OK, "route delete --yes lab-1 --namespace lab");
        cli(ExitCode.OK, "user create tester --role viewer --home lab");
        assertThat(cli(ExitCode.CONFLICT, "namespace delete lab")).contains("tester");
        cli(ExitCode.OK, "user update tester --home default");
        cli(ExitCode.OK, "namespace delete lab");

        assertThat(api("shop-op", "GET /namespaces", "", 200))
                .contains("shop")
                .doesNotContain("bank", "shop-app");
        api("shop-op", "GET /namespaces/bank", "", 403);
        api("shop-op", "PUT /namespaces/shop", "{'quotas':{'routes':null}}", 403);
        api(ROOT, "PUT /namespaces/shop", "{'quotas':{'route':1}}", 400);
        api(ROOT, "PUT /users/shop-op", "{'home':'bank'}", 400);
    }

    private static String route(String predicate) {
        return "{'uri':'lb://web','predicates':['%s']}".formatted(predicate);
    }

    @Test
    void aBoundOperatorSeesAndChangesOnlyItsOwnRoutes() throws Exception {
        String changed =
                api("bank-op", "PUT /gateway/routes/accounts", route("Path=/bank/**"), 200);
        api("shop-op", "PUT /gateway/routes/cart", route("Path=/shop/cart/**"), 200);

        assertThat(api("shop-op", "GET /gateway/routes", "", 200))
                .contains("cart")
                .doesNotContain("accounts");
        assertThat(api(ROOT, "GET /gateway/routes", "", 200)).contains("cart", "accounts");
        assertThat(api("shop-op", "GET /gateway/versions", "", 200)).doesNotContain("accounts");
        api("shop-op", "GET /gateway/routes?namespace=bank", "", 403);
        api("shop-op", "GET /gateway/routes/accounts", "", 404);
        api("shop-op", "DELETE /gateway/routes/accounts", "", 404);
        api("shop-op", "POST /gateway/explain", "{'url':'http://host/bank/1'}", 403);
        api(
                "shop-op",
                "POST /gateway/versions/" + CliJson.member(CliJson.parse(changed), "revision"),
                "",
                403);
        assertThat(api("shop-op", "PUT /gateway/routes/accounts", route("Path=/shop/a"), 409))
                .contains("route-id");
        // Metadata names are relaxed, as in Spring.
        api(
                "shop-op",
                "PUT /gateway/routes/cart",
                "{'uri':'lb://web','metadata':{'Name-Space':'bank'}}",
                403);
        for (String overlapping :
                new String[] {
                    "Path=/bank/login",
                    "Path=/shop/x,/bank/**",
                    "Path=/**",
                    "Host=shop.example",
                    "Method=GET"
                }) {
            assertThat(api("shop-op", "PUT /gateway/routes/cart", route(overlapping), 409))
                    .contains("route-overlap");
        }

        // An overlap that an admin has created stays editable.
        api(ROOT, "PUT /gateway/routes/ads?namespace=shop", route("Path=/bank/ads"), 200);
        api(
                "shop-op",
                "PUT /gateway/routes/ads",
                route("Path=/bank/ads").replace("web", "ads"),
                200);

        String file =
                "{'spring':{'cloud':{'gateway':{%s'routes':[{'id':'%s','uri':'lb://web','predicates':['Path=/shop/new']}]}}}}";
        api(
                "shop-op",
                "POST /gateway/import",
                file.formatted("'default-filters':['StripPrefix=1'],", "new"),
                403);
        api("shop-op", "POST /gateway/import?add=true", file.formatted("", "accounts"), 409);
        api("shop-op", "POST /gateway/import?add=true", file.formatted("", "added"), 200);
        assertThat(api("shop-op", "GET /gateway/routes", "", 200)).contains("cart", "added");
        api("shop-op", "POST /gateway/import", file.formatted("", "only"), 200);
        assertThat(api(ROOT, "GET /gateway/routes", "", 200))
                .contains("accounts", "\"only\"")
                .doesNotContain("cart", "added");
    }

    @Test
    void aBoundOperatorUsesOnlyTheVhostsOfItsPermissions() throws Exception {
        api("bank-op", "PUT /messaging/queues/ledger?vhost=bank", "", 200);
        api("bank-op", "POST /messaging/publish?vhost=bank", "{'routingKey':'ledger'}", 200);
        String policy = "{'pattern':'.*','definition':{'dead-letter-exchange':'mine'}}";
        api("shop-op", "PUT /messaging/policies/dead?vhost=shop", policy, 200);

        try (Connection connection = node.amqp("bank-op", "bank")) {
            assertThat(connection.isOpen()).isTrue();
            for (String list : new String[] {"vhosts", "connections"}) {
                assertThat(api("bank-op", "GET /messaging/" + list, "", 200)).contains("bank");
                assertThat(api("shop-op", "GET /messaging/" + list, "", 200))
                        .doesNotContain("bank");
                assertThat(call("shop-op", "rabbitmq", "GET /api/" + list, "", 200))
                        .doesNotContain("bank");
            }
        }
        assertThat(call("shop-op", "rabbitmq", "GET /api/queues", "", 200))
                .doesNotContain("ledger");
        call("shop-op", "rabbitmq", "GET /api/queues/bank", "", 401);
        call("shop-op", "rabbitmq-metrics", "GET /metrics/per-object", "", 403);
        node.createUser("scraper", "VIEWER", "shop");
        for (String user : new String[] {"shop-op", "scraper"}) {
            assertThat(call(user, "rabbitmq", "GET /metrics", "", 200))
                    .contains("rabbitmq_queue_messages")
                    .doesNotContain("ledger", "bank");
            call(user, "rabbitmq", "GET /metrics/per-object", "", 401);
            call(user, "rabbitmq", "GET /metrics/detailed", "", 401);
        }
        api("shop-op", "GET /messaging/queues?vhost=bank", "", 403);
        api("shop-op", "PUT /messaging/vhosts/more", "", 403);

        // Narrow permissions do not reach the other queues of a virtual host.
        node.createUser("visitor", "OPERATOR", "shop");
        permit("visitor", "bank", "^mine");
        api("visitor", "PUT /messaging/queues/mine?vhost=bank", "", 200);
        for (String user : new String[] {"shop-op", "visitor"}) {
            api(user, "POST /messaging/publish?vhost=bank", "{'routingKey':'ledger'}", 403);
            api(
                    user,
                    "POST /messaging/publish/batch?vhost=bank",
                    "{'messages':[{'routingKey':'ledger'}]}",
                    403);
            api(user, "POST /messaging/queues/mine/move?vhost=bank", "{'target':'ledger'}", 403);
            api(user, "POST /messaging/queues/ledger/purge?vhost=bank", "", 403);
            api(user, "DELETE /messaging/queues/ledger?vhost=bank", "", 403);
            api(
                    user,
                    "PUT /messaging/queues/mine-2?vhost=bank",
                    "{'arguments':{'x-dead-letter-exchange':''}}",
                    403);
            api(user, "PUT /messaging/policies/dead?vhost=bank", policy, 403);
            call(user, "rabbitmq", "PUT /api/policies/bank/dead", policy, 401);
            api(user, "DELETE /messaging/vhosts/bank", "", 403);
        }
    }

    @Test
    void colocationNeedsReadPermissionOnTheOtherQueue() throws Exception {
        node.createUser("neighbour", "OPERATOR", "shop");
        permit("neighbour", "bank", "^near");
        String queue = "{'durable':true,'arguments':{'x-colocate-with':'foreign'}}";
        api("neighbour", "PUT /messaging/queues/near?vhost=bank", queue, 403);
        call("neighbour", "rabbitmq", "PUT /api/queues/bank/near", queue, 401);
        try (Connection connection = node.amqp("neighbour", "bank")) {
            assertRefused(
                    connection,
                    channel ->
                            channel.queueDeclare(
                                    "near",
                                    true,
                                    false,
                                    false,
                                    Map.of("x-colocate-with", "foreign")));
            connection
                    .createChannel()
                    .queueDeclare("near", true, false, false, Map.of("x-colocate-with", "near-2"));
        }
    }

    @Test
    void aConsumerStopsWhenItsUserLosesThePermission() throws Exception {
        node.createUser("reader", "CLIENT");
        permit("reader", "shop", ".*");
        try (Connection connection = node.amqp("reader", "shop")) {
            Channel kept = connection.createChannel();
            Channel revoked = connection.createChannel();
            CompletableFuture<ShutdownSignalException> closed = new CompletableFuture<>();
            revoked.addShutdownListener(closed::complete);
            Map<String, Channel> channels = Map.of("kept", kept, "revoked", revoked);
            for (String queue : channels.keySet()) {
                kept.queueDeclare(queue, true, false, false, null);
                channels.get(queue).basicConsume(queue, true, (_, _) -> {}, _ -> {});
            }

            permit("reader", "shop", "^kept");

            var reason = closed.get(DEADLINE.toSeconds(), TimeUnit.SECONDS).getReason();
            assertThat(((AMQP.Channel.Close) reason).getReplyCode()).isEqualTo(AMQP.ACCESS_REFUSED);
            assertThat(kept.queueDeclarePassive("kept").getConsumerCount()).isEqualTo(1);
        }
    }

    private static void assertRefused(Connection connection, ThrowingConsumer<Channel> request) {
        assertThatThrownBy(() -> request.acceptThrows(connection.createChannel()))
                .hasStackTraceContaining("reply-code=403");
    }

    @Test
    void noIndirectRouteLeadsToATopicOfAnotherNamespace() throws Exception {
        node.createTeamUser("outsider", "OPERATOR", "outside");
        node.permit("outsider");
        try (Connection connection = node.amqp(ROOT, "/")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(
                    "ledger",
                    true,
                    false,
                    false,
                    Map.of("x-queue-type", "stream", "x-topic", "ledger"));
            channel.exchangeDeclare(
                    "later", "x-delayed-message", true, false, Map.of("x-delayed-type", "fanout"));
            channel.queueBind("ledger", "later", "");
            channel.exchangeDeclare(
                    "unrouted", "direct", true, false, Map.of("alternate-exchange", "later"));
        }
        String deadLetters = "x-dead-letter-exchange";
        String key = "x-dead-letter-routing-key";
        try (Connection connection = node.amqp("outsider", "/")) {
            for (Map<String, Object> arguments :
                    List.<Map<String, Object>>of(
                            Map.of("x-queue-type", "stream", "x-topic", "own"),
                            Map.of(deadLetters, ""),
                            Map.of(deadLetters, "", key, "ledger"),
                            Map.of(deadLetters, "unrouted"))) {
                assertRefused(
                        connection,
                        channel -> channel.queueDeclare("own", true, false, false, arguments));
            }
            assertRefused(connection, channel -> channel.queueBind("ledger", "amq.direct", "a"));
            assertRefused(connection, channel -> channel.exchangeBind("later", "amq.direct", "a"));
            assertRefused(
                    connection,
                    channel ->
                            channel.exchangeDeclare(
                                    "own",
                                    "direct",
                                    true,
                                    false,
                                    Map.of("alternate-exchange", "later")));
            assertRefused(
                    connection,
                    channel -> {
                        channel.confirmSelect();
                        channel.basicPublish(
                                "later",
                                "",
                                new AMQP.BasicProperties.Builder()
                                        .headers(Map.of("x-delay", 1))
                                        .build(),
                                new byte[1]);
                        channel.waitForConfirmsOrDie(DEADLINE.toMillis());
                    });

            Channel channel = connection.createChannel();
            channel.queueDeclare("retry", true, false, false, Map.of(deadLetters, "", key, "work"));
            channel.queueBind("ledger", "later", "");
        }
        api(
                "outsider",
                "PUT /jobs/run",
                "{'schedule':'0 0 1 1 *','target':'queue:///ledger?vhost=%2F'}",
                403);
        String queue = "{'arguments':{'x-dead-letter-exchange':'later'}}";
        api("outsider", "PUT /messaging/queues/own?vhost=%2F", queue, 403);
        String policy = "{'pattern':'retry','definition':{'dead-letter-exchange':'later'}}";
        assertThat(node.http("outsider", "rabbitmq", "PUT", "/api/policies/%2F/own", policy).body())
                .contains("topic 'ledger'");
        String message =
                "{'gid':'a','trans_type':'msg','steps':[{'action':'queue://later/a?vhost=%2F'}],'payloads':['a']}";
        assertThat(node.http("outsider", "dtm", "POST", "/api/dtmsvr/submit", message).body())
                .contains("not authorized");
    }

    @Test
    void historyDoesNotNameServicesToABoundUser() throws Exception {
        api("bank-op", "PUT /registry/instances/VAULT/1", "{'host':'h','port':80}", 200);
        Conditions.await(
                "the event",
                DEADLINE,
                () -> api(ROOT, "GET /history", "", 200).contains("VAULT (bank)"));
        assertThat(api("shop-op", "GET /history", "", 200)).doesNotContain("VAULT");
    }

    @Test
    void usersWithoutRightsInTheirHomeAreReported() throws Exception {
        node.createUser("stranded", "SERVICE", "shop");
        Path file = directory.resolve(UserWarningFile.NO_RIGHTS_IN_HOME.file());
        Conditions.await(
                "the file for doctor",
                DEADLINE,
                () -> Files.exists(file) && Files.readString(file).contains("stranded"));
        assertThat(cli(ExitCode.OK, "cluster finalize --dry-run"))
                .contains("stranded")
                .doesNotContain("shop-app", "\\n");
    }
}

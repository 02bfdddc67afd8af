package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;
import static io.mainstay.it.access.SecuredNode.PASSWORD;
import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mainstay.it.consul.ConsulClient;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.testkit.Conditions;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;

/// Tests the limits of access that one request cannot show: deleted users, ACLs on indirect paths,
/// and logins without a user.
class AccessBoundariesTest {

    private static final byte[] EMPTY = {};

    @TempDir static Path directory;
    private static SecuredNode node;

    @BeforeAll
    static void start() throws Exception {
        Path saslUsers = Files.writeString(directory.resolve("sasl-users"), "ann:secret\n");
        node =
                new SecuredNode(
                        directory.resolve("data"),
                        Map.of(
                                "zookeeper.sasl-users", saslUsers.toString(),
                                "zookeeper.super-digest",
                                        DigestAuthenticationProvider.generateDigest(
                                                "super:secret")));
        node.asRoot("http", "PUT", "/api/v1/namespaces/team-a", "{}");
        node.createUser("viewer", "VIEWER");
        node.createUser("shop", "SERVICE");
        node.permit("shop");
        node.createUser("operator", "OPERATOR");
        node.createUser("of-team-a", "OPERATOR", "team-a");
        node.createUser("of-default", "OPERATOR", "default", "team-a");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void createTopics(String... names) throws Exception {
        try (Admin admin = node.kafkaAdmin(ROOT);
                KafkaProducer<String, String> producer = node.producer(ROOT)) {
            for (String name : names) {
                admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
                producer.send(new ProducerRecord<>(name, "first")).get();
            }
        }
    }

    private static void allowRead(String user, ResourceType type, String name) throws Exception {
        try (Admin admin = node.kafkaAdmin(ROOT)) {
            admin.createAcls(List.of(AccessProbes.allowRead(user, type, name))).all().get();
        }
    }

    /// Replaces a user with an admin of the same name and another password.
    private static void replace(String user) throws Exception {
        node.deleteUser(user);
        node.asRoot(
                "http",
                "PUT",
                "/api/v1/users/" + user,
                "{'role':'ADMIN','password':'another password'}");
    }

    @Test
    void idleConnectionsDoNotBecomeANewUserOfTheSameName() throws Exception {
        node.createUser("idle", "VIEWER");
        try (Admin kafka = node.kafkaAdmin("idle");
                ZooKeeper zooKeeper = node.zooKeeper("idle")) {
            kafka.listTopics().names().get();
            assertThat(zooKeeper.exists("/", false)).isNotNull();

            replace("idle");

            assertThatThrownBy(() -> kafka.listTopics().names().get())
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
            assertThatThrownBy(() -> zooKeeper.exists("/", false))
                    .isInstanceOf(KeeperException.NoAuthException.class);
        }
    }

    @Test
    void consulTokenSelectsTheNamespaceAndEndsWithItsUser() throws Exception {
        node.createTeamUser("consul", "SERVICE", "team-a");
        String token = node.newToken("consul");
        ConsulClient anonymous = new ConsulClient(node.port("consul"));
        ConsulClient team = anonymous.with("X-Consul-Token", token);
        team.put("kv/secret", "old");
        for (String query : List.of("", "?token=wrong", "?ns=default&token=" + token)) {
            assertThat(anonymous.call("GET", "kv/secret" + query, "").status()).isEqualTo(403);
        }
        var waiting = team.block("kv/secret", anonymous.get("kv/secret?token=" + token).index());
        replace("consul");
        node.asRoot("consul", "PUT", "/v1/kv/secret?ns=team-a", "new");
        assertThat(waiting.join().status()).isEqualTo(403);
    }

    @Test
    void viewerDoesNotSeeTheRequestOfAConsulCheck() throws Exception {
        node.createUser("check-viewer", "VIEWER");
        node.asRoot(
                "consul",
                "PUT",
                "/v1/agent/service/register",
                "{'Name':'probed','Address':'a','Check':{'TTL':'1h','Header':{'Key':['s3cret']},'Body':'s3cret'}}");
        String path = "/api/v1/registry/instances/PROBED/probed@a";
        assertThat(node.asRoot("http", "GET", path, "")).contains("s3cret");
        assertThat(node.http("check-viewer", "http", "GET", path, "").body())
                .contains("service:probed")
                .doesNotContain("s3cret");
    }

    @Test
    void openConnectionsFollowChangesOfTheirUser() throws Exception {
        node.createUser("promoted", "VIEWER");
        try (ZooKeeper zooKeeper = node.zooKeeper("promoted")) {
            assertThat(zooKeeper.exists("/", false)).isNotNull();
            node.asRoot(
                    "http",
                    "PUT",
                    "/api/v1/users/promoted",
                    "{'role':'SERVICE','password':'another password'}");
            assertThat(create(zooKeeper, "/promoted")).isEqualTo("/promoted");
        }
    }

    private static String create(ZooKeeper client, String path) throws Exception {
        return client.create(path, EMPTY, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Test
    void seataConnectionsOfADeletedUserAreClosed() throws Exception {
        node.createUser("seata", "SERVICE");
        int port = node.port("seata");
        try (SeataWireClient tm = new SeataWireClient(port);
                SeataWireClient rm = new SeataWireClient(port);
                SeataWireClient laterRm = new SeataWireClient(port)) {
            assertThat(tm.registerTm("orders", node.newToken("seata"))).isTrue();
            assertThat(rm.registerRm("orders")).isTrue();
            String xid = tm.begin();
            assertThat(rm.addBranch(xid, SeataWireClient.TCC)).isPositive();

            replace("seata");

            assertThatThrownBy(() -> rm.addBranch(xid, SeataWireClient.TCC))
                    .isInstanceOf(IOException.class);
            assertThat(laterRm.registerRm("orders")).as("admitted by the idle TM").isFalse();
            assertThatThrownBy(tm::begin).isInstanceOf(IOException.class);
        }
    }

    @Test
    void restoredWatchesReportOnlyReadableZnodes() throws Exception {
        List<String> events = new CopyOnWriteArrayList<>();
        Watcher watcher =
                event -> {
                    if (event.getPath() != null) {
                        events.add(event.getPath());
                    }
                };
        try (ZooKeeper owner = node.zooKeeper(ROOT);
                ZooKeeper reader = node.zooKeeper("viewer")) {
            // The first event is withheld, so the client resends that watch when it reconnects.
            reader.exists("/secret", watcher);
            owner.create("/secret", EMPTY, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            reader.getTestable().closeSocket();
            Conditions.await("the reconnection", DEADLINE, () -> isServed(reader));

            // Events arrive in order, so this one follows all missed ones.
            reader.exists("/public", watcher);
            create(owner, "/public");
            Conditions.await("the event", DEADLINE, () -> events.contains("/public"));
            assertThat(events).containsExactly("/public");
        }
    }

    private static boolean isServed(ZooKeeper client) throws Exception {
        try {
            return client.exists("/", false) != null;
        } catch (KeeperException.ConnectionLossException reconnecting) {
            return false;
        }
    }

    @Test
    void saslAndTheSuperDigestLogInToZooKeeper() throws Exception {
        try (ZooKeeper client = node.zooKeeper()) {
            client.addAuthInfo("digest", "super:wrong".getBytes(StandardCharsets.UTF_8));
            assertThatThrownBy(() -> create(client, "/super"))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            client.addAuthInfo("digest", "super:secret".getBytes(StandardCharsets.UTF_8));
            assertThat(create(client, "/super")).isEqualTo("/super");
        }
        Configuration.setConfiguration(
                new Configuration() {
                    @Override
                    public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
                        return new AppConfigurationEntry[] {
                            new AppConfigurationEntry(
                                    DigestLoginModule.class.getName(),
                                    LoginModuleControlFlag.REQUIRED,
                                    Map.of("username", "ann", "password", "secret"))
                        };
                    }
                });
        ZKClientConfig config = new ZKClientConfig();
        // FIPS mode, the default, turns DIGEST-MD5 off.
        config.setProperty("zookeeper.fips-mode", "false");
        try (ZooKeeper client = node.zooKeeper(config)) {
            assertThat(create(client, "/sasl")).isEqualTo("/sasl");
        } finally {
            Configuration.setConfiguration(null);
        }
    }

    @Test
    void aViewerCommitsOffsetsAsAMemberOrWithAnAcl() throws Exception {
        createTopics("watched");
        TopicPartition partition = new TopicPartition("watched", 0);
        Map<TopicPartition, OffsetAndMetadata> offsets =
                Map.of(partition, new OffsetAndMetadata(1));
        try (KafkaConsumer<String, String> member =
                node.consumer("viewer", "group.id", "dashboard")) {
            member.subscribe(List.of("watched"));
            assertThat(member.poll(DEADLINE)).isNotEmpty();
            member.commitSync(offsets);
        }
        try (KafkaConsumer<String, String> outsider =
                node.consumer("viewer", "group.id", "standalone", "enable.auto.commit", "false")) {
            outsider.assign(List.of(partition));
            assertThatThrownBy(() -> outsider.commitSync(offsets))
                    .isInstanceOf(GroupAuthorizationException.class);
            allowRead("viewer", ResourceType.GROUP, "standalone");
            outsider.commitSync(offsets);
            assertThat(outsider.committed(offsets.keySet()).get(partition).offset()).isEqualTo(1);
        }
    }

    @Test
    void aPatternSubscriptionIsNotAssignedHiddenTopics() throws Exception {
        createTopics("sales-open", "sales-hidden");
        allowRead("someone", ResourceType.TOPIC, "sales-hidden");
        try (KafkaConsumer<String, String> consumer =
                node.consumer("shop", "group.id", "sales", "group.protocol", "consumer")) {
            consumer.subscribe(new SubscriptionPattern("sales-.*"));
            Conditions.await(
                    "a record", DEADLINE, () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
            try (Admin admin = node.kafkaAdmin(ROOT)) {
                var group = admin.describeConsumerGroups(List.of("sales")).all().get().get("sales");
                var member = group.members().iterator().next();
                assertThat(member.targetAssignment().orElseThrow().topicPartitions())
                        .containsExactly(new TopicPartition("sales-open", 0));
            }
        }
    }

    @Test
    void aTopicWithAclsCannotBeReadAsAStream() throws Exception {
        createTopics("ledger");
        try (Connection connection = node.amqp("shop", "/")) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(
                    "ledger",
                    true,
                    false,
                    false,
                    Map.of("x-queue-type", "stream", "x-topic", "ledger"));
            allowRead("someone", ResourceType.TOPIC, "ledger");
            channel.basicQos(1);
            assertThatThrownBy(() -> channel.basicConsume("ledger", false, (_, _) -> {}, _ -> {}))
                    .rootCause()
                    .hasMessageContaining("ACLs");
        }
    }

    @Test
    void anImportedManagementUserHasNoRightsOutsideItsVhosts() throws Exception {
        node.asRoot(
                "rabbitmq",
                "POST",
                "/api/definitions",
                "{'users':[{'name':'imported','password':'%s','tags':['management']}]}"
                        .formatted(PASSWORD));
        node.permit("imported");

        assertThat(node.http("imported", "rabbitmq", "GET", "/api/queues/%2F", "").status())
                .isEqualTo(200);
        assertThat(node.http("imported", "http", "GET", "/api/v1/overview", "").status())
                .isEqualTo(403);
        assertThat(node.http("imported", "eureka", "GET", "/eureka/apps", "").status())
                .isEqualTo(403);
        assertThat(node.http("imported", "dtm", "GET", "/api/dtmsvr/all", "").status())
                .isEqualTo(403);
    }

    @Test
    void aViewerDoesNotSeeTheValuesOfBranchHeaders() throws Exception {
        node.asRoot(
                "dtm",
                "POST",
                "/api/dtmsvr/prepare",
                "{'gid':'headers','trans_type':'tcc','timeout_to_fail':600,'branch_headers':{'X-Key':'swordfish'}}");
        for (String path : List.of("/api/dtmsvr/query?gid=headers", "/api/dtmsvr/all")) {
            assertThat(node.http("viewer", "dtm", "GET", path, "").body())
                    .contains("X-Key")
                    .doesNotContain("swordfish");
            assertThat(node.http("shop", "dtm", "GET", path, "").body()).contains("swordfish");
        }
        assertThat(api("viewer", "GET /transactions/headers", "", 200)).doesNotContain("swordfish");
    }

    @Test
    void topicPermissionsApplyToQueueBranches() throws Exception {
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/topic-permissions/%2F/shop",
                "{'exchange':'amq.topic','write':'^orders','read':'.*'}");
        String message =
                "{'gid':'%1$s','trans_type':'msg','steps':[{'action':'queue://amq.topic/%1$s'}],'payloads':['x']}";

        assertThat(
                        node.http(
                                        "shop",
                                        "dtm",
                                        "POST",
                                        "/api/dtmsvr/submit",
                                        message.formatted("orders"))
                                .status())
                .isEqualTo(200);
        assertThat(
                        node.http(
                                        "shop",
                                        "dtm",
                                        "POST",
                                        "/api/dtmsvr/submit",
                                        message.formatted("salaries"))
                                .body())
                .contains("not authorized");
    }

    /// Sends an admin API request, checks its status and returns the body of its response.
    private static String api(String user, String request, String json, int status)
            throws Exception {
        String[] parts = request.split(" ", 2);
        var response = node.http(user, "http", parts[0], "/api/v1" + parts[1], json);
        assertThat(response.status())
                .as("%s as %s: %s", request, user, response.body())
                .isEqualTo(status);
        return response.body();
    }

    @Test
    void aBoundOperatorCannotDeleteTopicsOrStopTransactions() throws Exception {
        createTopics("kept");
        node.asRoot(
                "dtm",
                "POST",
                "/api/dtmsvr/prepare",
                "{'gid':'running','trans_type':'tcc','timeout_to_fail':600}");

        api("of-team-a", "DELETE /messaging/topics/kept", "", 403);
        api("of-team-a", "PUT /messaging/groups/g/topics/kept", "{'to':'latest'}", 403);
        api("of-team-a", "DELETE /messaging/groups/g", "", 403);
        api("of-team-a", "POST /transactions/running/stop", "{'reason':'test'}", 403);

        api("of-default", "DELETE /messaging/topics/kept", "", 200);
        api("of-default", "POST /transactions/running/stop", "{'reason':'test'}", 200);
    }

    @Test
    void kafkaAclsApplyToOperatorsOnTheAdminApi() throws Exception {
        createTopics("payroll");
        String records = "GET /messaging/topics/payroll/partitions/0/records";
        api("of-default", records, "", 200);
        allowRead("someone", ResourceType.TOPIC, "payroll");

        api("of-default", records, "", 403);
        api("of-default", "PUT /messaging/groups/g/topics/payroll", "{'to':'latest'}", 403);
        api("operator", records, "", 403);
        assertThat(api(ROOT, records, "", 200)).contains("first");

        allowRead("of-default", ResourceType.TOPIC, "payroll");
        api("of-default", records, "", 200);
        api("of-default", "PUT /messaging/topics/payroll", "{'partitions':2}", 403);
        api(
                "of-default",
                "PUT /messaging/topics/payroll",
                "{'settings':{'retention.ms':'1000'}}",
                403);
        api("of-default", "DELETE /messaging/topics/payroll", "", 403);

        allowRead("of-default", ResourceType.GROUP, "payroll-readers");
        api("of-default", "DELETE /messaging/groups/payroll-readers", "", 403);
    }

    @Test
    void aBoundOperatorReadsOnlyTheMessagesThatItsPermissionsAllow() throws Exception {
        createTopics("a-topic");
        api(ROOT, "PUT /messaging/queues/a-work", "", 200);
        api(ROOT, "PUT /messaging/queues/b-work", "", 200);
        api(
                ROOT,
                "PUT /messaging/queues/a-topic",
                "{'arguments':{'x-queue-type':'stream','x-topic':'a-topic'}}",
                200);
        api(ROOT, "PUT /messaging/permissions/of-team-a", "{'read':'^a-'}", 200);

        api("of-team-a", "GET /messaging/queues/a-work/messages", "", 200);
        api("of-team-a", "GET /messaging/queues/a-topic/messages", "", 403);
        api("of-team-a", "GET /messaging/queues/b-work/messages", "", 403);
        api("of-team-a", "DELETE /messaging/queues/b-work/messages", "", 403);
        api("of-team-a", "POST /messaging/queues/b-work/move", "{'target':'a-work'}", 403);
        api(
                "of-team-a",
                "POST /messaging/bindings",
                "{'source':'amq.fanout','destination':'a-work'}",
                403);
        api("operator", "GET /messaging/queues/b-work/messages", "", 403);
        api(ROOT, "GET /messaging/queues/b-work/messages", "", 200);
    }

    @Test
    void znodeAclsApplyToViewersAndOperatorsOnTheAdminApi() throws Exception {
        String owner = "{'scheme':'digest','id':'ann:c2VjcmV0'}";
        String anyoneReads = "{'scheme':'world','id':'anyone','permissions':1}";
        String znode = " /coordination/znodes?path=";
        String export = "POST /coordination/znodes/export";
        api(ROOT, "PUT" + znode + "/private", "{'text':'x','access':[%s]}".formatted(owner), 200);
        api(
                ROOT,
                "PUT" + znode + "/notice",
                "{'text':'hello','access':[%s,%s]}".formatted(owner, anyoneReads),
                200);
        api("of-default", "PUT" + znode + "/plain", "{'text':'x'}", 200);

        for (String user : List.of("viewer", "of-default", "operator")) {
            api(user, "GET" + znode + "/private", "", 403);
            assertThat(api(user, "GET" + znode + "/notice", "", 200))
                    .contains("hello", "ann:x")
                    .doesNotContain("c2VjcmV0");
            api(user, export, "{'path':'/'}", 403);
            api(user, export, "{'path':'/notice'}", 403);
            api(user, export, "{'path':'/plain'}", 200);
            api(user, "PUT" + znode + "/notice", "{'text':'changed'}", 403);
            api(user, "POST /coordination/znodes/import", "{}", 403);
        }
        api("of-team-a", "DELETE" + znode + "/plain", "", 403);
        assertThat(api(ROOT, "GET" + znode + "/private", "", 200)).contains("c2VjcmV0");
        assertThat(api(ROOT, export, "{'path':'/private'}", 200)).contains("c2VjcmV0");
    }

    @Test
    void aBoundViewerCanLoadTheListsOfTheConsole() throws Exception {
        node.createUser("bound-viewer", "VIEWER", "team-a");
        node.permit("bound-viewer");
        String paths =
                """
                session overview history access cluster registry/namespaces registry/protection
                registry/services?namespace=team-a messaging/vhosts messaging/queues
                messaging/exchanges messaging/bindings messaging/policies messaging/connections
                coordination/znodes?namespace=team-a coordination/locks?namespace=team-a
                coordination/counters?namespace=team-a coordination/caches?namespace=team-a
                coordination/sessions?namespace=team-a gateway/routes gateway/versions
                transactions?namespace=team-a jobs?namespace=team-a""";
        for (String path : paths.split("\\s+", -1)) {
            api("bound-viewer", "GET /" + path, "", 200);
        }
        // Its home is `default`, where it has no rights.
        api("bound-viewer", "GET /messaging/topics", "", 403);
    }

    @Test
    void mqttStateAndScheduledMessagesNeedAnOperatorWithFullPermissions() throws Exception {
        node.createUser("partial", "OPERATOR", "team-a");
        node.asRoot("http", "PUT", "/api/v1/messaging/permissions/partial", "{'read':'^own'}");
        node.createUser("complete", "OPERATOR", "team-a");
        node.permit("complete");
        api("viewer", "GET /messaging/mqtt/sessions", "", 200);
        api("viewer", "GET /messaging/jms/subscriptions", "", 200);
        api("viewer", "DELETE /messaging/jms/subscriptions/s", "", 403);
        for (String request :
                List.of(
                        "GET /messaging/mqtt/retained",
                        "GET /messaging/mqtt/retained/t",
                        "GET /messaging/jms/scheduled",
                        "DELETE /messaging/mqtt/sessions/c",
                        "DELETE /messaging/mqtt/retained/t",
                        "GET /messaging/jms/scheduled/1-1",
                        "DELETE /messaging/jms/scheduled/1-1")) {
            api("viewer", request, "", 403);
            api("partial", request, "", 403);
            api(
                    "complete",
                    request,
                    "",
                    request.matches("GET .*/(retained|scheduled)") ? 200 : 404);
        }
    }
}

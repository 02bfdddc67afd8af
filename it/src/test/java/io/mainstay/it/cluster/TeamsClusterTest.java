package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.TeamClients.DEADLINE;
import static io.mainstay.it.cluster.TeamClients.PASSWORD;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.CliRunner;
import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.it.upgrade.Release;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.network.TestHost;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Upgrades three nodes with users from the latest release, and adds two teams that use the same names as
/// `default`. Each node then crashes while the teams have sessions and transactions open, and a
/// backup is restored.
@LongTest
@Tag("upgrade-rolling")
class TeamsClusterTest {

    private static final List<String> USERS = List.of("old-app", "shop-app", "bank-app");
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /// Enough groups for every node to coordinate one.
    private static final List<String> GROUPS = List.of("a", "b", "c", "d");

    @TempDir Path directory;
    private final List<AutoCloseable> opened = new ArrayList<>();
    private List<NodeProcess> nodes = List.of();

    /// What one user keeps open while nodes crash.
    private record OpenWork(
            TeamClients team,
            KafkaProducer<String, String> producer,
            ZooKeeper session,
            CompletableFuture<String> watch) {}

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened.reversed()) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.add(resource);
        return resource;
    }

    private TeamClients as(String user) {
        return new TeamClients(user, nodes);
    }

    private String cli(String... arguments) throws Exception {
        Map<String, String> environment =
                Map.of(
                        "MAINSTAY_SERVER",
                        nodes.getLast().httpUrl(),
                        "MAINSTAY_USER",
                        "root",
                        "MAINSTAY_PASSWORD",
                        PASSWORD,
                        "MAINSTAY_NEW_PASSWORD",
                        PASSWORD);
        CliRunner.Result result = new CliRunner(directory).run(environment, arguments);
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    private void createUser(String name, String role) {
        as("root")
                .api(
                        "PUT /users/" + name,
                        "{'role':'%s','password':'%s'}".formatted(role, PASSWORD));
    }

    private void awaitHealth() {
        Conditions.await(
                "a healthy cluster",
                DEADLINE,
                () -> as("root").api("GET /cluster", "").contains("\"HEALTHY\""));
    }

    @Test
    void teamsStayApartThroughAnUpgradeFailoversAndARestore() throws Exception {
        String released = Release.latest().classpath();
        List<TestHost> hosts = List.of(TestHost.local(), TestHost.local(), TestHost.local());
        nodes =
                open(TestCluster.threeVoters(released, directory, hosts, "cluster.replicas=true"))
                        .nodes();
        FakeBranchService service = open(new FakeBranchService());
        upgradeWithViewer();
        cli("team", "create", "shop");
        cli("team", "create", "bank", "--quota", "consumer-groups=10", "--quota", "znodes=10");

        List<OpenWork> work = new ArrayList<>();
        for (String user : USERS) {
            work.add(begin(as(user), service));
        }
        for (NodeProcess node : nodes) {
            node.kill();
            for (OpenWork each : work) {
                Conditions.await(
                        "a new leader",
                        DEADLINE,
                        () -> each.session.setData("/", null, -1) != null);
            }
            node.restart();
            awaitHealth();
        }
        for (OpenWork each : work) {
            finish(each, service);
        }
        USERS.forEach(user -> verifyStoredData(as(user)));

        String backup = directory.resolve("teams.backup").toString();
        cli("backup", backup);
        for (OpenWork each : work) {
            each.producer.close();
            each.session.close();
        }
        nodes.forEach(NodeProcess::kill);
        Path restored = directory.resolve("restored");
        cli("restore", backup, "--data", restored.resolve("data").toString());
        nodes = List.of(open(NodeProcess.start(restored)));
        verifyRestore();
        // This start loads the snapshots that the shutdown has written.
        assertThat(nodes.getFirst().terminate()).isTrue();
        nodes.getFirst().restart();
        verifyRestore();
    }

    private void produce(String topic, String value) throws Exception {
        try (KafkaProducer<String, String> producer = as("old-app").producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, value)).get();
        }
    }

    /// A viewer keeps its groups, whether or not it consumes during the upgrade.
    private void upgradeWithViewer() throws Exception {
        createUser("root", "ADMIN");
        createUser("old-app", "SERVICE");
        createUser("viewer", "VIEWER");
        as("root").api("PUT /messaging/topics/clicks", "{'partitions':1}");
        produce("clicks", "one");
        assertThat(as("viewer").consume("idle", "clicks")).containsExactly("one");
        assertThat(as("old-app").consume("billing", "clicks")).containsExactly("one");
        for (NodeProcess node : nodes) {
            assertThat(node.terminate()).isTrue();
            node.restart(JavaProcess.sameClasspath());
            awaitHealth();
            if (node.equals(nodes.getFirst())) {
                for (String group : GROUPS) {
                    assertThat(as("viewer").consume("view-" + group, "clicks"))
                            .containsExactly("one");
                }
            }
        }
        cli("cluster", "finalize");

        produce("clicks", "two");
        assertThat(as("viewer").consume("idle", "clicks")).containsExactly("two");
        assertThat(as("viewer").consume("view-a", "clicks")).containsExactly("two");
        assertThat(as("old-app").consume("billing", "clicks")).containsExactly("two");
        assertThatThrownBy(() -> as("viewer").consume("billing", "clicks"))
                .isInstanceOf(GroupAuthorizationException.class);
    }

    @SuppressWarnings("removal")
    private OpenWork begin(TeamClients team, FakeBranchService service) throws Exception {
        String user = team.user();
        try (Admin admin = team.admin()) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 3))).all().get();
        }
        KafkaProducer<String, String> producer =
                open(
                        team.producer(
                                Map.of(
                                        "transactional.id",
                                        "same",
                                        "transaction.timeout.ms",
                                        900_000)));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", user)).get();
        for (String group : GROUPS) {
            producer.sendOffsetsToTransaction(
                    Map.of(ORDERS, new OffsetAndMetadata(1, user)),
                    new ConsumerGroupMetadata(group));
        }

        ZooKeeper session = open(team.zooKeeper());
        session.create("/config", user.getBytes(UTF_8), OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        session.create("/leader", user.getBytes(UTF_8), OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        CompletableFuture<String> watch = new CompletableFuture<>();
        session.exists(
                "/done",
                event -> {
                    if (event.getPath() != null) {
                        watch.complete(event.getPath());
                    }
                });
        team.api("POST /coordination/counters/visits", "{'add':%d}".formatted(visits(user)));

        service.respond("/" + user, 425);
        team.dtm(
                "POST /submit",
                "{'gid':'same','trans_type':'saga','retry_interval':1,'steps':[{'action':'%s','compensate':''}],'payloads':['%s']}"
                        .formatted(service.url("/" + user), user));
        as("root")
                .api(
                        "PUT /jobs/yearly?namespace=" + namespace(user),
                        "{'schedule':'0 0 1 1 *','target':'%s'}"
                                .formatted(service.url("/" + user)));
        return new OpenWork(team, producer, session, watch);
    }

    private static String namespace(String user) {
        return user.equals("old-app") ? "default" : user.replace("-app", "");
    }

    private static int visits(String user) {
        return 700 + USERS.indexOf(user);
    }

    private void finish(OpenWork work, FakeBranchService service) throws Exception {
        String user = work.team.user();
        work.producer.commitTransaction();
        assertThat(work.team.consume("reader", "orders")).containsExactly(user);

        assertThat(work.watch)
                .as("the watch, after /done was created in other namespaces")
                .isNotDone();
        assertThat(work.session.exists("/leader", false).getEphemeralOwner())
                .isEqualTo(work.session.getSessionId());
        work.session.create("/done", null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        assertThat(work.watch.get(DEADLINE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("/done");

        String session =
                work.team
                        .api("POST /coordination/sessions", "{'timeoutMs':40000}")
                        .replaceFirst("(?s).*\"session\":\"([^\"]+)\".*", "$1");
        work.team.api("PUT /coordination/locks/nightly", "{'session':'%s'}".formatted(session));

        assertThat(work.team.dtm("GET /query?gid=same", "")).contains("\"submitted\"");
        service.respond("/" + user, 200);
        Conditions.await(
                "the end of the saga",
                DEADLINE,
                () -> !work.team.dtm("GET /query?gid=same", "").contains("\"submitted\""));
        assertThat(service.calls("/" + user)).allMatch(call -> call.body().equals(user));
    }

    private void verifyStoredData(TeamClients team) {
        String user = team.user();
        String query = "?namespace=" + namespace(user);
        try (Admin admin = team.admin()) {
            for (String group : GROUPS) {
                Conditions.await(
                        "the offset of group " + group + " of " + user,
                        DEADLINE,
                        () ->
                                user.equals(
                                        admin.listConsumerGroupOffsets(group)
                                                .partitionsToOffsetAndMetadata()
                                                .get()
                                                .get(ORDERS)
                                                .metadata()));
            }
        }
        assertThat(team.api("GET /coordination/counters/visits", "")).contains(":" + visits(user));
        assertThat(team.dtm("GET /query?gid=same", "")).contains("\"succeed\"", "/" + user);
        assertThat(as("root").api("GET /jobs" + query, ""))
                .containsOnlyOnce("yearly")
                .contains(user);
    }

    /// A restore ends all sessions, and so removes their ephemeral znodes and locks.
    private void verifyRestore() throws Exception {
        for (String user : USERS) {
            verifyStoredData(as(user));
            assertThat(as(user).consume("reader-" + opened.size(), "orders")).containsExactly(user);
            ZooKeeper client = open(as(user).zooKeeper());
            assertThat(client.getData("/config", false, null)).asString(UTF_8).isEqualTo(user);
            assertThat(client.exists("/leader", false)).isNull();
            client.close();
            assertThat(as("root").api("GET /coordination/locks?namespace=" + namespace(user), ""))
                    .doesNotContain("nightly");
        }
        assertThat(as("root").api("GET /namespaces/bank", "")).contains("\"znodes\":10");
    }
}

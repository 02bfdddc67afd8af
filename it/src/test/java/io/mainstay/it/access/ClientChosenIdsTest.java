package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.DEADLINE;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;

import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.it.transactions.SeataWireClient;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// An id that a client chooses is scoped to that client: two of them use the same id at once.
class ClientChosenIdsTest {

    /// For each state machine, the tests in which two clients choose the same ids. The list is empty
    /// if it holds no id that a client chooses.
    private static final Map<MachineId, List<String>> TESTS = new EnumMap<>(MachineId.class);

    static {
        // The nodes or the administrators of the whole cluster name these.
        covered(
                List.of(
                        MachineId.PLACEMENT,
                        MachineId.ACCESS,
                        MachineId.MEMBERS,
                        MachineId.DATA_GROUPS,
                        MachineId.SIGNING_KEY,
                        MachineId.LOGINS,
                        MachineId.TIERS,
                        MachineId.TABLES,
                        MachineId.REGISTRY_SHARDS,
                        MachineId.PROBE));
        covered(List.of(MachineId.REGISTRY), "namespacesAreIsolatedAndRestrictionsEnforced");
        covered(
                List.of(MachineId.TOPOLOGY, MachineId.QUEUES),
                "deduplicationIdBelongsToItsUser",
                "teamUserReachesOnlyItsOwnVirtualHost");
        covered(
                List.of(MachineId.COORDINATION),
                "znodesAndCountersStayApartAcrossARestart",
                "locksCachesAndFiltersStayApart",
                "idempotencyKeyBelongsToItsSender");
        covered(
                List.of(MachineId.ROUTES),
                "aBoundOperatorSeesAndChangesOnlyItsOwnRoutes",
                "circuitBreakerNameBelongsToItsNamespace");
        covered(
                List.of(MachineId.TRANSACTIONS),
                "oneGidIsSeparateTransactionsAcrossARestart",
                "halfMessageIdBelongsToItsVirtualHostAndUser",
                "transactionClientsCannotSeeOrDecideAHalfMessage",
                "clientCannotTakeTheGidOfAJobRun",
                "anRmThatConnectsBeforeItsTmGetsNoPhaseTwoOfAnotherNamespace");
        covered(List.of(MachineId.ROW_LOCKS), "rowLocksAndPhaseTwoStayInTheirNamespace");
        covered(
                List.of(MachineId.JOBS, MachineId.MESSAGE_TOPICS),
                "branchesJobsAndTopicsResolveInTheirOwnNamespace");
        covered(List.of(MachineId.FINDINGS), "theJavaClientAndReconciliationUseTheHome");
        covered(
                List.of(MachineId.TOPICS, MachineId.LOGS, MachineId.CONSUMERS),
                "topicsGroupsAndOffsetsStayApartAcrossARestart",
                "groupKeepsItsOffsetsBesideKafkaMembersOfOtherTopics");
        covered(List.of(MachineId.PRODUCERS), "producersWithOneTransactionalIdDoNotFenceEachOther");
        covered(List.of(MachineId.ACLS), "anAclAppliesOnlyInItsNamespace");
        covered(
                List.of(MachineId.SHARES, MachineId.GROUP_SETTINGS),
                "aShareGroupHasItsSettingsAndDeadLettersInItsNamespace");
        // Only an administrator of the whole cluster sets Kafka's client quotas.
        covered(List.of(MachineId.QUOTAS));
        covered(
                List.of(MachineId.QUEUE_LOCKS, MachineId.POP),
                "namespacesShareNoMessagesOffsetsOrClients");
        covered(List.of(MachineId.DOCUMENTS), "idsAndListsDoNotCrossNamespaces");
        covered(
                List.of(MachineId.KEYSPACE, MachineId.KEYSPACE_GROUP, MachineId.KEY_DIRECTORY),
                "namespacesShareNoKeysChannelsOrClients");
        covered(List.of(MachineId.MQTT), "virtualHostsAndTheirSuccessorsShareNothing");
        covered(List.of(MachineId.KV), "namespacesAreSeparateStores");
    }

    @TempDir static Path directory;

    private static SecuredNode node;

    private static void covered(List<MachineId> machines, String... tests) {
        machines.forEach(machine -> TESTS.put(machine, List.of(tests)));
    }

    @BeforeAll
    static void start() throws Exception {
        node = new SecuredNode(directory, Map.of("transactions.timeout-ms", "600000"));
        node.asRoot("rabbitmq", "PUT", "/api/vhosts/other", "");
        for (String user : List.of("ann", "bob")) {
            node.createUser(user, "SERVICE");
            node.permit(user);
            node.asRoot(
                    "rabbitmq",
                    "PUT",
                    "/api/permissions/other/" + user,
                    "{'configure':'.*','write':'.*','read':'.*'}");
        }
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void everyStateMachineHasATestOfItsIds() throws IOException {
        assertThat(TESTS.keySet())
                .as("Test the new machine with two clients that choose the same ids")
                .containsExactlyInAnyOrder(MachineId.values());
        Set<String> missing = new TreeSet<>();
        TESTS.values().forEach(missing::addAll);
        for (String module : List.of("it", "head/gateway", "head/grpc")) {
            try (Stream<Path> files =
                    Files.walk(
                            Path.of(
                                    System.getProperty("mainstay.root", ".."),
                                    module,
                                    "src/test/java"))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    String source = Files.readString(file);
                    missing.removeIf(test -> source.contains("void " + test + "("));
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    private static Channel channel(Connection connection, String queue) throws IOException {
        Channel channel = connection.createChannel();
        channel.confirmSelect();
        channel.queueDeclare(queue, true, false, false, null);
        return channel;
    }

    private static boolean publish(
            Channel channel, String queue, String id, Map<String, Object> headers, String body)
            throws Exception {
        channel.basicPublish(
                "",
                queue,
                new AMQP.BasicProperties.Builder().messageId(id).headers(headers).build(),
                body.getBytes(StandardCharsets.UTF_8));
        return channel.waitForConfirms(DEADLINE.toMillis());
    }

    private static String next(Channel channel, String queue) {
        GetResponse message =
                Conditions.awaitValue("a message", DEADLINE, () -> channel.basicGet(queue, true));
        return new String(message.getBody(), StandardCharsets.UTF_8);
    }

    @Test
    void halfMessageIdBelongsToItsVirtualHostAndUser() throws Exception {
        try (Connection first = node.amqp("ann", "/");
                Connection second = node.amqp("bob", "/");
                Connection third = node.amqp("ann", "other")) {
            Channel ann = channel(first, "half");
            Channel bob = channel(second, "half");
            Channel annElsewhere = channel(third, "half");
            for (String id : List.of("order-1", "x".repeat(127) + 1, "x".repeat(127) + 2)) {
                Map<String, Object> hold = Map.of("x-hold", "checks");
                assertThat(publish(ann, "half", id, hold, "of ann")).isTrue();
                assertThat(publish(ann, "half", id, hold, "of ann")).as("a retry").isTrue();
                assertThat(publish(ann, "half", id, hold, "another message")).isFalse();
                assertThat(publish(bob, "", id, Map.of("x-rollback", id), "")).isFalse();
                assertThat(publish(bob, "half", id, hold, "of bob")).isTrue();
                assertThat(publish(annElsewhere, "half", id, hold, "elsewhere")).isTrue();

                assertThat(publish(bob, "", id, Map.of("x-commit", id), "")).isTrue();
                assertThat(publish(ann, "", id, Map.of("x-rollback", id), "")).isTrue();
                assertThat(publish(annElsewhere, "", id, Map.of("x-commit", id), "")).isTrue();
                assertThat(next(ann, "half")).isEqualTo("of bob");
                assertThat(next(annElsewhere, "half")).isEqualTo("elsewhere");
            }
        }
    }

    private static TestHttp.Response dtm(String user, String request, String json)
            throws Exception {
        return node.http(
                user, "dtm", json.isEmpty() ? "GET" : "POST", "/api/dtmsvr/" + request, json);
    }

    @Test
    void transactionClientsCannotSeeOrDecideAHalfMessage() throws Exception {
        try (Connection connection = node.amqp("ann", "other");
                SeataWireClient seata = new SeataWireClient(node.port("seata"))) {
            Channel ann = channel(connection, "held");
            assertThat(dtm("bob", "prepare", "{'gid':'older','trans_type':'tcc'}").status())
                    .isEqualTo(200);
            assertThat(publish(ann, "held", "secret", Map.of("x-hold", "checks"), "of ann"))
                    .isTrue();
            String gid =
                    AdminMarkerReaders.findAll(node, "/transactions", "(secret@\\w+)").getFirst();

            assertThat(dtm(SecuredNode.ROOT, "all", "").body()).contains(gid);
            assertThat(dtm("bob", "all?limit=1", "").body()).contains("older").doesNotContain(gid);
            assertThat(dtm("bob", "query?gid=" + gid, "").body()).doesNotContain(gid);
            for (String operation : List.of("submit", "abort")) {
                assertThat(
                                dtm(
                                                "bob",
                                                operation,
                                                "{'gid':'%s','trans_type':'msg'}".formatted(gid))
                                        .status())
                        .isEqualTo(400);
            }
            assertThat(seata.registerTm("shop", node.newToken("bob"))).isTrue();
            seata.decide(SeataWireClient.ROLLBACK, gid);
            seata.decision();

            assertThat(ann.basicGet("held", true)).isNull();
            assertThat(publish(ann, "", "", Map.of("x-commit", "secret"), "")).isTrue();
            assertThat(next(ann, "held")).isEqualTo("of ann");
        }
    }

    @Test
    void clientCannotTakeTheGidOfAJobRun() throws Exception {
        String prepare = "{'gid':'%s','trans_type':'tcc'}";
        assertThat(dtm("bob", "prepare", prepare.formatted("job-report-42")).status())
                .isEqualTo(200);
        try (Connection connection = node.amqp("ann", "/")) {
            Channel ann = channel(connection, "runs");
            Conditions.await(
                    "a job that is due soon",
                    DEADLINE,
                    () -> {
                        Instant due = Instant.now().plusSeconds(2).truncatedTo(ChronoUnit.SECONDS);
                        assertThat(
                                        dtm(
                                                        "bob",
                                                        "prepare",
                                                        prepare.formatted(
                                                                "job-report-" + due.toEpochMilli()))
                                                .status())
                                .isEqualTo(400);
                        return node.http(
                                                SecuredNode.ROOT,
                                                "http",
                                                "PUT",
                                                "/api/v1/jobs/report",
                                                "{'schedule':'%s','target':'queue:///runs','payload':'run'}"
                                                        .formatted(due))
                                        .status()
                                == 200;
                    });

            assertThat(next(ann, "runs")).isEqualTo("run");
        }
    }

    @Test
    void deduplicationIdBelongsToItsUser() throws Exception {
        try (Connection first = node.amqp("ann", "/");
                Connection second = node.amqp("bob", "/")) {
            Channel ann = channel(first, "once");
            Channel bob = channel(second, "once");
            for (String name : List.of("shop", "p".repeat(231), "p".repeat(255))) {
                Map<String, Object> id =
                        Map.of("x-deduplication-publisher", name, "x-deduplication-sequence", 1);
                for (int attempt = 0; attempt < 2; attempt++) {
                    assertThat(publish(ann, "once", "", id, "of ann")).isTrue();
                    assertThat(publish(bob, "once", "", id, "of bob")).isTrue();
                }
                assertThat(List.of(next(ann, "once"), next(ann, "once")))
                        .containsExactly("of ann", "of bob");
                assertThat(ann.basicGet("once", true)).isNull();
            }
        }
    }

    @Test
    void circuitBreakerNameBelongsToItsNamespace() throws Exception {
        try (FakeBranchService service = new FakeBranchService()) {
            service.respond("/default", 500);
            for (String namespace : List.of("default", "team")) {
                node.api(
                        SecuredNode.ROOT,
                        "PUT /gateway/routes/" + namespace,
                        "{'uri':'%s','predicates':['Path=/%s'],'metadata':{'namespace':'%2$s'},'filters':[{'name':'CircuitBreaker','args':{'name':'backend','statusCodes':'500'}}]}"
                                .formatted(service.url(""), namespace),
                        200);
            }
            Conditions.await(
                    "both routes",
                    DEADLINE,
                    () -> TestHttp.get(node.url("gateway", "/team")).status() == 200);
            Conditions.await(
                    "an open breaker",
                    DEADLINE,
                    () -> {
                        for (int i = 0; i < 50; i++) {
                            TestHttp.get(node.url("gateway", "/default"));
                        }
                        return TestHttp.get(node.url("gateway", "/default")).status() == 503;
                    });
            assertThat(TestHttp.get(node.url("gateway", "/team")).status()).isEqualTo(200);
        }
    }
}

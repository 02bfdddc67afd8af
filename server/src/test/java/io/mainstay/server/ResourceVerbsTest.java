package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.main.AdminCliMain;
import io.mainstay.server.node.ServerNode;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/// Runs the standard verbs against a node.
class ResourceVerbsTest {

    private static ServerNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = LoopbackNode.start(directory, Map.of());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /// Runs a command, checks its exit code and returns its output.
    private static String run(ServerNode node, int exitCode, String line) {
        String[] arguments =
                (line + " --timeout 60 --server " + node.addresses().get("http")).split(" ");
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int actual =
                AdminCliMain.commandLine(arguments)
                        .setOut(writer)
                        .setErr(writer)
                        .execute(arguments);
        assertThat(actual).as("%s: %s", line, output).isEqualTo(exitCode);
        return output.toString();
    }

    private static String run(int exitCode, String line) {
        return run(node, exitCode, line);
    }

    private static String run(String line) {
        return run(ExitCode.OK, line);
    }

    @Test
    void groupIsDeletedOnlyWithoutMembers() {
        run(ExitCode.NOT_FOUND, "group delete billing --yes");
        run("topic create invoices");
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        node.addresses().getOrDefault("kafka", ""),
                        "group.id",
                        "billing",
                        "enable.auto.commit",
                        false);
        try (var consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("invoices"));
            await().atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .until(
                            () ->
                                    consumer.poll(Duration.ofMillis(100)).isEmpty()
                                            && !consumer.assignment().isEmpty());
            consumer.commitSync(
                    Map.of(new TopicPartition("invoices", 0), new OffsetAndMetadata(0)));

            assertThat(run(ExitCode.CONFLICT, "group delete billing --yes")).contains("members");
        }
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(
                        () ->
                                assertThat(run("group show billing -o json"))
                                        .contains("\"members\":[]", "invoices"));

        run("group delete billing --yes");

        run(ExitCode.NOT_FOUND, "group show billing");
        run(ExitCode.NOT_FOUND, "group delete billing --yes");
    }

    @Test
    void znodeCreateDoesNotOverwrite() {
        run("znode create /a/b one --parents");
        run(ExitCode.CONFLICT, "znode add /a/b");
        assertThat(run("znode show /a/b")).isEqualToIgnoringNewLines("one");
        run("znode update /a/b two");
        assertThat(run("znode describe /a/b")).isEqualToIgnoringNewLines("two");
        run("znode remove /a/b");
    }

    @Test
    void vhostUpdateKeepsWhatItDoesNotName() {
        run("vhost create shop --description Sales");
        run("vhost update shop --default-queue-type quorum");
        assertThat(run("vhost describe shop")).contains("Sales", "quorum");
        run("vhost limit create shop max-queues 77");
        assertThat(run("vhost limit show shop max-queues")).contains("77");
        run("vhost limit delete shop max-queues");
        run(ExitCode.NOT_FOUND, "vhost limit show shop max-queues");
    }

    @Test
    void bindingShowPrintsKeysAndArguments() {
        run("queue add orders --argument x-replicas=1");
        run("queue create orders --argument x-copies=1");
        run("binding add amq.topic orders --key order.# --argument region=eu");
        assertThat(run("binding show amq.topic orders")).contains("order.#", "\"region\":\"eu\"");
        run(ExitCode.NOT_FOUND, "binding show amq.topic orders --to-exchange");
    }

    @ParameterizedTest
    @CsvSource({
        "filter update products --expected 5, size (--expected)",
        "queue update orders --argument x-max-length=5, arguments of a queue",
        "exchange update events --type topic, arguments of an exchange",
        "binding update events orders --key k, routing key"
    })
    void updateOfAnImmutableResourceNamesWhatIsFixed(String command, String fixed) {
        assertThat(run(ExitCode.USAGE, command)).contains("not supported", fixed);
    }

    @Test
    void delayedPublishIsReportedAsScheduled() {
        run("exchange create later --type x-delayed-message --argument x-delayed-type=direct");
        run("queue create reminders");
        run("binding create later reminders --key k");
        assertThat(run("publish k hi --exchange later --header x-delay=3600000"))
                .startsWith("scheduled");
        assertThat(run("publish k hi --exchange later")).startsWith("published to 1 queue");
        run("binding create amq.direct reminders --key k");
        assertThat(run("publish k hi --exchange amq.direct --header x-delay=3600000"))
                .startsWith("published to 1 queue");
    }

    @Test
    void heldLockIsReportedAndADifferentSizeIsNotAwaited() {
        AdminClient admin =
                new AdminClient(
                        URI.create(node.addresses().get("http")),
                        null,
                        null,
                        Duration.ofMinutes(1));
        Object session = admin.post("/coordination/sessions", Map.of("timeoutMs", 120_000));
        admin.put(
                "/coordination/locks/report",
                Map.of("session", CliJson.member(session, "session")));

        assertThat(run(ExitCode.CONFLICT, "lock report --wait 0 true"))
                .contains("lock report is held by another client")
                .doesNotContain("allowed");
        assertThat(run(ExitCode.CONFLICT, "semaphore report --of 3 true"))
                .doesNotContain("not run");
    }

    @Test
    void jobsFiltersAndCachesAreListedAndShown() {
        run("job create opening 2099-12-24T18:00:00Z lb://shop/open");
        assertThat(run("job show opening")).contains("lb://shop/open");
        run("job delete opening");
        run(ExitCode.NOT_FOUND, "job show opening");
        run("filter create products 4711 4712");
        assertThat(run("filter ls")).containsPattern("products +2");
        assertThat(run("filter show products")).containsPattern("added +2");
        run("cache create pages home text");
        assertThat(run("cache list")).containsPattern("pages +1");
        run("transaction list --stalled");
    }

    @Test
    void usersAndTokensAreUpdatedButNeverCreatedByUpdate(@TempDir Path directory) throws Exception {
        try (ServerNode secured = LoopbackNode.start(directory, Map.of())) {
            String password =
                    secret(run(secured, ExitCode.OK, "user create root --yes -o json"), "password");
            String basic =
                    Base64.getEncoder()
                            .encodeToString(("root:" + password).getBytes(StandardCharsets.UTF_8));
            AdminClient admin =
                    new AdminClient(
                            URI.create(secured.addresses().get("http")),
                            "Basic " + basic,
                            null,
                            Duration.ofMinutes(1));
            String asRoot =
                    " --token="
                            + CliJson.member(admin.put("/users/root/tokens/test", null), "token");

            run(secured, ExitCode.OK, "user create ann --role viewer -n team-a" + asRoot);
            run(secured, ExitCode.OK, "user update ann --role operator" + asRoot);
            run(secured, ExitCode.NOT_FOUND, "user update bob --role viewer" + asRoot);
            run(secured, ExitCode.USAGE, "user update ann" + asRoot);
            run(secured, ExitCode.NOT_FOUND, "user token update ann ci" + asRoot);
            String first =
                    secret(
                            run(secured, ExitCode.OK, "user token create ann ci -o json" + asRoot),
                            "token");
            assertThat(run(secured, ExitCode.OK, "user token show ann ci" + asRoot))
                    .contains("OPERATOR", "team-a")
                    .doesNotContain(first);
            String second =
                    secret(
                            run(secured, ExitCode.OK, "user token update ann ci -o json" + asRoot),
                            "token");
            run(secured, ExitCode.AUTH, "registry list -n team-a --token=" + first);
            run(secured, ExitCode.OK, "registry list -n team-a --token=" + second);
            assertThat(run(secured, ExitCode.OK, "user token list" + asRoot))
                    .containsPattern("ann +ci")
                    .containsPattern("root +test");
            run(secured, ExitCode.OK, "user update ann --all-namespaces" + asRoot);
            run(secured, ExitCode.OK, "registry list --token=" + second);
        }
    }

    private static String secret(String output, String field) {
        return (String) CliJson.member(CliJson.parse(output.substring(output.indexOf('{'))), field);
    }
}

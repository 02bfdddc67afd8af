package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.OrderApplications.eventually;
import static io.mainstay.it.rocketmq.OrderApplications.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.testkit.TestNode;

import org.apache.rocketmq.client.producer.SendResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Runs `mainstay rocketmq` beside stock clients. With `--long`, the commands take turns on three nodes.
class RocketMqCommandsTest {

    @TempDir static Path directory;
    private static TestCluster<EmbeddedNode> cluster;
    private static OrderApplications apps;
    private static int calls;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.embedded(directory, Boolean.getBoolean("mainstay.long") ? 3 : 1);
        cluster.awaitBalanced();
        apps = new OrderApplications(cluster.node(1).rocketMqAddress());
    }

    @AfterAll
    static void stop() {
        apps.close();
        cluster.close();
    }

    private static String run(int exitCode, String line) {
        TestNode node = cluster.node(1 + calls++ % cluster.nodes().size());
        CliRunner.Result result =
                new InProcessCli(Map.of())
                        .run(
                                ("rocketmq " + line + " --timeout 60 --server " + node.httpUrl())
                                        .split(" "));
        assertThat(result.exitCode()).as(result.toString()).isEqualTo(exitCode);
        return result.out() + result.err();
    }

    private static String run(String line) {
        return run(ExitCode.OK, line);
    }

    private static List<String> column(String line, String field) {
        return CliJson.list(CliJson.parse(run(line + " -o json")), "items").stream()
                .map(item -> String.valueOf(CliJson.at(item, field)))
                .toList();
    }

    /// A client sends each trace once. The first one also creates the trace topic, which on a busy
    /// machine can take longer than the send waits.
    private static void awaitTraceTopic() {
        List<String> ids = new ArrayList<>();
        eventually(
                () -> {
                    ids.add(apps.producer().send(order("probes", "probe")).getMsgId());
                    assertThat(ids).anyMatch(id -> run("trace probes " + id).contains(" sent"));
                });
    }

    @Test
    void deadLettersReturnOnlyToTheirGroup() throws Exception {
        awaitTraceTopic();
        apps.failing.putAll(Map.of("dead-1", -1, "dead-2", -1, "later", 18));
        String id = apps.producer().send(order("orders", "dead-1")).getMsgId();
        apps.producer().send(order("orders", "dead-2"));
        apps.producer().send(order("orders", "later"));
        List<String> billed = apps.consume("billing", "orders", "*");
        eventually(
                () ->
                        assertThat(run("progress billing -o json"))
                                .contains("\"retries\":1", "\"deadLetters\":2", "\"members\":1"));
        // They fail again, and the command still ends.
        for (int i = 0; i < cluster.nodes().size(); i++) {
            calls = i;
            assertThat(run("resend billing --yes")).contains("resent 2");
            eventually(
                    () ->
                            assertThat(column("dead-letters billing", "properties.KEYS"))
                                    .containsExactlyInAnyOrder("dead-1", "dead-2"));
        }

        apps.failing.clear();
        run(ExitCode.NOT_FOUND, "resend billing " + column("find orders later", "id").getFirst());
        run("resend billing " + column("find %DLQ%billing dead-1", "id").getFirst());
        run(
                "resolve %RETRY%billing "
                        + column("retries billing", "id").getFirst()
                        + " deliver --yes");
        eventually(() -> assertThat(billed).containsOnly("dead-1", "later"));
        assertThat(column("find orders dead-1", "messageId")).containsExactly(id);
        eventually(
                () ->
                        assertThat(run("trace orders " + id))
                                .contains(
                                        " sent",
                                        "stored",
                                        "consume-failed",
                                        "dead-lettered",
                                        "resent",
                                        "consumed",
                                        "passed"));
        assertThat(column("dead-letters billing", "properties.KEYS")).containsExactly("dead-2");
        assertThat(run("discard billing --yes")).contains("deleted 1");
        assertThat(column("dead-letters billing", "id")).isEmpty();

        apps.consume("billing", "orders", "shipped");
        eventually(() -> assertThat(column("groups", "conflicts")).contains("[orders]"));
        run(ExitCode.NOT_FOUND, "progress nobody");
    }

    @Test
    void operatorDecidesHalfMessagesOnce() throws Exception {
        for (int i = 0; i < 103; i++) {
            apps.producer().sendMessageInTransaction(order("payments", "open"), null);
        }
        assertThat(run("topics")).containsPattern("payments +4 +0 +103 +0");
        List<String> ids = column("pending payments --half --limit 200", "id");
        assertThat(ids).hasSize(103).doesNotHaveDuplicates();
        assertThat(column("pending payments", "id")).isEmpty();

        run("resolve payments " + ids.get(0) + " rollback --yes");
        run(ExitCode.NOT_FOUND, "resolve payments " + ids.get(0) + " commit --yes");
        run(ExitCode.USAGE, "resolve payments " + ids.get(1) + " deliver --yes");
        run("resolve payments " + ids.get(1) + " commit --yes");
        eventually(() -> assertThat(column("find payments open", "id")).hasSize(1));
    }

    @Test
    void lookupMatchesWholeKeysAndReportsItsLimit() throws Exception {
        SendResult sent = apps.producer().send(order("lookups", "a k1"));
        apps.producer()
                .send(
                        IntStream.range(0, 300)
                                .mapToObj(i -> order("lookups", "K1 k1" + i))
                                .toList());
        for (String key : List.of("a", "k1", sent.getMsgId(), sent.getOffsetMsgId())) {
            assertThat(column("find lookups " + key, "messageId")).containsExactly(sent.getMsgId());
        }
        assertThat(column("find lookups a --until 2020-01-01T00:00:00Z", "id")).isEmpty();
        assertThat(run("find lookups K1")).contains("--until");
        assertThat(
                        apps.producer()
                                .queryMessage("lookups", "k1", 9, 0, Long.MAX_VALUE)
                                .getMessageList())
                .hasSize(1);
        assertThat(apps.producer().viewMessage("lookups", sent.getOffsetMsgId()).getKeys())
                .isEqualTo("a k1");
    }

    @Test
    void importNamesWhatItRejects() throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("metadata.json"),
                        "{'topicConfigTable':{'fine':{'readQueueNums':3,'writeQueueNums':3},'frozen':{'perm':4}},'subscriptionGroupTable':{'paused':{'consumeEnable':false},'odd':{'retryMaxTimes':'x'}}}"
                                .replace('\'', '"'));
        assertThat(run(ExitCode.CONFLICT, "import " + file))
                .contains("1 topics and 1 groups", "'frozen': perm", "'odd': retryMaxTimes");
        assertThat(run("topics")).containsPattern("fine +3").doesNotContain("frozen");
        assertThat(run("progress paused -o json")).contains("\"consumeEnabled\":false");
    }
}

package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;

/// Scans and produces records through the admin API and the CLI, and compares them with what Kafka's
/// clients write and read. With `--long`, each request goes to the next of five nodes.
class TopicRecordsTest {
    @TempDir static Path directory;
    private static TestCluster<EmbeddedNode> cluster;
    private static int requests;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.embedded(directory, Boolean.getBoolean("mainstay.long") ? 5 : 1);
        if (cluster.nodes().size() > 1) {
            cluster.awaitBalanced();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String nextUrl() {
        return cluster.nodes().get(requests++ % cluster.nodes().size()).httpUrl();
    }

    private static TestHttp.Response send(String method, String path, Object body)
            throws Exception {
        return TestHttp.call(method, nextUrl() + "/api/v1/messaging/" + path, CliJson.write(body));
    }

    private static Object call(String method, String path, Object body) throws Exception {
        TestHttp.Response response = send(method, path, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return CliJson.parse(response.body());
    }

    private static CliRunner.Result cli(String arguments) {
        return new InProcessCli(Map.of("MAINSTAY_SERVER", nextUrl()))
                .run(("topic " + arguments).split(" "));
    }

    private static String ok(String arguments) {
        CliRunner.Result result = cli(arguments);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.out();
    }

    private static Map<String, Object> client(Map<String, Object> more) {
        Map<String, Object> all = new HashMap<>(more);
        all.put("bootstrap.servers", "127.0.0.1:" + cluster.node(1).kafkaPort());
        return all;
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        return new KafkaProducer<>(client(more), new StringSerializer(), new StringSerializer());
    }

    /// Returns one field of the records of all pages.
    private static List<Object> scan(String topic, String field, Map<String, Object> request)
            throws Exception {
        Map<String, Object> body = new HashMap<>(request);
        List<Object> found = new ArrayList<>();
        Object page;
        do {
            page = call("POST", "topics/" + topic + "/scan", body);
            CliJson.list(page, "items").forEach(each -> found.add(CliJson.member(each, field)));
            body.remove("from");
            assertThat(CliJson.member(page, "cursor"))
                    .isNotEqualTo(body.put("cursor", CliJson.member(page, "cursor")));
        } while (!CliJson.member(page, "remaining").equals(0));
        return found;
    }

    @Test
    @LongTest
    void mergeSpansMorePartitionsThanOneRequestReads() throws Exception {
        pagesHaveEveryMatchOnceInTimeOrder(300, "zstd");
    }

    @Test
    @LongTest
    void scanCrossesTheGapsOfCompaction() throws Exception {
        ok(
                "create compacted --partitions 1 --set cleanup.policy=compact --set segment.ms=1 --set min.cleanable.dirty.ratio=0 --set max.compaction.lag.ms=1");
        Path file =
                Files.writeString(
                        directory.resolve("compacted"),
                        "a:first\n" + "b:old\n".repeat(5_000) + "b:new");
        ok("produce compacted --key-separator : --file " + file);
        // The newest batch is never compacted.
        ok("produce compacted last --key c");
        Conditions.await(
                "the compaction",
                Duration.ofMinutes(1),
                () -> scan("compacted", "key", Map.of("count", 1000)).size() == 3);
        assertThat(scan("compacted", "payload", Map.of("count", 1)))
                .containsExactly("first", "new", "last");
        assertThat(scan("compacted", "payload", Map.of("count", 1, "backward", true)))
                .containsExactly("last", "new", "first");
    }

    @ParameterizedTest
    @CsvSource({"5, none", "2, zstd"})
    void pagesHaveEveryMatchOnceInTimeOrder(int partitions, String compression) throws Exception {
        String topic = "merge-" + partitions;
        ok("create " + topic + " --partitions " + partitions);
        Random random = new Random(partitions);
        long startMs = System.currentTimeMillis() - 60_000;
        List<Object> all = new ArrayList<>();
        List<Object> matching = new ArrayList<>();
        try (var producer = producer(Map.of("compression.type", compression))) {
            for (int i = 0; i < 900; i++) {
                boolean matches = random.nextInt(20) == 0;
                String value =
                        "a".repeat(random.nextInt(15) == 0 ? 131_076 : 5)
                                + (matches ? "aAbaabC" : "abaab");
                var _ =
                        producer.send(
                                new ProducerRecord<>(topic, null, startMs + i, "k" + i, value));
                all.add("k" + i);
                if (matches) {
                    matching.add("k" + i);
                }
            }
        }
        String middle = Instant.ofEpochMilli(startMs + 400).toString();
        assertThat(scan(topic, "key", Map.of("count", 97))).isEqualTo(all);
        assertThat(
                        scan(
                                topic,
                                "key",
                                Map.of("count", 1000, "bodyBytes", 1 << 20, "backward", true)))
                .isEqualTo(all.reversed());
        assertThat(scan(topic, "key", Map.of("from", middle))).isEqualTo(all.subList(400, 900));
        assertThat(scan(topic, "key", Map.of("from", middle, "backward", true)))
                .isEqualTo(all.subList(0, 400).reversed());
        assertThat(scan(topic, "key", Map.of("contains", "AAABaabc", "bodyBytes", 8, "count", 7)))
                .isEqualTo(matching);
        assertThat(scan(topic, "key", Map.of("contains", "aabc", "backward", true, "count", 7)))
                .isEqualTo(matching.reversed());
        assertThat(scan(topic, "key", Map.of("key", "k7", "backward", true))).containsExactly("k7");
        assertThat(ok("tail " + topic + " --last 3 -n 3").lines())
                .map(line -> line.split("\t")[3])
                .containsExactly("k897", "k898", "k899");
    }

    @Test
    void abortedAndOpenTransactionsAreHiddenUnlessRequested() throws Exception {
        ok("create tx --partitions 1");
        try (var producer = producer(Map.of("transactional.id", "t"))) {
            producer.initTransactions();
            for (String value : List.of("aborted", "committed", "open")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("tx", value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else if (value.equals("committed")) {
                    producer.commitTransaction();
                }
            }
            assertThat(scan("tx", "payload", Map.of())).containsExactly("committed");
            assertThat(scan("tx", "payload", Map.of("backward", true, "count", 1)))
                    .containsExactly("committed");
            assertThat(scan("tx", "payload", Map.of("uncommitted", true)))
                    .containsExactly("aborted", "committed", "open");
        }
    }

    @Test
    void cursorFollowsNewPartitionsAndReportsDeletions() throws Exception {
        ok("create live --partitions 1");
        ok("produce live old");
        Map<String, Object> follow =
                Map.of(
                        "follow",
                        true,
                        "cursor",
                        CliJson.member(call("POST", "topics/live/scan", Map.of()), "endCursor"));
        ok("produce live first");
        ok("update live --partitions 2");
        ok("produce live second --partition 1");
        assertThat(scan("live", "payload", follow)).containsExactly("first", "second");
        try (Admin admin = Admin.create(client(Map.of()))) {
            admin.deleteRecords(
                            Map.of(new TopicPartition("live", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
        }
        assertThat(CliJson.member(call("POST", "topics/live/scan", follow), "deleted"))
                .isEqualTo(1);
        assertThat(CliJson.member(call("POST", "topics/live/scan", Map.of("from", "1")), "deleted"))
                .isEqualTo(1);
        ok("create other");
        assertThat(send("POST", "topics/other/scan", follow).status()).isEqualTo(400);
    }

    @Test
    void followingFromAFutureOffsetReturnsNothingBeforeIt() throws Exception {
        ok("create ahead --partitions 1");
        Object cursor =
                CliJson.member(call("POST", "topics/ahead/scan", Map.of("from", "1")), "cursor");
        ok("produce ahead zero");
        ok("produce ahead one");
        assertThat(scan("ahead", "payload", Map.of("cursor", cursor, "follow", true)))
                .containsExactly("one");
    }

    @Test
    void argumentsWithAnAtSignAreNotFiles() throws Exception {
        String value = "@" + Files.writeString(directory.resolve("private"), "content");
        ok("create mentions --partitions 1");
        ok("produce mentions " + value + " --key @@ann");
        assertThat(ok("consume mentions --key @@ann")).endsWith("\t@@ann\t" + value + "\n");
    }

    @Test
    void largeValueOfZeroBytesIsProducedAgain() throws Exception {
        ok("create zeros --partitions 1 --set max.message.bytes=3000000");
        ok(
                "produce zeros --format raw --file "
                        + Files.write(directory.resolve("zeros"), new byte[2 << 20]));
        ok(
                "produce zeros --format json --file "
                        + Files.writeString(
                                directory.resolve("zeros.json"), ok("consume zeros -o json")));
        assertThat(scan("zeros", "bytes", Map.of())).containsExactly(2 << 20, 2 << 20);
    }

    @Test
    @LongTest
    void interleavedTransactionsAreFollowedExactlyOnce() throws Exception {
        ok("create ledger --partitions 4");
        List<FutureTask<List<Object>>> writers =
                List.of(
                        new FutureTask<>(() -> writeTransactions(1)),
                        new FutureTask<>(() -> writeTransactions(2)));
        FutureTask<String> follower = new FutureTask<>(() -> ok("consume ledger -f -n 600"));
        Thread.startVirtualThread(follower);
        writers.forEach(Thread::startVirtualThread);
        List<Object> committed = new ArrayList<>();
        for (var writer : writers) {
            committed.addAll(writer.get());
        }
        assertThat(follower.get().lines())
                .<Object>map(line -> line.split("\t")[3])
                .containsExactlyInAnyOrderElementsOf(committed);
        for (boolean backward : List.of(false, true)) {
            assertThat(scan("ledger", "key", Map.of("count", 13, "backward", backward)))
                    .containsExactlyInAnyOrderElementsOf(committed);
        }
    }

    /// Aborts every other transaction, and returns the keys of the 300 committed records.
    private static List<Object> writeTransactions(int writer) {
        List<Object> committed = new ArrayList<>();
        try (var producer = producer(Map.of("transactional.id", "writer-" + writer))) {
            producer.initTransactions();
            for (int round = 0; round < 12; round++) {
                producer.beginTransaction();
                List<String> keys = new ArrayList<>();
                for (int i = 0; i < 50; i++) {
                    keys.add(writer + "-" + round + "-" + i);
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            "ledger", keys.getLast(), "x".repeat(100 * i)));
                }
                producer.flush();
                if (round % 2 == 0) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.addAll(keys);
                }
            }
        }
        return committed;
    }

    @Test
    void keysGetThePartitionsOfKafkasProducer() throws Exception {
        ok("create keyed --partitions 7");
        try (var producer = producer(Map.of())) {
            for (String key : List.of("", "a", "customer-7", "Zoë", "订单")) {
                int expected =
                        producer.send(new ProducerRecord<>("keyed", key, "v")).get().partition();
                ok("produce keyed v --key=" + key);
                assertThat(scan("keyed", "partition", Map.of("key", key)))
                        .containsExactly(expected, expected);
            }
        }
    }

    @Test
    void jsonOutputIsProducedAgainWithoutLoss() throws Exception {
        ok("create source --partitions 1");
        ok("create copy --partitions 1");
        byte[] binary = {0, (byte) 0xff, '\n', (byte) 0xc3};
        ok(
                "produce source --format raw --header h=1 --header h=ü=2 --file "
                        + Files.write(directory.resolve("binary"), binary));
        ok("produce source --tombstone --key gone");
        call(
                "POST",
                "topics/source/records",
                Map.of(
                        "records",
                        List.of(Map.of("key", "YcM=", "keyEncoding", "base64", "payload", ""))));
        String json = ok("consume source -o json");
        ok(
                "produce copy --format json --file "
                        + Files.writeString(
                                directory.resolve("json"), json, StandardCharsets.UTF_16));
        assertThat(ok("consume copy -o json")).isEqualTo(json);
        try (var consumer =
                new KafkaConsumer<>(
                        client(Map.of("auto.offset.reset", "earliest")),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition("copy", 0)));
            var records =
                    consumer.poll(Duration.ofMinutes(1)).records(new TopicPartition("copy", 0));
            assertThat(records)
                    .map(ConsumerRecord::value)
                    .containsExactly(binary, null, new byte[0]);
            assertThat(records.getFirst().headers())
                    .map(header -> new String(header.value(), StandardCharsets.UTF_8))
                    .containsExactly("1", "ü=2");
            assertThat(records.getLast().key()).containsExactly('a', 0xc3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void byteOrderMarksAndLineEndsAreNotProduced(String charset) throws Exception {
        ok("create " + charset + " --partitions 1");
        Path file =
                Files.writeString(
                        directory.resolve(charset),
                        "\uFEFFa:é:1\r\n\r\n  \r\nb: 2\rc:",
                        Charset.forName(charset));
        ok("produce " + charset + " --key-separator : --file " + file);
        assertThat(scan(charset, "key", Map.of())).containsExactly("a", "b", "c");
        assertThat(scan(charset, "payload", Map.of())).containsExactly("é:1", " 2", "");
    }

    @Test
    void malformedFileProducesNothing() throws Exception {
        ok("create latin --partitions 1");
        Path file =
                Files.writeString(
                        directory.resolve("latin"),
                        "plain line\n".repeat(2_500) + "é\n",
                        StandardCharsets.ISO_8859_1);
        assertThat(cli("produce latin --file " + file).exitCode()).isEqualTo(ExitCode.USAGE);
        ok("produce latin --charset windows-1252 --file " + file);
        assertThat(ok("consume latin")).hasLineCount(2_501).endsWith("é\n");
    }

    @Test
    void rejectedRecordStopsItsPartition() throws Exception {
        call("PUT", "topics/small", Map.of("settings", Map.of("max.message.bytes", "300")));
        Path file =
                Files.writeString(
                        directory.resolve("small"),
                        "fits\n".repeat(40) + "x".repeat(400) + "\nlater");
        assertThat(cli("produce small --file " + file).exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(scan("small", "payload", Map.of())).hasSize(40).containsOnly("fits");
        assertThat(
                        send(
                                        "POST",
                                        "topics/small/records",
                                        Map.of("records", List.of(Map.of("key", "no payload"))))
                                .status())
                .isEqualTo(400);
        call("PUT", "topics/small", Map.of("reset", List.of("max.message.bytes")));
        ok("produce small " + "x".repeat(400));
    }
}

package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Tests clients that fetch more than fits in the node's memory and then stop reading for a while.
@LongTest
class SlowReaderTest {

    private static final String TOPIC = "large";
    private static final short VERSION = 11;
    private static final int RECORDS = 8;

    /// Together the responses are twice the node's memory.
    private static final int REQUESTS = 64;

    @TempDir Path directory;

    @Test
    void slowReaderGetsEachResponseAfterReadingThePreviousOne() throws Exception {
        String value = "x".repeat(900_000);
        try (NodeProcess node = NodeProcess.start(directory);
                KafkaProducer<String, String> producer =
                        KafkaClientsTest.producer(node, "linger.ms", 0)) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>(TOPIC, 0, "", value)).get();
            }
            try (RawKafkaClient slow = new RawKafkaClient(node)) {
                for (int i = 0; i < REQUESTS; i++) {
                    slow.send(fetch(0), VERSION);
                }
                // Other clients are served meanwhile.
                assertThat(producer.send(new ProducerRecord<>(TOPIC, 0, "", "last")).get().offset())
                        .isEqualTo(RECORDS);
                // A response counts against the pool until its last bytes are written, and so may
                // reduce the next one to three records. Several unread ones would leave less.
                for (int i = 0; i < REQUESTS; i++) {
                    assertThat(bytesOf(slow)).isGreaterThan(3 * value.length());
                }
            }
        }
    }

    /// Each client fetches megabytes from a different offset. Only part of the topic is in the
    /// node's memory.
    @Test
    void manySlowReadersDoNotFillTheNode() throws Exception {
        String value = "x".repeat(100_000);
        List<RawKafkaClient> readers = new ArrayList<>();
        try (NodeProcess node = NodeProcess.start(directory);
                KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
            for (int i = 0; i < 1_000; i++) {
                producer.send(new ProducerRecord<>(TOPIC, 0, "", value));
            }
            producer.flush();
            for (int i = 0; i < 300; i++) {
                RawKafkaClient reader = new RawKafkaClient(node, 4_096);
                readers.add(reader);
                reader.send(fetch(2L * i), VERSION);
            }
            for (RawKafkaClient reader : readers) {
                assertThat(bytesOf(reader)).isGreaterThan(value.length());
            }
        } finally {
            for (RawKafkaClient reader : readers) {
                reader.close();
            }
        }
    }

    /// Records read from disk wait in pooled buffers, while other clients read their own responses
    /// or disconnect without them.
    @Test
    void aSlowReaderGetsItsOwnRecordsWhateverOthersReadMeanwhile() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory);
                KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
            for (int i = 0; i < 1_200; i++) {
                producer.send(new ProducerRecord<>(TOPIC, 0, "", valueAt(i)));
            }
            producer.flush();
            try (RawKafkaClient slow = new RawKafkaClient(node, 4_096);
                    RawKafkaClient quick = new RawKafkaClient(node)) {
                slow.send(fetch(0), VERSION);
                slow.send(fetch(50), VERSION);
                for (int offset = 100; offset < 400; offset += 10) {
                    try (RawKafkaClient goes = new RawKafkaClient(node, 4_096)) {
                        goes.send(fetch(offset + 5), VERSION);
                    }
                    quick.send(fetch(offset), VERSION);
                    assertRecordsFrom(offset, quick);
                }
                assertRecordsFrom(0, slow);
                assertRecordsFrom(50, slow);
            }
        }
    }

    private static String valueAt(long offset) {
        return "%09d ".formatted(offset).repeat(10_000);
    }

    private static void assertRecordsFrom(long first, RawKafkaClient reader) throws IOException {
        long offset = first;
        for (RecordBatch batch : FetchResponse.recordsOrFail(receive(reader)).batches()) {
            batch.ensureValid();
            for (Record record : batch) {
                assertThat(record.offset()).isEqualTo(offset);
                assertThat(record.value()).isEqualTo(UTF_8.encode(valueAt(offset++)));
            }
        }
        assertThat(offset).isGreaterThan(first);
    }

    private static int bytesOf(RawKafkaClient reader) throws IOException {
        return FetchResponse.recordsSize(receive(reader));
    }

    private static PartitionData receive(RawKafkaClient reader) throws IOException {
        return reader.receive(FetchResponse.class)
                .data()
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
    }

    private static FetchRequestData fetch(long offset) {
        FetchPartition partition =
                new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(Integer.MAX_VALUE);
        return new FetchRequestData()
                .setReplicaId(-1)
                .setMaxBytes(Integer.MAX_VALUE)
                .setTopics(
                        List.of(
                                new FetchTopic()
                                        .setTopic(TOPIC)
                                        .setPartitions(List.of(partition))));
    }
}

package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Corrupts one journal byte in the middle of a fetch response's range. The consumer must get all
/// earlier records, no corrupt record and no exception, and must continue once the byte is
/// repaired.
class CorruptRecordTest {

    private static final TopicPartition PARTITION = new TopicPartition("worn", 0);
    private static final int RECORDS = 40;
    private static final int CORRUPTED = 17;
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir Path directory;

    @Test
    void consumerStopsBeforeTheCorruptRecord() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory)) {
            try (KafkaProducer<String, String> producer =
                    KafkaClientsTest.producer(node, "linger.ms", 0)) {
                for (int i = 0; i < RECORDS; i++) {
                    producer.send(new ProducerRecord<>(PARTITION.topic(), 0, "", text(i))).get();
                }
            }
            evictFromHeap(node);
            Path damaged = overwriteLastByte('y');
            try (KafkaConsumer<String, String> consumer = KafkaClientsTest.consumer(node)) {
                consumer.assign(List.of(PARTITION));
                List<String> got = new ArrayList<>();
                Runnable poll =
                        () ->
                                consumer.poll(Duration.ofMillis(100))
                                        .forEach(one -> got.add(one.value()));
                Conditions.await(
                        "the log to name the file",
                        TIMEOUT,
                        () -> {
                            poll.run();
                            return got.size() >= CORRUPTED
                                    && node.process()
                                            .log()
                                            .contains(damaged.getFileName() + " is corrupt");
                        });
                assertThat(got).isEqualTo(texts(CORRUPTED));
                assertThat(node.process().log())
                        .contains("Cannot read partition 0 of topic 'worn'");

                overwriteLastByte('x');
                Conditions.await(
                        "the rest",
                        TIMEOUT,
                        () -> {
                            poll.run();
                            return got.size() >= RECORDS;
                        });
                assertThat(got.subList(0, RECORDS)).isEqualTo(texts(RECORDS));
            }
        }
    }

    /// Evicts the records from the heap, where the node caches recently applied entries.
    private static void evictFromHeap(NodeProcess node) {
        try (KafkaProducer<String, String> producer = KafkaClientsTest.producer(node)) {
            for (int i = 0; i < 16; i++) {
                producer.send(new ProducerRecord<>(PARTITION.topic(), 0, "", "z".repeat(500_000)));
            }
        }
    }

    private static List<String> texts(int count) {
        return IntStream.range(0, count).mapToObj(CorruptRecordTest::text).toList();
    }

    private static String text(int number) {
        return "record <" + number + "> " + "x".repeat(8_000);
    }

    /// Overwrites the last byte of the record in the only file that has it.
    private Path overwriteLastByte(char last) throws IOException {
        String wanted = text(CORRUPTED).substring(0, text(CORRUPTED).length() - 1);
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file :
                    paths.filter(path -> path.getFileName().toString().matches("\\d+\\.seg"))
                            .toList()) {
                // One byte is one char in this charset, so the index is the position.
                int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(wanted);
                if (at >= 0) {
                    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                        open.seek(at + (long) wanted.length());
                        open.write(last);
                    }
                    return file;
                }
            }
        }
        throw new AssertionError("no file has the record");
    }
}

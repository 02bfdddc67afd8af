package io.mainstay.topics.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.share.DeadRecord;
import io.mainstay.topics.stream.DeadLetterRecords.Batch;
import io.mainstay.topics.stream.DeadLetterRecords.Origin;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class DeadLetterRecordsTest {

    private static final Origin ORIGIN = new Origin("workers", "work", 3);
    private static final int MAX_BYTES = 1_000;

    /// Three records from offset 0 on; the last one is large.
    private static final ByteBuffer STORED =
            RecordBatchCodec.encode(
                    List.of(
                            entry("a", "first", new Header("trace", bytes("7"))),
                            entry("b", "second", new Header("__dlq.errors.topic", bytes("older"))),
                            entry("c", "x".repeat(2 * MAX_BYTES))));

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static Entry entry(String key, String value, Header... headers) {
        return new Entry(0, 1_000, bytes(key), bytes(value), List.of(headers));
    }

    private static StoredRecords found() {
        return new StoredRecords() {
            @Override
            public int bytes() {
                return STORED.remaining();
            }

            @Override
            public long nextOffset() {
                return 3;
            }

            @Override
            public List<ByteBuffer> parts() {
                return List.of(STORED.duplicate());
            }
        };
    }

    private static List<Entry> records(Batch batch) {
        return RecordBatchCodec.decode(0, batch.bytes(), List.of()).records();
    }

    private static Map<String, String> headers(Entry entry) {
        return entry.headers().stream()
                .collect(
                        Collectors.toMap(
                                Header::name,
                                each -> new String(each.value(), StandardCharsets.UTF_8)));
    }

    private static List<DeadRecord> dead(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> new DeadRecord(i, 2, i == 0)).toList();
    }

    @Test
    void headersGiveOriginAndReason() {
        Batch batch = DeadLetterRecords.of(ORIGIN, dead(0, 2), StoredRecords.NONE, 5, MAX_BYTES);

        assertThat(batch.count()).isEqualTo(2);
        Entry first = records(batch).getFirst();
        assertThat(first.key()).isNull();
        assertThat(first.value()).isNull();
        assertThat(first.timeMs()).isEqualTo(5);
        assertThat(headers(first))
                .containsOnly(
                        Map.entry("__dlq.errors.topic", "work"),
                        Map.entry("__dlq.errors.partition", "3"),
                        Map.entry("__dlq.errors.offset", "0"),
                        Map.entry("__dlq.errors.group", "workers"),
                        Map.entry("__dlq.errors.delivery.count", "2"),
                        Map.entry("__dlq.errors.message", "Offset rejected by client."));
        assertThat(headers(records(batch).getLast()))
                .containsEntry(
                        "__dlq.errors.message", "Offset delivery count exceeded the threshold.");
    }

    @Test
    void originalRecordAndHeadersAreCopiedUnlessTooLarge() {
        // The fourth record is in a batch that was not read.
        Batch batch = DeadLetterRecords.of(ORIGIN, dead(0, 4), found(), 5, MAX_BYTES);

        List<Entry> letters = records(batch);
        assertThat(batch.count()).isEqualTo(letters.size()).isEqualTo(3);
        assertThat(letters.get(0).value()).isEqualTo(bytes("first"));
        assertThat(headers(letters.get(0))).containsEntry("trace", "7").hasSize(7);
        assertThat(letters.get(1).key()).isEqualTo(bytes("b"));
        assertThat(headers(letters.get(1))).containsEntry("__dlq.errors.topic", "work").hasSize(6);
        assertThat(letters.get(2).value()).isNull();
        assertThat(headers(letters.get(2))).containsEntry("__dlq.errors.offset", "2");
    }

    @Test
    void recordsThatDoNotFitGoIntoTheNextBatch() {
        Batch batch = DeadLetterRecords.of(ORIGIN, dead(0, 100), StoredRecords.NONE, 5, MAX_BYTES);

        assertThat(batch.count()).isBetween(2, 10);
        assertThat(batch.bytes().remaining()).isLessThan(MAX_BYTES + 100);
    }
}

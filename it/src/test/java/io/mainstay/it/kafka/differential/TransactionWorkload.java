package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.NULL;
import static io.mainstay.it.kafka.differential.KafkaMessage.of;
import static io.mainstay.it.kafka.differential.RequestEpisode.ANY;

import io.mainstay.it.kafka.differential.ProduceBatch.Flaw;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Runs the transactions of one producer, in the original protocol or in that of Kafka 4.
final class TransactionWorkload {

    private static final int TRANSACTION_TIMEOUT_MS = 600_000;

    private final RequestEpisode e;
    private final RecordWorkload records;
    private final String id;
    private final boolean version2;
    private final Map<Integer, Long> sequences = new HashMap<>();
    private long producerId;
    private long epoch;

    TransactionWorkload(RequestEpisode episode) {
        this.e = episode;
        this.records = new RecordWorkload(e);
        this.id = e.name("x");
        this.version2 = e.oneIn(2) && e.servers.serves(ApiKeys.END_TXN, 5);
    }

    static KafkaMessage init(Object transactionalId) {
        return of(
                "transactional_id",
                transactionalId,
                "transaction_timeout_ms",
                TRANSACTION_TIMEOUT_MS,
                "producer_id",
                -1,
                "producer_epoch",
                -1);
    }

    void run() {
        adopt(e.send(ApiKeys.INIT_PRODUCER_ID, 0, ANY, init(id)));
        for (int i = 0; i < 40; i++) {
            e.<Runnable>pick(
                            this::produce,
                            this::produce,
                            this::produce,
                            this::commitOffsets,
                            this::end,
                            this::end,
                            records::fetch,
                            records::fetch,
                            records::listOffsets,
                            this::describe,
                            this::fetchOffsets,
                            () ->
                                    e.<Runnable>pick(
                                                    this::initAgain,
                                                    this::initAgain,
                                                    records::describeProducers,
                                                    this::abortAsAdmin)
                                            .run())
                    .run();
        }
    }

    private void adopt(KafkaMessage response) {
        if (response.isSuccess() && response.number("producer_id") >= 0) {
            producerId = response.number("producer_id");
            if (epoch != response.number("producer_epoch")) {
                sequences.clear();
            }
            epoch = response.number("producer_epoch");
        }
    }

    /// The current epoch, or now and then that of a fenced producer.
    private long epoch() {
        return e.oneIn(12) ? Math.max(0, epoch - 1) : epoch;
    }

    private KafkaMessage producer() {
        return of("transactional_id", id, "producer_id", producerId, "producer_epoch", epoch());
    }

    private void initAgain() {
        KafkaMessage request =
                e.oneIn(2)
                        ? init(id)
                        : init(id).with("producer_id", producerId, "producer_epoch", epoch());
        if (e.oneIn(6)) {
            request =
                    e.pick(
                            request.with("transaction_timeout_ms", e.pick(0, 1 << 30)),
                            init(""),
                            init(id).with("producer_epoch", 3));
        }
        adopt(e.send(ApiKeys.INIT_PRODUCER_ID, 0, ANY, request));
    }

    private void produce() {
        int partition = records.partition();
        if (!version2 && !e.oneIn(8)) {
            e.fuzz(
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    0,
                    3,
                    of(
                            "v3_and_below_transactional_id",
                            id,
                            "v3_and_below_producer_id",
                            producerId,
                            "v3_and_below_producer_epoch",
                            epoch(),
                            "v3_and_below_topics",
                            List.of(records.topic.with("partitions", List.of(partition)))));
        }
        List<KafkaMessage> content = records.records();
        long sequence = sequences.getOrDefault(partition, 0L) + (e.oneIn(15) ? 1 : 0);
        ProduceBatch batch =
                new ProduceBatch(
                        producerId,
                        epoch(),
                        sequence,
                        !e.oneIn(25),
                        CompressionType.NONE,
                        content,
                        Flaw.NONE);
        KafkaMessage request =
                records.produceRequest(partition, batch)
                        .with("transactional_id", e.oneIn(25) ? NULL : id);
        if (e.fuzz(ApiKeys.PRODUCE, version2 ? 12 : 0, version2 ? ANY : 11, request).isSuccess()) {
            sequences.put(partition, sequence + content.size());
            records.produced(partition, content.size());
        }
    }

    private void commitOffsets() {
        if (!version2 && !e.oneIn(8)) {
            e.fuzz(ApiKeys.ADD_OFFSETS_TO_TXN, producer().with("group_id", e.name("g")));
        }
        KafkaMessage offset =
                of(
                        "partition_index",
                        records.partition(),
                        "committed_offset",
                        e.random.nextInt(100),
                        "committed_leader_epoch",
                        -1);
        e.fuzz(
                ApiKeys.TXN_OFFSET_COMMIT,
                version2 ? 5 : 0,
                version2 ? ANY : 4,
                producer()
                        .with(
                                "group_id", e.name("g"),
                                "generation_id_or_member_epoch", -1,
                                "topics",
                                        List.of(
                                                records.topic.with(
                                                        "partitions", List.of(offset)))));
    }

    private void fetchOffsets() {
        GroupWorkload.fetchOffsets(e, e.name("g"), records.topic);
    }

    private void end() {
        adopt(
                e.fuzz(
                        ApiKeys.END_TXN,
                        version2 ? 5 : 0,
                        version2 ? ANY : 4,
                        producer().with("committed", !e.oneIn(3))));
    }

    private void describe() {
        e.fuzz(
                ApiKeys.FIND_COORDINATOR,
                1,
                ANY,
                of("key", id, "key_type", 1, "coordinator_keys", List.of(id)));
        e.fuzz(ApiKeys.DESCRIBE_TRANSACTIONS, of("transactional_ids", List.of(id)));
        e.fuzz(
                ApiKeys.LIST_TRANSACTIONS,
                of(
                        "state_filters",
                                e.pick(
                                        List.of(),
                                        List.of("Ongoing"),
                                        List.of("Empty", "CompleteAbort")),
                        "producer_id_filters", e.oneIn(3) ? List.of(producerId) : List.of(),
                        "duration_filter", e.pick(-1, -1, TRANSACTION_TIMEOUT_MS),
                        "transactional_id_pattern", e.pick(NULL, NULL, ".*-x", "y.*", "(")));
    }

    /// Sends what `kafka-transactions.sh abort` sends, for a partition that does not exist.
    private void abortAsAdmin() {
        KafkaMessage topic = records.topic.with("partition_indexes", List.of(9));
        e.send(
                ApiKeys.WRITE_TXN_MARKERS,
                0,
                ANY,
                of("markers", List.of(producer().with("topics", List.of(topic)))));
    }
}

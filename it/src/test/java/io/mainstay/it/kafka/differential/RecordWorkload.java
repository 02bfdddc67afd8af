package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.NULL;
import static io.mainstay.it.kafka.differential.KafkaMessage.of;
import static io.mainstay.it.kafka.differential.RequestEpisode.ANY;
import static io.mainstay.it.kafka.differential.RequestEpisode.TIMEOUT_MS;

import io.mainstay.it.kafka.differential.ProduceBatch.Flaw;
import io.mainstay.it.kafka.differential.RequestEpisode.Topic;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Produces, fetches, seeks and deletes records, with every cleanup policy and timestamp type.
final class RecordWorkload {

    /// Records are stamped a day before this, to distinguish their timestamps from a server's own.
    static final long START_MS = System.currentTimeMillis();

    private static final long BASE_MS = START_MS - Duration.ofDays(1).toMillis();
    private static final int PARTITIONS = 2;

    private final RequestEpisode e;
    private final long[] ends = new long[PARTITIONS];
    private final long[] sequences = new long[PARTITIONS];
    final Topic topic;

    RecordWorkload(RequestEpisode episode) {
        this.e = episode;
        List<KafkaMessage> settings = new ArrayList<>();
        settings.add(
                setting("cleanup.policy", e.pick("delete", "delete", "compact", "compact,delete")));
        settings.add(
                setting(
                        "message.timestamp.type",
                        e.pick("CreateTime", "CreateTime", "LogAppendTime")));
        settings.add(setting("max.message.bytes", "2000"));
        if (e.oneIn(4)) {
            settings.add(
                    setting(
                            "compression.type",
                            e.pick("uncompressed", "gzip", "snappy", "lz4", "zstd")));
        }
        this.topic = e.createTopic("t", PARTITIONS, settings);
    }

    private static KafkaMessage setting(String name, String value) {
        return of("name", name, "value", value);
    }

    void run() {
        KafkaMessage producer =
                e.send(ApiKeys.INIT_PRODUCER_ID, 0, ANY, TransactionWorkload.init(NULL));
        for (int i = 0; i < 50; i++) {
            e.<Runnable>pick(
                            this::produce,
                            this::produce,
                            this::produce,
                            () -> produceIdempotently(producer),
                            this::fetch,
                            this::fetch,
                            this::listOffsets,
                            this::listOffsets,
                            () ->
                                    e.<Runnable>pick(
                                                    this::epochEnd,
                                                    this::deleteRecords,
                                                    this::describeProducers,
                                                    this::fetchInSession)
                                            .run())
                    .run();
        }
    }

    int partition() {
        return e.random.nextInt(PARTITIONS);
    }

    /// Returns one to three valid records.
    List<KafkaMessage> records() {
        List<KafkaMessage> records = new ArrayList<>();
        for (int left = e.random.nextInt(3); left >= 0; left--) {
            records.add(
                    of(
                            "timestamp", BASE_MS + e.random.nextInt(20),
                            "key", "k" + e.random.nextInt(3),
                            "value", e.oneIn(8) ? NULL : "v" + e.random.nextInt(1000)));
        }
        return records;
    }

    KafkaMessage produceRequest(int partition, ProduceBatch batch) {
        KafkaMessage data =
                topic.with("partition_data", List.of(of("index", partition, "records", batch)));
        return of("acks", e.pick(1, -1), "timeout_ms", TIMEOUT_MS, "topic_data", List.of(data));
    }

    private void produce() {
        List<KafkaMessage> records = records();
        Flaw flaw = Flaw.NONE;
        KafkaMessage last = records.getLast();
        switch (e.random.nextInt(16)) {
            case 0 -> records.add(last.with("key", NULL));
            case 1 -> records.add(last.with("timestamp", START_MS + Duration.ofDays(1).toMillis()));
            case 2 -> records.add(last.with("timestamp", -1));
            case 3 -> records.add(last.with("value", "x".repeat(3000)));
            case 4, 5, 6 -> flaw = e.pick(Flaw.values());
            default -> {}
        }
        CompressionType compression =
                e.oneIn(2) ? CompressionType.NONE : e.pick(CompressionType.values());
        int partition = partition();
        KafkaMessage request =
                produceRequest(
                        partition, new ProduceBatch(-1, -1, -1, false, compression, records, flaw));
        if (e.fuzz(ApiKeys.PRODUCE, e.oneIn(12) ? request.with("acks", e.pick(0, 0, 2)) : request)
                .isSuccess()) {
            ends[partition] += records.size();
        }
    }

    private void produceIdempotently(KafkaMessage producer) {
        int partition = partition();
        List<KafkaMessage> records = records();
        long sequence = Math.max(0, sequences[partition] + (e.oneIn(4) ? e.pick(-2, -1, 1) : 0));
        long epoch = e.oneIn(10) ? 1 : 0;
        ProduceBatch batch =
                new ProduceBatch(
                        producer.number("producer_id"),
                        epoch,
                        sequence,
                        false,
                        CompressionType.NONE,
                        records,
                        Flaw.NONE);
        if (e.fuzz(ApiKeys.PRODUCE, produceRequest(partition, batch)).isSuccess()) {
            sequences[partition] = Math.max(sequences[partition], sequence + records.size());
            ends[partition] += records.size();
        }
        if (e.oneIn(4)) {
            e.send(ApiKeys.PRODUCE, 0, ANY, produceRequest(partition, batch));
        }
    }

    /// Counts records that another workload produced.
    void produced(int partition, int count) {
        ends[partition] += count;
    }

    private long offset(int partition) {
        return e.oneIn(3) ? 0 : e.random.nextLong(ends[partition] + 2);
    }

    private KafkaMessage fetchRequest(List<Integer> partitions, boolean mayLimit) {
        List<KafkaMessage> wanted = new ArrayList<>();
        for (int partition : partitions) {
            wanted.add(
                    of(
                            "partition",
                            partition,
                            "current_leader_epoch",
                            e.pick(-1, 0),
                            "fetch_offset",
                            offset(partition),
                            "last_fetched_epoch",
                            -1,
                            "log_start_offset",
                            -1,
                            "partition_max_bytes",
                            mayLimit && e.oneIn(5) ? 1 : 1 << 20));
        }
        return of(
                "replica_id",
                -1,
                "max_bytes",
                mayLimit && e.oneIn(8) ? 1 : 1 << 20,
                "isolation_level",
                e.pick(0, 1),
                "session_epoch",
                -1,
                "topics",
                wanted.isEmpty() ? List.of() : List.of(topic.with("partitions", wanted)));
    }

    void fetch() {
        e.fuzz(
                ApiKeys.FETCH,
                fetchRequest(e.oneIn(3) ? List.of(0, 1) : List.of(partition()), true));
    }

    private void fetchInSession() {
        e.servers.identifiers.forgetFetchSessions();
        int version = e.pick(7, 11, 12, 13, 18);
        KafkaMessage opened =
                e.send(
                        ApiKeys.FETCH,
                        version,
                        version,
                        fetchRequest(List.of(0, 1), false).with("session_epoch", 0));
        Object session = opened.get("session_id");
        KafkaMessage next =
                fetchRequest(e.oneIn(2) ? List.of() : List.of(partition()), false)
                        .with("session_id", session);
        e.send(ApiKeys.FETCH, version, version, next.with("session_epoch", e.pick(1, 1, 1, 5)));
        e.send(
                ApiKeys.FETCH,
                version,
                version,
                fetchRequest(List.of(), false).with("session_id", session));
    }

    void listOffsets() {
        long timestamp =
                e.oneIn(2) ? BASE_MS + e.random.nextInt(22) : e.pick(-1, -1, -2, -3, -4, -5, -6, 0);
        KafkaMessage partition =
                of(
                        "partition_index",
                        partition(),
                        "current_leader_epoch",
                        e.pick(-1, 0),
                        "timestamp",
                        timestamp);
        List<KafkaMessage> partitions =
                e.oneIn(20) ? List.of(partition, partition) : List.of(partition);
        e.fuzz(
                ApiKeys.LIST_OFFSETS,
                of(
                        "replica_id",
                        -1,
                        "isolation_level",
                        e.pick(0, 1),
                        "timeout_ms",
                        TIMEOUT_MS,
                        "topics",
                        List.of(topic.with("partitions", partitions))));
    }

    private void epochEnd() {
        KafkaMessage partition =
                of(
                        "partition",
                        partition(),
                        "current_leader_epoch",
                        e.pick(-1, 0),
                        "leader_epoch",
                        e.pick(0, 0, 1, -1));
        e.fuzz(
                ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                of(
                        "replica_id",
                        -1,
                        "topics",
                        List.of(topic.with("partitions", List.of(partition)))));
    }

    private void deleteRecords() {
        int partition = partition();
        KafkaMessage before = of("partition_index", partition, "offset", offset(partition));
        e.fuzz(
                ApiKeys.DELETE_RECORDS,
                of(
                        "timeout_ms",
                        TIMEOUT_MS,
                        "topics",
                        List.of(topic.with("partitions", List.of(before)))));
    }

    void describeProducers() {
        e.fuzz(
                ApiKeys.DESCRIBE_PRODUCERS,
                of("topics", List.of(topic.with("partition_indexes", List.of(partition())))));
    }
}

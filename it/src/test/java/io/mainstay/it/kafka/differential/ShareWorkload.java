package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.NULL;
import static io.mainstay.it.kafka.differential.KafkaMessage.of;
import static io.mainstay.it.kafka.differential.RequestEpisode.ANY;
import static io.mainstay.it.kafka.differential.RequestEpisode.TIMEOUT_MS;

import io.mainstay.it.kafka.differential.ProduceBatch.Flaw;
import io.mainstay.testkit.Conditions;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;

import java.time.Duration;
import java.util.List;

/// Acquires and acknowledges records as the only member of a share group, then manages its offsets.
final class ShareWorkload {

    private static final int ACCEPT = 1;
    private static final int RELEASE = 2;
    private static final int REJECT = 3;

    private final RequestEpisode e;
    private final RecordWorkload records;
    private final String group;
    private final KafkaMessage member;
    private int sessionEpoch;
    private int end;

    ShareWorkload(RequestEpisode episode) {
        this.e = episode;
        this.records = new RecordWorkload(e);
        this.group = e.name("s");
        this.member =
                of("group_id", group, "member_id", new Uuid(1, e.random.nextLong()).toString());
    }

    void run() {
        KafkaMessage earliest = of("name", "share.auto.offset.reset", "value", "earliest");
        KafkaMessage resource =
                of("resource_type", 32, "resource_name", group, "configs", List.of(earliest));
        e.send(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 0, ANY, of("resources", List.of(resource)));
        produce();
        join();
        e.send(ApiKeys.SHARE_FETCH, 0, ANY, fetchRequest().with("max_wait_ms", TIMEOUT_MS / 2));
        for (int i = 0; i < 20; i++) {
            e.<Runnable>pick(
                            this::produce,
                            this::fetch,
                            this::acknowledge,
                            this::acknowledge,
                            this::misuseSession)
                    .run();
        }
        describe();
        e.send(ApiKeys.SHARE_ACKNOWLEDGE, 0, ANY, member.with("share_session_epoch", -1));
        e.send(ApiKeys.SHARE_GROUP_HEARTBEAT, 0, ANY, member.with("member_epoch", -1));
        for (int i = 0; i < 4; i++) {
            manageOffsets();
        }
    }

    private void produce() {
        List<KafkaMessage> content = records.records();
        ProduceBatch batch =
                new ProduceBatch(-1, -1, -1, false, CompressionType.NONE, content, Flaw.NONE);
        e.send(ApiKeys.PRODUCE, 0, ANY, records.produceRequest(0, batch));
        end += content.size();
    }

    /// Joins, and sends heartbeats until the partitions are assigned. Their number depends on time.
    private void join() {
        KafkaMessage first =
                member.with(
                        "member_epoch", 0, "subscribed_topic_names", List.of(records.topic.name()));
        e.send(
                ApiKeys.SHARE_GROUP_HEARTBEAT,
                0,
                ANY,
                e.pick(first.with("group_id", ""), first.with("member_epoch", 3)));
        for (KafkaWireConnection server : List.of(e.servers.kafka, e.servers.node)) {
            long[] epoch = {0};
            Conditions.await(
                    "an assignment",
                    Duration.ofMillis(TIMEOUT_MS),
                    () -> {
                        KafkaMessage response =
                                server.send(
                                        ApiKeys.SHARE_GROUP_HEARTBEAT,
                                        1,
                                        first.with("member_epoch", epoch[0]));
                        epoch[0] = Math.max(0, response.number("member_epoch"));
                        return !response.all("topic_id").isEmpty();
                    });
        }
    }

    private List<KafkaMessage> partition(Object... fields) {
        return List.of(
                records.topic.with("partitions", List.of(of("partition_index", 0).with(fields))));
    }

    private KafkaMessage fetchRequest() {
        return member.with(
                "share_session_epoch", sessionEpoch++,
                "max_wait_ms", 100,
                "min_bytes", 1,
                "max_bytes", 1 << 20,
                "max_records", 500,
                "batch_size", 500,
                "topics", partition());
    }

    private void fetch() {
        e.send(ApiKeys.SHARE_FETCH, 0, ANY, fetchRequest());
    }

    private void acknowledge() {
        int first = e.random.nextInt(end);
        KafkaMessage batch =
                of(
                        "first_offset", first,
                        "last_offset", Math.min(end - 1, first + e.pick(0, 0, 1)),
                        "acknowledge_types", List.of(e.pick(ACCEPT, ACCEPT, RELEASE, REJECT)));
        List<KafkaMessage> batches =
                e.oneIn(4)
                        ? e.pick(
                                List.of(batch, batch.with("first_offset", first - 1)),
                                List.of(batch.with("last_offset", first - 1)),
                                List.of(batch.with("acknowledge_types", List.of(9))),
                                List.of(batch.with("acknowledge_types", List.of())),
                                List.of(batch.with("acknowledge_types", List.of(1, 1, 1))))
                        : List.of(batch);
        e.send(
                ApiKeys.SHARE_ACKNOWLEDGE,
                0,
                ANY,
                member.with(
                        "share_session_epoch",
                        sessionEpoch++,
                        "topics",
                        partition("acknowledgement_batches", batches)));
    }

    private void misuseSession() {
        KafkaMessage request = member.with("share_session_epoch", sessionEpoch + 7);
        KafkaMessage wrong =
                e.pick(
                        request,
                        request.with("member_id", new Uuid(2, 2).toString()),
                        request.with("member_id", e.pick(NULL, "")),
                        request.with("group_id", NULL));
        e.send(e.pick(ApiKeys.SHARE_FETCH, ApiKeys.SHARE_ACKNOWLEDGE), 0, ANY, wrong);
        if (e.oneIn(3)) {
            e.send(ApiKeys.SHARE_ACKNOWLEDGE, 0, ANY, member.with("share_session_epoch", 0));
        }
    }

    private void describe() {
        e.fuzz(
                ApiKeys.SHARE_GROUP_DESCRIBE,
                of("group_ids", List.of(group), "include_authorized_operations", e.oneIn(2)));
    }

    private void manageOffsets() {
        e.fuzz(
                ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                of("group_id", group, "topics", partition("start_offset", e.random.nextInt(end))));
        Object topics = e.oneIn(3) ? NULL : List.of(records.topic.with("partitions", List.of(0)));
        e.fuzz(
                ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                of("groups", List.of(of("group_id", group, "topics", topics))));
        if (e.oneIn(3)) {
            e.fuzz(
                    ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                    of("group_id", group, "topics", partition()));
        }
    }
}

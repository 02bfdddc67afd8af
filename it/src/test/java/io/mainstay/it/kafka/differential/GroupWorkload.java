package io.mainstay.it.kafka.differential;

import static io.mainstay.it.kafka.differential.KafkaMessage.NULL;
import static io.mainstay.it.kafka.differential.KafkaMessage.of;
import static io.mainstay.it.kafka.differential.RequestEpisode.ANY;

import io.mainstay.it.kafka.differential.RequestEpisode.Topic;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

import java.util.List;

/// Joins, commits to, describes and leaves a consumer group, in either group protocol.
///
/// The group has at most one member, so that no response waits for another client or a timer.
final class GroupWorkload {

    private static final int SESSION_TIMEOUT_MS = 300_000;

    private final RequestEpisode e;
    private final Topic topic;
    private final String group;
    private final boolean classic;
    private final Object instance;
    private Object member = "";
    private long generation = -1;

    GroupWorkload(RequestEpisode episode) {
        this.e = episode;
        this.topic = e.createTopic("t", 2, List.of());
        this.group = e.name("g");
        this.classic = !e.oneIn(3);
        this.instance = !classic && e.oneIn(3) ? "instance" : NULL;
    }

    void run() {
        for (int i = 0; i < 40; i++) {
            e.<Runnable>pick(
                            this::join,
                            this::join,
                            this::heartbeat,
                            this::commit,
                            this::commit,
                            () -> fetchOffsets(e, group, topic),
                            () -> fetchOffsets(e, group, topic),
                            this::describe,
                            () ->
                                    e.<Runnable>pick(
                                                    this::leave,
                                                    this::leave,
                                                    this::delete,
                                                    this::deleteOffsets)
                                            .run())
                    .run();
        }
    }

    private KafkaMessage membership() {
        return of(
                "group_id", group,
                "member_id", member,
                "generation_id", generation,
                "member_epoch", generation,
                "generation_id_or_member_epoch", generation,
                "instance_id", instance);
    }

    private void join() {
        if (classic) {
            joinClassic();
        } else if (generation < 0) {
            member = e.name("m");
            KafkaMessage request =
                    membership()
                            .with(
                                    "member_epoch", 0,
                                    "rebalance_timeout_ms", SESSION_TIMEOUT_MS,
                                    "subscribed_topic_names", List.of(topic.name()),
                                    "server_assignor",
                                            e.pick(NULL, NULL, "range", "uniform", "none"),
                                    "topic_partitions", List.of());
            KafkaMessage response = e.send(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 0, ANY, request);
            generation = response.isSuccess() ? response.number("member_epoch") : -1;
        }
    }

    private void joinClassic() {
        // A consumer's subscription in version 0: the topic, and no user data.
        String subscription =
                "\0\0\0\0\0\1\0" + (char) topic.name().length() + topic.name() + "\0\0\0\0";
        KafkaMessage request =
                membership()
                        .with(
                                "session_timeout_ms",
                                SESSION_TIMEOUT_MS,
                                "rebalance_timeout_ms",
                                SESSION_TIMEOUT_MS,
                                "protocol_type",
                                "consumer",
                                "protocols",
                                List.of(of("name", "range", "metadata", subscription)));
        if (e.oneIn(5)) {
            e.send(
                    ApiKeys.JOIN_GROUP,
                    0,
                    ANY,
                    e.pick(
                            request.with("session_timeout_ms", 1),
                            request.with("group_id", ""),
                            request.with("member_id", "unknown"),
                            request.with("protocols", List.of())));
            return;
        }
        KafkaMessage response = e.send(ApiKeys.JOIN_GROUP, 0, ANY, request);
        if (response.errors().contains(Errors.MEMBER_ID_REQUIRED)) {
            response =
                    e.send(
                            ApiKeys.JOIN_GROUP,
                            0,
                            ANY,
                            request.with("member_id", response.get("member_id")));
        }
        if (response.isSuccess()) {
            member = response.get("member_id");
            generation = response.number("generation_id");
            e.fuzz(
                    ApiKeys.SYNC_GROUP,
                    membership()
                            .with(
                                    "protocol_type",
                                    e.oneIn(10) ? NULL : "consumer",
                                    "protocol_name",
                                    "range",
                                    "assignments",
                                    List.of(of("member_id", member, "assignment", "assigned"))));
        }
    }

    private void heartbeat() {
        if (classic || e.oneIn(5)) {
            e.fuzz(ApiKeys.HEARTBEAT, membership());
        } else if (generation > 0) {
            KafkaMessage request = membership().with("rebalance_timeout_ms", -1);
            e.send(
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    0,
                    ANY,
                    e.pick(
                            request,
                            request,
                            request.with("member_epoch", generation + 5),
                            request.with("member_id", "unknown"),
                            request.with("group_id", "")));
        }
    }

    private void leave() {
        if (classic) {
            if (e.oneIn(3)) {
                e.send(ApiKeys.LEAVE_GROUP, 0, ANY, leaving("unknown"));
                return;
            }
            e.send(ApiKeys.LEAVE_GROUP, 0, ANY, leaving(member));
        } else {
            e.send(
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    0,
                    ANY,
                    membership().with("member_epoch", -1, "rebalance_timeout_ms", -1));
            // The next assignment of this group would wait for the assignment interval.
            e.send(ApiKeys.DELETE_GROUPS, 0, ANY, of("groups_names", List.of(group)));
        }
        member = "";
        generation = -1;
    }

    private KafkaMessage leaving(Object memberId) {
        return of(
                "group_id",
                group,
                "member_id",
                memberId,
                "members",
                List.of(of("member_id", memberId)));
    }

    private void commit() {
        KafkaMessage offset =
                of(
                        "partition_index", e.pick(0, 1),
                        "committed_offset", e.random.nextInt(100),
                        "committed_leader_epoch", e.pick(-1, 0),
                        "committed_metadata", e.pick(NULL, "", "note", "note", "x".repeat(4097)));
        e.fuzz(
                ApiKeys.OFFSET_COMMIT,
                membership()
                        .with(
                                "retention_time_ms",
                                -1,
                                "topics",
                                List.of(topic.with("partitions", List.of(offset)))));
    }

    static void fetchOffsets(RequestEpisode e, String group, Topic topic) {
        boolean all = e.oneIn(3);
        Object topics = all ? NULL : List.of(topic.with("partition_indexes", List.of(0, 1)));
        KafkaMessage one = of("group_id", group, "member_epoch", -1, "topics", topics);
        e.fuzz(
                ApiKeys.OFFSET_FETCH,
                all ? 2 : 0,
                ANY,
                one.with("groups", List.of(one), "require_stable", e.oneIn(2)));
    }

    private void describe() {
        e.fuzz(
                ApiKeys.FIND_COORDINATOR,
                of("key", group, "key_type", 0, "coordinator_keys", List.of(group)));
        KafkaMessage request =
                of(
                        "groups",
                        List.of(group),
                        "group_ids",
                        List.of(group),
                        "include_authorized_operations",
                        e.oneIn(2));
        e.fuzz(ApiKeys.DESCRIBE_GROUPS, request);
        e.fuzz(ApiKeys.CONSUMER_GROUP_DESCRIBE, request);
        e.fuzz(
                ApiKeys.LIST_GROUPS,
                of(
                        "states_filter", e.pick(List.of(), List.of("Stable"), List.of("empty")),
                        "types_filter",
                                e.pick(List.of(), List.of("classic"), List.of("Consumer"))));
    }

    private void delete() {
        e.fuzz(
                ApiKeys.DELETE_GROUPS,
                of("groups_names", e.oneIn(5) ? List.of(group, group) : List.of(group)));
    }

    private void deleteOffsets() {
        KafkaMessage partitions =
                topic.with("partitions", List.of(of("partition_index", e.pick(0, 1, 2))));
        e.fuzz(ApiKeys.OFFSET_DELETE, of("group_id", group, "topics", List.of(partitions)));
    }
}

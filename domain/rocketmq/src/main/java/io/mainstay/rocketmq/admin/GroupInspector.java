package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reports on consumer groups. A group counts as RocketMQ's if it has a retry or dead letter topic.
public record GroupInspector(AdminSession admin) {

    public List<String> names() {
        return namesIn(admin.topics());
    }

    private static List<String> namesIn(Map<String, TopicView> topics) {
        return topics.keySet().stream()
                .flatMap(topic -> Stream.ofNullable(RocketMqNames.groupOf(topic)))
                .filter(GroupInspector::isValid)
                .distinct()
                .sorted()
                .toList();
    }

    /// Kafka clients can create groups that RocketMQ's cannot name.
    private static boolean isValid(String group) {
        try {
            RocketMqNames.checkGroup(group);
            return true;
        } catch (BrokerException invalid) {
            return false;
        }
    }

    /// Returns a group's offsets in the topics that the caller may see.
    public List<ConsumerGroupAdmin.GroupOffset> offsets(String group) {
        return describe(group).offsets().stream().filter(this::isVisible).toList();
    }

    /// Returns the offset after the messages that a group has received, by queue, where it is known.
    public Map<Integer, Long> deliveredOffsets(String group, TopicView topic) {
        Map<Integer, Long> offsets = new HashMap<>(await(admin.user().pullOffsets(group, topic)));
        await(admin.pops().popOffsets(group, topic)).forEach(offsets::putIfAbsent);
        return offsets;
    }

    private boolean isVisible(ConsumerGroupAdmin.GroupOffset offset) {
        return admin.user()
                .permissions()
                .allowsTopic(KafkaAcl.DESCRIBE, RocketMqNames.clientTopic(offset.topic()));
    }

    private ConsumerGroupAdmin.Details describe(String group) {
        admin.user().permissions().checkGroup(KafkaAcl.DESCRIBE, group);
        return await(admin.user().namespace().groupAdmin().describe(group));
    }

    /// Returns the groups that consume a topic, each with only its lag there.
    public List<GroupLag> consumersOf(TopicView topic) {
        return await(admin.user().namespace().lag().ofAll()).stream()
                .filter(
                        group ->
                                isValid(group.name())
                                        && admin.user()
                                                .permissions()
                                                .allowsGroup(KafkaAcl.DESCRIBE, group.name()))
                .flatMap(group -> Stream.ofNullable(group.byTopic().get(topic.name())))
                .toList();
    }

    public List<GroupProgress> all() {
        Map<String, TopicView> topics = admin.topics();
        List<String> names = namesIn(topics);
        Map<String, GroupLag> lags = new HashMap<>();
        await(admin.user().namespace().lag().ofAll()).forEach(lag -> lags.put(lag.name(), lag));
        return progress(
                names.stream()
                        .map(name -> lags.getOrDefault(name, new GroupLag(name, 0, List.of())))
                        .toList(),
                topics);
    }

    public Optional<GroupProgress> find(String group) {
        ConsumerGroupAdmin.Details details = describe(group);
        Map<String, TopicView> topics = admin.topics();
        GroupProgress found =
                progress(List.of(await(admin.user().namespace().lag().of(details))), topics)
                        .getFirst();
        return details.isInUse() || !found.members().isEmpty() || namesIn(topics).contains(group)
                ? Optional.of(found)
                : Optional.empty();
    }

    private List<GroupProgress> progress(List<GroupLag> groups, Map<String, TopicView> topics) {
        // Requested together, so that an unreachable node costs one timeout.
        var members =
                groups.stream()
                        .map(group -> admin.user().consumers(group.name()))
                        .toList()
                        .iterator();
        List<TopicView> own =
                groups.stream()
                        .flatMap(
                                group ->
                                        Stream.of(
                                                        RocketMqNames.RETRY_PREFIX,
                                                        RocketMqNames.DEAD_LETTER_PREFIX)
                                                .flatMap(
                                                        prefix ->
                                                                Stream.ofNullable(
                                                                        topics.get(
                                                                                prefix
                                                                                        + group
                                                                                                .name()))))
                        .toList();
        Backlog backlog =
                new Backlog(
                        await(
                                admin.store()
                                        .currentOffsets(
                                                own.stream()
                                                        .flatMap(
                                                                topic ->
                                                                        topic
                                                                                .partitionIds()
                                                                                .stream())
                                                        .toList())),
                        await(admin.held().counts(own)));
        List<GroupProgress> result = new ArrayList<>();
        for (GroupLag group : groups) {
            String retryTopic = RocketMqNames.RETRY_PREFIX + group.name();
            List<GroupLag.Partition> queues = new ArrayList<>();
            Map<Integer, Long> retried = new HashMap<>();
            for (GroupLag.Partition queue : group.partitions()) {
                if (RocketMqNames.clientTopic(queue.position().topic()).equals(retryTopic)) {
                    retried.put(queue.position().partition(), queue.position().offset());
                } else if (isVisible(queue.position())) {
                    queues.add(queue);
                }
            }
            TopicView deadLetters = topics.get(RocketMqNames.DEAD_LETTER_PREFIX + group.name());
            int resent = new ResentDeadLetters(admin, group.name()).retained().size();
            result.add(
                    new GroupProgress(
                            new GroupLag(group.name(), group.members(), queues),
                            admin.user().groupConfig(group.name()),
                            await(members.next()),
                            backlog.of(topics.get(retryTopic), retried),
                            Math.max(0, backlog.of(deadLetters, Map.of()) - resent)));
        }
        return result;
    }

    private record Backlog(Map<Long, PartitionOffsets> ranges, Map<Long, HeldRecords.Counts> held) {

        /// Counts a topic's delayed messages, and those after the committed offsets.
        long of(@Nullable TopicView topic, Map<Integer, Long> committed) {
            if (topic == null) {
                return 0;
            }
            long total = 0;
            for (long id : topic.partitionIds()) {
                PartitionOffsets range = ranges.get(id);
                if (range == null) {
                    throw BrokerException.unavailable(
                            "Topic '" + topic.name() + "' has no reachable leader");
                }
                total +=
                        range.end()
                                - Math.clamp(
                                        committed.getOrDefault(TopicView.indexOf(id), 0L),
                                        range.start(),
                                        range.end());
                total += held.getOrDefault(id, HeldRecords.Counts.NONE).delayed();
            }
            return total;
        }
    }
}

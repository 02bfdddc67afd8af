package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.access.api.Action;
import io.mainstay.common.Result;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.rocketmq.broker.ConsumerOffset;
import io.mainstay.rocketmq.broker.StoredFilters;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Creates, changes and deletes topics and consumer groups. Repeating a change is safe.
public record MetadataEditor(AdminSession admin) {

    /// @param messageType a value of [TopicSetting#ROCKETMQ_MESSAGE_TYPE]; `null` keeps the current one
    public record TopicConfig(int queues, boolean isOrdered, @Nullable String messageType) {}

    /// Creates a topic, or adds queues to it and changes its settings.
    public void putTopic(String name, TopicConfig config) {
        int queues = config.queues;
        admin.awaitCurrentMetadata();
        Optional<TopicView> existing = await(admin.user().findTopic(KafkaAcl.DESCRIBE, name));
        TopicView topic =
                existing.orElseGet(
                        () ->
                                admin.audited(
                                        "creation of topic " + name,
                                        () -> await(admin.user().createTopic(name, queues))));
        if (topic.partitions() > queues) {
            throw BrokerException.invalid(
                    "Topic '%s' has %d queues, which cannot be reduced to %d"
                            .formatted(name, topic.partitions(), queues));
        }
        if (topic.partitions() < queues) {
            admin.user().permissions().checkTopic(KafkaAcl.ALTER, name);
            change("growth of topic " + name, new TopicChange.Grow(topic.name(), queues));
        }
        Map<String, String> changes = new TreeMap<>();
        if (config.messageType instanceof String type
                && !type.equals(topic.setting(TopicSetting.ROCKETMQ_MESSAGE_TYPE))) {
            changes.put(TopicSetting.ROCKETMQ_MESSAGE_TYPE.key(), type);
        }
        if (config.isOrdered != Boolean.parseBoolean(topic.setting(TopicSetting.ROCKETMQ_ORDER))) {
            changes.put(TopicSetting.ROCKETMQ_ORDER.key(), String.valueOf(config.isOrdered));
        }
        if (!changes.isEmpty()) {
            if (existing.isPresent()) {
                admin.user().permissions().checkTopic(KafkaAcl.ALTER, name);
            }
            change(
                    "settings of topic " + name,
                    new TopicChange.Configure(topic.name(), Map.copyOf(changes)));
        }
    }

    public void deleteTopic(String name) {
        admin.awaitCurrentMetadata();
        await(admin.user().findTopic(KafkaAcl.DELETE, name))
                .ifPresent(
                        topic ->
                                change(
                                        "deletion of topic " + name,
                                        new TopicChange.Delete(topic.name())));
        if (name.startsWith(RocketMqNames.DEAD_LETTER_PREFIX)) {
            new ResentDeadLetters(admin, name.substring(RocketMqNames.DEAD_LETTER_PREFIX.length()))
                    .forgetDeleted();
        }
    }

    private void change(String action, TopicChange change) {
        admin.audited(action, () -> BrokerSession.topicOf(await(admin.store().change(change))));
    }

    /// @param changes by the key of a [GroupSetting]; `null` restores the default
    public void putGroup(String group, Map<String, @Nullable String> changes) {
        admin.user().permissions().checkGroup(KafkaAcl.ALTER_CONFIGS, group);
        await(admin.user().authorize(group));
        configure(group, changes);
        await(admin.user().groupTopic(RocketMqNames.RETRY_PREFIX, group));
    }

    /// Restores a group's default settings. Its retry and dead letter topics stay.
    public void deleteGroup(String group, boolean withOffsets) {
        admin.user().permissions().checkGroup(KafkaAcl.DELETE, group);
        if (withOffsets) {
            admin.audited(
                    "deletion of group " + group,
                    () ->
                            switch (await(admin.user().namespace().groupAdmin().delete(group))) {
                                case Result.Rejected(var reason, String message)
                                        when reason != Result.Kind.NOT_FOUND ->
                                        throw BrokerException.invalid(message);
                                case Result.Unknown(String message) ->
                                        throw new BrokerException(
                                                BrokerException.Reason.UNKNOWN, message);
                                default -> true;
                            });
            forgetFilters(group);
        }
        Map<String, @Nullable String> defaults = new TreeMap<>();
        for (GroupSetting setting : GroupSetting.values()) {
            if (!setting.isKafkaSetting()) {
                defaults.put(setting.key(), null);
            }
        }
        configure(group, defaults);
    }

    /// Best effort: the filters only describe the positions that were deleted.
    private void forgetFilters(String group) {
        GroupSettingStore settings = admin.user().namespace().groupSettings();
        Set<String> marks = new TreeSet<>(settings.marks(group));
        marks.removeIf(mark -> !mark.startsWith(StoredFilters.PREFIX));
        if (!marks.isEmpty()) {
            await(settings.changeMarks(group, marks, false));
        }
    }

    private void configure(String group, Map<String, @Nullable String> changes) {
        admin.audited(
                "settings of group " + group,
                () ->
                        switch (await(
                                admin.user().namespace().groupSettings().change(group, changes))) {
                            case Result.Applied<Result.Empty> _ -> true;
                            case Result.Rejected(var reason, String message) ->
                                    throw reason.kind() == Result.Kind.UNAVAILABLE
                                            ? BrokerException.unavailable(message)
                                            : BrokerException.invalid(message);
                            case Result.Unknown(String message) ->
                                    throw new BrokerException(
                                            BrokerException.Reason.UNKNOWN, message);
                        });
    }

    /// Replaces a group's offsets in some queues of a topic.
    ///
    /// @param isForced whether the filters that are behind an offset move forward to it
    /// @return the push consumers, which keep their own positions until the caller notifies them
    public List<GroupMember> resetOffsets(
            String group, TopicView topic, Map<Integer, Long> offsets, boolean isForced) {
        admin.user().permissions().checkRole(Action.WRITE);
        await(admin.user().authorize(group));
        String name = RocketMqNames.clientTopic(topic.name());
        List<GroupMember> members = await(admin.user().consumers(group));
        if (members.stream().anyMatch(member -> member.kind() == GroupMember.Kind.PULL)) {
            throw BrokerException.invalid(
                    "Stop the pull consumers of group '"
                            + group
                            + "' first: they would overwrite the new offsets");
        }
        List<GroupMember> running =
                members.stream().filter(member -> member.kind() == GroupMember.Kind.PUSH).toList();
        Map<Long, Long> targets = new TreeMap<>();
        offsets.forEach((queue, offset) -> targets.put(topic.partitionId(queue), offset));
        return admin.audited(
                "offset reset of group " + group + " for topic " + name,
                () -> {
                    commit(group, targets, isForced);
                    // A reset that fails must fence nobody, so the first write comes before
                    // the fence. The second one replaces the commits in between.
                    await(admin.user().fenceCommits(group, targets));
                    commit(group, targets, isForced);
                    return running;
                });
    }

    private void commit(String group, Map<Long, Long> offsets, boolean isForced) {
        GroupOffsetStore store = admin.user().namespace().groupOffsets();
        List<GroupOffsetStore.Commit> commits = new ArrayList<>();
        offsets.forEach(
                (partition, offset) ->
                        commits.add(
                                isForced
                                        ? GroupOffsetStore.Commit.of(partition, offset)
                                        : ConsumerOffset.rewind(
                                                partition,
                                                await(store.fetch(group, partition)),
                                                offset)));
        String error = await(store.commit(group, commits));
        if (!error.isEmpty()) {
            throw new BrokerException(BrokerException.Reason.UNKNOWN, error);
        }
    }
}

package io.mainstay.head.kafka;

import io.mainstay.common.Result;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableReplicaAssignment;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Creates and deletes topics, and adds partitions. Requests are validated in Kafka's order.
///
/// A replication factor or assignment is checked against all nodes, including those that are down.
record TopicCalls(KafkaConfig config, TopicStore logs, TopicResolver topics) {

    private static final int FIRST_DELETE_VERSION_WITH_IDS = 6;
    private static final int DEFAULT = -1;

    void create(KafkaCall call) {
        CreateTopicsRequestData request = call.data(CreateTopicsRequestData.class);
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (List<CreatableTopic> sameTopic :
                groupByTopic(request.topics(), CreatableTopic::name)) {
            CreatableTopicResult result =
                    new CreatableTopicResult()
                            .setName(sameTopic.getFirst().name())
                            .setErrorMessage(null);
            response.topics().add(result);
            pending.add(
                    attempt(
                            () ->
                                    apply(
                                            toCreateChange(requireSingle(sameTopic)),
                                            assignmentOf(sameTopic.getFirst()),
                                            request.validateOnly()),
                            topic -> describe(topic, sameTopic.getFirst(), result),
                            (error, message) ->
                                    result.setErrorCode(error.code()).setErrorMessage(message)));
        }
        whenAll(pending, () -> call.respond(response));
    }

    private TopicChange toCreateChange(CreatableTopic topic) {
        String name = topic.name();
        Topic.validate(name);
        if (logs.topics().topic(name) != null) {
            throw new TopicExistsException("Topic '%s' already exists.".formatted(name));
        }
        if (name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            throw new InvalidRequestException("The name '%s' is reserved".formatted(name));
        }
        requireNotInternal(name);
        Map<String, String> settings = new TreeMap<>();
        for (CreatableTopicConfig setting : topic.configs()) {
            if (setting.value() == null) {
                throw new InvalidConfigurationException(
                        "The topic setting '%s' has no value".formatted(setting.name()));
            }
            settings.put(setting.name(), setting.value());
        }
        int partitions =
                topic.assignments().isEmpty() ? partitions(topic) : partitionsFromAssignment(topic);
        return logs.defaults()
                .applyTo(
                        new TopicChange.Create(name, partitions, settings, requestedFactor(topic)));
    }

    /// Returns 0 for the default.
    private static int requestedFactor(CreatableTopic topic) {
        return topic.assignments().isEmpty()
                ? Math.max(0, topic.replicationFactor())
                : topic.assignments().iterator().next().brokerIds().size();
    }

    private int partitions(CreatableTopic topic) {
        int nodes = logs.replication().nodes().size();
        int factor = topic.replicationFactor();
        int partitions =
                topic.numPartitions() == DEFAULT
                        ? config.defaultPartitions()
                        : topic.numPartitions();
        if (factor != DEFAULT && (factor < 1 || (factor > nodes && partitions > 0))) {
            throw new InvalidReplicationFactorException(
                    "Replication factor %d is invalid: the cluster has %d node(s) (allowed: 1 to %d, or -1)"
                            .formatted(factor, nodes, nodes));
        }
        return partitions;
    }

    private int partitionsFromAssignment(CreatableTopic topic) {
        if (topic.replicationFactor() != DEFAULT || topic.numPartitions() != DEFAULT) {
            throw new InvalidRequestException(
                    "With a replica assignment, partition count and replication factor must be -1");
        }
        int partitions = topic.assignments().size();
        for (int i = 0; i < partitions; i++) {
            if (topic.assignments().find(i) == null) {
                throw new InvalidReplicaAssignmentException(
                        "The replica assignment lacks partition " + i);
            }
        }
        checkAssignments(assignmentOf(topic));
        return partitions;
    }

    private static List<List<Integer>> assignmentOf(CreatableTopic topic) {
        return topic.assignments().stream()
                .sorted(Comparator.comparingInt(CreatableReplicaAssignment::partitionIndex))
                .map(CreatableReplicaAssignment::brokerIds)
                .toList();
    }

    private static List<List<Integer>> assignmentOf(CreatePartitionsTopic topic) {
        return topic.assignments() == null
                ? List.of()
                : topic.assignments().stream().map(CreatePartitionsAssignment::brokerIds).toList();
    }

    private void checkAssignments(List<List<Integer>> assignments) {
        Set<Integer> nodes = logs.replication().dataNodes();
        for (List<Integer> replicas : assignments) {
            if (replicas.isEmpty()
                    || replicas.size() != assignments.getFirst().size()
                    || replicas.size() != new HashSet<>(replicas).size()
                    || !nodes.containsAll(replicas)) {
                throw new InvalidReplicaAssignmentException(
                        "Each partition needs the same number of distinct replicas among the nodes "
                                + nodes);
            }
        }
    }

    private void describe(TopicView topic, CreatableTopic requested, CreatableTopicResult result) {
        ReplicationStatus replication = logs.replication();
        boolean isDryRun = logs.topics().topic(topic.id()) == null;
        int hosts = isDryRun ? replication.nodes().size() : replication.replicas(topic, 0).size();
        int factor = replication.effectiveFactor(requestedFactor(requested));
        result.setTopicId(TopicResolver.id(topic))
                .setNumPartitions(topic.partitions())
                .setReplicationFactor((short) Math.clamp(hosts, 1, factor))
                .setConfigs(configs(topic));
    }

    private static List<CreatableTopicConfigs> configs(TopicView topic) {
        List<CreatableTopicConfigs> configs = new ArrayList<>();
        for (TopicSetting setting : TopicSetting.values()) {
            if (!ConfigCalls.isListed(topic, setting)) {
                continue;
            }
            configs.add(
                    new CreatableTopicConfigs()
                            .setName(setting.key())
                            .setValue(topic.setting(setting))
                            .setReadOnly(ConfigCalls.isReadOnly(topic, setting))
                            .setConfigSource(ConfigCalls.sourceOf(topic, setting)));
        }
        return configs;
    }

    void delete(KafkaCall call) {
        DeleteTopicsRequestData request = call.data(DeleteTopicsRequestData.class);
        List<DeleteTopicState> requested = new ArrayList<>(request.topics());
        request.topicNames().forEach(name -> requested.add(new DeleteTopicState().setName(name)));
        DeleteTopicsResponseData response = new DeleteTopicsResponseData();
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (List<DeleteTopicState> sameTopic : groupByTopic(requested, topic -> topic)) {
            DeletableTopicResult result =
                    new DeletableTopicResult()
                            .setName(sameTopic.getFirst().name())
                            .setTopicId(sameTopic.getFirst().topicId());
            response.responses().add(result);
            pending.add(
                    attempt(
                            () -> logs.change(toDeleteChange(requireSingle(sameTopic))),
                            topic ->
                                    result.setName(topic.name())
                                            .setTopicId(TopicResolver.id(topic)),
                            (error, message) ->
                                    result.setErrorCode(error.code()).setErrorMessage(message)));
        }
        whenAll(pending, () -> call.respond(response));
    }

    private TopicChange toDeleteChange(DeleteTopicState topic) {
        boolean byId = topic.name() == null;
        if (byId == topic.topicId().equals(Uuid.ZERO_UUID)) {
            throw new InvalidRequestException("Specify either the name or the id of a topic");
        }
        short version = (short) (byId ? FIRST_DELETE_VERSION_WITH_IDS : 0);
        TopicView existing =
                topics.find(version, FIRST_DELETE_VERSION_WITH_IDS, topic.name(), topic.topicId());
        if (existing == null) {
            throw TopicResolver.notFoundError(version, FIRST_DELETE_VERSION_WITH_IDS).exception();
        }
        requireNotInternal(existing.name());
        return new TopicChange.Delete(existing.name());
    }

    void createPartitions(KafkaCall call) {
        CreatePartitionsRequestData request = call.data(CreatePartitionsRequestData.class);
        CreatePartitionsResponseData response = new CreatePartitionsResponseData();
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (List<CreatePartitionsTopic> sameTopic :
                groupByTopic(request.topics(), CreatePartitionsTopic::name)) {
            CreatePartitionsTopicResult result =
                    new CreatePartitionsTopicResult().setName(sameTopic.getFirst().name());
            response.results().add(result);
            pending.add(
                    attempt(
                            () ->
                                    apply(
                                            toGrowChange(requireSingle(sameTopic)),
                                            assignmentOf(sameTopic.getFirst()),
                                            request.validateOnly()),
                            _ -> {},
                            (error, message) ->
                                    result.setErrorCode(error.code()).setErrorMessage(message)));
        }
        whenAll(pending, () -> call.respond(response));
    }

    private TopicChange toGrowChange(CreatePartitionsTopic topic) {
        TopicView existing = logs.topics().topic(topic.name());
        if (existing == null) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
        }
        requireNotInternal(existing.name());
        if (topic.assignments() != null && topic.count() <= existing.partitions()) {
            throw new InvalidPartitionsException(
                    "Topic '%s' already has %d partitions"
                            .formatted(topic.name(), existing.partitions()));
        }
        if (topic.assignments() != null) {
            int added = topic.count() - existing.partitions();
            if (topic.assignments().size() != added) {
                throw new InvalidReplicaAssignmentException(
                        "%d partition(s) are added, but %d are assigned"
                                .formatted(added, topic.assignments().size()));
            }
            checkAssignments(assignmentOf(topic));
            int assigned = topic.assignments().getFirst().brokerIds().size();
            int factor = logs.replication().factor(existing);
            if (assigned > factor) {
                throw new InvalidReplicaAssignmentException(
                        "%d replicas are assigned, but the topic's replication factor is %d"
                                .formatted(assigned, factor));
            }
        }
        return new TopicChange.Grow(topic.name(), topic.count());
    }

    private static void requireNotInternal(String name) {
        if (TopicResolver.isInternal(name)) {
            throw new InvalidRequestException(
                    "The topic '%s' is managed by its coordinator".formatted(name));
        }
    }

    /// Groups the entries of a request that name the same topic.
    private static <T> Collection<List<T>> groupByTopic(Collection<T> entries, Function<T, ?> key) {
        Map<Object, List<T>> groups = new LinkedHashMap<>();
        entries.forEach(
                one -> groups.computeIfAbsent(key.apply(one), _ -> new ArrayList<>()).add(one));
        return groups.values();
    }

    private static <T> T requireSingle(List<T> sameTopic) {
        if (sameTopic.size() > 1) {
            throw new InvalidRequestException("The request names the topic more than once");
        }
        return sameTopic.getFirst();
    }

    private CompletableFuture<Result<TopicView>> apply(
            TopicChange change, List<List<Integer>> assignment, boolean validateOnly) {
        return validateOnly ? logs.dryRun(change) : logs.change(change, assignment);
    }

    /// Starts a change, which may throw if it is invalid, and reports its outcome.
    private static CompletableFuture<?> attempt(
            Supplier<CompletableFuture<Result<TopicView>>> change,
            Consumer<TopicView> onDone,
            BiConsumer<Errors, @Nullable String> onError) {
        try {
            return change.get().thenAccept(outcome -> report(outcome, onDone, onError));
        } catch (ApiException invalid) {
            onError.accept(Errors.forException(invalid), invalid.getMessage());
            return CompletableFuture.completedFuture(null);
        }
    }

    static void report(
            Result<TopicView> outcome,
            Consumer<TopicView> onDone,
            BiConsumer<Errors, @Nullable String> onError) {
        switch (outcome) {
            case Result.Applied(TopicView topic) -> onDone.accept(topic);
            case Result.Rejected(Result.Reason reason, String message) ->
                    onError.accept(error(reason), message);
            case Result.Unknown(String message) ->
                    onError.accept(Errors.REQUEST_TIMED_OUT, message);
        }
    }

    static void whenAll(List<CompletableFuture<?>> all, Runnable then) {
        CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).thenRun(then);
    }

    static Errors error(Result.Reason reason) {
        return switch (TopicError.of(reason)) {
            case EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
            case NOT_FOUND -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case BAD_NAME -> Errors.INVALID_TOPIC_EXCEPTION;
            case BAD_PARTITIONS -> Errors.INVALID_PARTITIONS;
            case BAD_REPLICATION_FACTOR -> Errors.INVALID_REPLICATION_FACTOR;
            case BAD_ASSIGNMENT -> Errors.INVALID_REPLICA_ASSIGNMENT;
            case BAD_SETTING -> Errors.INVALID_CONFIG;
            case UNAVAILABLE -> Errors.NOT_CONTROLLER;
            case QUOTA_EXCEEDED -> Errors.POLICY_VIOLATION;
        };
    }
}

package io.mainstay.head.kafka;

import io.mainstay.common.Result;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.coordinator.KafkaTopicSettings;

import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Describes and alters the configs of topics and groups. Broker configs are read-only.
record ConfigCalls(TopicStore logs, GroupConfigs groups, BrokerConfigs broker) {

    // Operations of IncrementalAlterConfigs.
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    /// Hides Mainstay's own keys unless they are set. Tools copy all listed keys to Kafka, which
    /// would reject these.
    static boolean isListed(TopicView topic, TopicSetting setting) {
        return !setting.isExtension() || topic.settings().containsKey(setting.key());
    }

    static byte sourceOf(TopicView topic, TopicSetting setting) {
        return (topic.settings().containsKey(setting.key())
                        ? ConfigSource.TOPIC_CONFIG
                        : ConfigSource.DEFAULT_CONFIG)
                .id();
    }

    void describe(KafkaCall call) {
        DescribeConfigsRequestData request = call.data(DescribeConfigsRequestData.class);
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        for (DescribeConfigsResource resource : request.resources()) {
            DescribeConfigsResult result =
                    new DescribeConfigsResult()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName());
            response.results().add(result);
            if (ConfigResource.Type.forId(resource.resourceType()) == ConfigResource.Type.UNKNOWN
                    || (GroupConfigs.isGroup(resource.resourceType())
                            && resource.resourceName().isEmpty())) {
                result.setErrorCode(Errors.INVALID_REQUEST.code())
                        .setErrorMessage("Unknown resource type, or a group without a name");
            } else if (GroupConfigs.isGroup(resource.resourceType())) {
                result.setConfigs(groups.describe(resource, request));
            } else if (BrokerConfigs.isBroker(resource.resourceType())) {
                broker.describe(call, resource, result);
            } else if (isTopic(resource.resourceType())) {
                TopicView topic = logs.topics().topic(resource.resourceName());
                if (topic == null) {
                    boolean valid = Topic.isValid(resource.resourceName());
                    result.setErrorCode(
                            (valid
                                            ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                                            : Errors.INVALID_TOPIC_EXCEPTION)
                                    .code());
                } else {
                    result.setConfigs(describeTopic(topic, resource, request));
                }
            }
        }
        call.respond(response);
    }

    private static boolean isTopic(byte type) {
        return type == ConfigResource.Type.TOPIC.id();
    }

    private static List<DescribeConfigsResourceResult> describeTopic(
            TopicView topic, DescribeConfigsResource resource, DescribeConfigsRequestData request) {
        List<DescribeConfigsResourceResult> all = new ArrayList<>();
        List<String> keys = resource.configurationKeys();
        for (TopicSetting setting : TopicSetting.values()) {
            if (!isListed(topic, setting)) {
                continue;
            }
            if (keys != null && !keys.isEmpty() && !keys.contains(setting.key())) {
                continue;
            }
            DescribeConfigsResourceResult one =
                    new DescribeConfigsResourceResult()
                            .setName(setting.key())
                            .setValue(topic.setting(setting))
                            .setReadOnly(isReadOnly(topic, setting))
                            .setConfigSource(sourceOf(topic, setting))
                            .setConfigType(typeOf(setting).id());
            if (request.includeDocumentation()) {
                one.setDocumentation(setting.description());
            }
            if (request.includeSynonyms()) {
                one.setSynonyms(
                        List.of(
                                new DescribeConfigsSynonym()
                                        .setName(setting.key())
                                        .setValue(topic.setting(setting))
                                        .setSource(sourceOf(topic, setting))));
            }
            all.add(one);
        }
        return all;
    }

    /// Keeps MirrorMaker from copying a setting that Kafka rejects. It would then create the topic
    /// without any setting, and so with Kafka's retention.
    static boolean isReadOnly(TopicView topic, TopicSetting setting) {
        return topic.settings().get(setting.key()) instanceof String value
                && !KafkaTopicSettings.isValid(setting, value);
    }

    private static ConfigType typeOf(TopicSetting setting) {
        return switch (setting.kind()) {
            case INT -> ConfigType.INT;
            case LONG -> ConfigType.LONG;
            case FRACTION -> ConfigType.DOUBLE;
            case SWITCH -> ConfigType.BOOLEAN;
            case CHOICE -> ConfigType.STRING;
            case LIST, REPLICAS -> ConfigType.LIST;
        };
    }

    /// Handles the older AlterConfigs, which resets every key that it does not name to its default.
    void legacyAlterConfigs(KafkaCall call) {
        AlterConfigsRequestData request = call.data(AlterConfigsRequestData.class);
        List<AlterConfigsResourceResponse> results = new ArrayList<>();
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (var resource : request.resources()) {
            AlterConfigsResourceResponse result =
                    new AlterConfigsResourceResponse()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName());
            results.add(result);
            Map<String, @Nullable String> changes = new TreeMap<>();
            TopicView topic = logs.topics().topic(resource.resourceName());
            if (GroupConfigs.isGroup(resource.resourceType())) {
                groups.settings().overrides(resource.resourceName()).keySet().stream()
                        .filter(key -> GroupSetting.of(key) != null)
                        .forEach(key -> changes.put(key, null));
            } else if (topic != null) {
                topic.settings().keySet().forEach(key -> changes.put(key, null));
            }
            resource.configs().forEach(one -> changes.put(one.name(), one.value()));
            AlterResult invalid =
                    validateOperations(
                            resource.configs().stream()
                                    .map(
                                            one ->
                                                    new AlterableConfig()
                                                            .setName(one.name())
                                                            .setValue(one.value()))
                                    .toList());
            pending.add(
                    (invalid != null
                                    ? CompletableFuture.completedFuture(invalid)
                                    : alterConfigs(
                                            resource.resourceType(),
                                            resource.resourceName(),
                                            changes,
                                            request.validateOnly()))
                            .thenAccept(
                                    outcome ->
                                            result.setErrorCode(outcome.error.code())
                                                    .setErrorMessage(outcome.message)));
        }
        CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.respond(new AlterConfigsResponseData().setResponses(results)));
    }

    private record AlterResult(Errors error, @Nullable String message) {}

    private CompletableFuture<AlterResult> alterConfigs(
            byte type, String name, Map<String, @Nullable String> changes, boolean validateOnly) {
        if (name.isEmpty() && !BrokerConfigs.isBroker(type)) {
            return CompletableFuture.completedFuture(
                    new AlterResult(Errors.INVALID_REQUEST, "The resource has no name"));
        }
        if (isTopic(type) && !Topic.isValid(name)) {
            return CompletableFuture.completedFuture(
                    new AlterResult(Errors.INVALID_TOPIC_EXCEPTION, "The topic name is invalid"));
        }
        if (GroupConfigs.isGroup(type)) {
            // Removing a key that no group can have changes nothing.
            changes.entrySet()
                    .removeIf(
                            one -> one.getValue() == null && GroupSetting.of(one.getKey()) == null);
            return groups.alter(name, changes, validateOnly)
                    .thenApply(
                            outcome ->
                                    new AlterResult(
                                            SettingsErrors.of(outcome, Errors.INVALID_CONFIG),
                                            outcome.message().isEmpty()
                                                    ? null
                                                    : outcome.message()));
        }
        boolean isBroker = type == ConfigResource.Type.BROKER.id();
        if (isBroker && changes.values().stream().allMatch(Objects::isNull)) {
            // Kafka's tools remove throttle limits that a node never had.
            return CompletableFuture.completedFuture(new AlterResult(Errors.NONE, null));
        }
        if (!isTopic(type)) {
            return CompletableFuture.completedFuture(
                    new AlterResult(
                            Errors.INVALID_REQUEST,
                            "Only topic and group configs can be altered; change node settings in the node's configuration"));
        }
        TopicChange change = logs.defaults().applyTo(new TopicChange.Configure(name, changes));
        return (validateOnly ? logs.dryRun(change) : logs.change(change))
                .thenApply(
                        outcome ->
                                switch (outcome) {
                                    case Result.Applied<TopicView> _ ->
                                            new AlterResult(Errors.NONE, null);
                                    case Result.Rejected(var reason, String message) ->
                                            new AlterResult(TopicCalls.error(reason), message);
                                    case Result.Unknown(String message) ->
                                            new AlterResult(Errors.REQUEST_TIMED_OUT, message);
                                });
    }

    void alterConfigs(KafkaCall call) {
        IncrementalAlterConfigsRequestData request =
                call.data(IncrementalAlterConfigsRequestData.class);
        List<IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse> results =
                new ArrayList<>();
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (var resource : request.resources()) {
            var result =
                    new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName());
            results.add(result);
            TopicView topic = logs.topics().topic(resource.resourceName());
            Map<String, @Nullable String> changes = new TreeMap<>();
            for (AlterableConfig one : resource.configs()) {
                changes.put(one.name(), applyOperation(topic, one));
            }
            AlterResult invalid = validateOperations(resource.configs());
            pending.add(
                    (invalid != null
                                    ? CompletableFuture.completedFuture(invalid)
                                    : alterConfigs(
                                            resource.resourceType(),
                                            resource.resourceName(),
                                            changes,
                                            request.validateOnly()))
                            .thenAccept(
                                    outcome ->
                                            result.setErrorCode(outcome.error.code())
                                                    .setErrorMessage(outcome.message)));
        }
        CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                .thenRun(
                        () ->
                                call.respond(
                                        new IncrementalAlterConfigsResponseData()
                                                .setResponses(results)));
    }

    /// Validates the operations on one resource, but not their values. Returns `null` if they are
    /// valid.
    private static @Nullable AlterResult validateOperations(
            Collection<AlterableConfig> operations) {
        Set<String> keys = new HashSet<>();
        for (AlterableConfig one : operations) {
            byte operation = one.configOperation();
            if (!keys.add(one.name())) {
                return new AlterResult(Errors.INVALID_REQUEST, "Duplicate setting: " + one.name());
            }
            if (operation < SET || operation > SUBTRACT) {
                return new AlterResult(
                        Errors.INVALID_REQUEST, "Unknown operation on " + one.name());
            }
            if (operation != DELETE && one.value() == null) {
                return new AlterResult(Errors.INVALID_REQUEST, "Null value for " + one.name());
            }
            TopicSetting setting = TopicSetting.of(one.name());
            if (operation >= APPEND && (setting == null || typeOf(setting) != ConfigType.LIST)) {
                return new AlterResult(
                        Errors.INVALID_CONFIG,
                        "Cannot append to or subtract from %s: it is not a list"
                                .formatted(one.name()));
            }
        }
        return null;
    }

    /// Returns the value after an operation, or `null` for the default.
    private static @Nullable String applyOperation(
            @Nullable TopicView topic, AlterableConfig config) {
        TopicSetting setting = TopicSetting.of(config.name());
        String value = config.value();
        byte operation = config.configOperation();
        if (operation < APPEND || value == null || topic == null || setting == null) {
            return operation == DELETE ? null : value;
        }
        Set<String> items = new LinkedHashSet<>(TopicSetting.splitList(topic.setting(setting)));
        if (operation == APPEND) {
            items.addAll(TopicSetting.splitList(value));
        } else {
            TopicSetting.splitList(value).forEach(items::remove);
        }
        return String.join(",", items);
    }
}

package io.mainstay.head.http.topics;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.NamedJson;
import io.mainstay.head.http.router.Range;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Manages topics under `/api/v1/messaging/topics`.
final class TopicAdminCalls {

    private static final String TOPICS = "/api/v1/messaging/topics";
    private static final String TOPIC = TOPICS + "/{topic}";
    private static final String RECORDS = TOPIC + "/partitions/{partition}/records";

    private static final int MAX_FACTOR = 5;

    private TopicAdminCalls() {}

    /// @param namespaces `null` if this node serves no topics
    static List<AdminRoute> routes(@Nullable TopicNamespaces namespaces) {
        return List.of(
                TopicRouteFactory.route(
                        HttpMethod.GET,
                        TOPICS,
                        Action.MONITOR,
                        ResourceType.TOPIC,
                        ResponseType.pageOf(TopicJson.class),
                        namespaces,
                        TopicAdminCalls::listTopics),
                TopicRouteFactory.route(
                        HttpMethod.GET,
                        TOPIC,
                        Action.MONITOR,
                        ResourceType.TOPIC,
                        ResponseType.of(TopicDetailsJson.class),
                        namespaces,
                        TopicAdminCalls::showTopic),
                TopicRouteFactory.route(
                        HttpMethod.PUT,
                        TOPIC,
                        Action.OPERATE,
                        ResourceType.TOPIC,
                        ResponseType.of(NamedJson.class),
                        namespaces,
                        TopicAdminCalls::put),
                TopicRouteFactory.route(
                        HttpMethod.DELETE,
                        TOPIC,
                        Action.OPERATE,
                        ResourceType.TOPIC,
                        ResponseType.of(NamedJson.class),
                        namespaces,
                        TopicAdminCalls::delete),
                TopicRouteFactory.route(
                        HttpMethod.GET,
                        RECORDS,
                        Action.OPERATE,
                        ResourceType.TOPIC,
                        ResponseType.of(TopicRecordsJson.class),
                        namespaces,
                        TopicAdminCalls::browse));
    }

    private static void listTopics(AdminRequest request, TopicNamespace namespace)
            throws BadRequestException {
        TopicStore logs = namespace.store();
        Collection<TopicView> topics =
                request.queryFlag("hideInternal") ? namespace.clientTopics() : logs.topics().all();
        var pager = ListPager.of(TopicJson.class, TopicJson::name);
        CompletableFuture<Optional<Map<String, List<GroupLag>>>> consumers =
                namespace
                        .lag()
                        .ofAll()
                        .thenApply(lags -> Optional.of(byTopic(lags)))
                        .exceptionally(_ -> Optional.empty());
        logs.currentOffsets(
                        topics.stream().flatMap(topic -> topic.partitionIds().stream()).toList())
                .thenCombine(
                        consumers,
                        (offsets, lags) ->
                                topics.stream()
                                        .map(topic -> summarize(logs, topic, offsets, lags))
                                        .toList())
                .thenAccept(request.onLoop(all -> pager.respond(request, all)));
    }

    private static Map<String, List<GroupLag>> byTopic(List<GroupLag> groups) {
        return groups.stream()
                .flatMap(group -> group.byTopic().entrySet().stream())
                .collect(
                        Collectors.groupingBy(
                                Map.Entry::getKey,
                                Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    /// @param lags by topic; empty while a coordinator is unavailable
    private static TopicJson summarize(
            TopicStore logs,
            TopicView topic,
            Map<Long, PartitionOffsets> offsets,
            Optional<Map<String, List<GroupLag>>> lags) {
        List<GroupLag> groups =
                lags.map(all -> all.getOrDefault(topic.name(), List.of())).orElse(null);
        long records = 0;
        long bytes = 0;
        int replicas = logs.replication().factor(topic);
        int unavailable = 0;
        for (int i = 0; i < topic.partitions(); i++) {
            replicas = Math.min(replicas, logs.replication().replicas(topic, i).size());
            PartitionOffsets position = offsets.get(topic.partitionId(i));
            if (position == null) {
                unavailable++;
                position = logs.recentOffsets(topic, i);
            }
            records += position == null ? 0 : position.end() - position.start();
            bytes += position == null ? 0 : position.bytes();
        }
        return new TopicJson(
                topic.name(),
                topic.partitions(),
                records,
                bytes,
                logs.replication().factor(topic),
                replicas,
                unavailable,
                groups == null ? -1 : groups.size(),
                groups == null ? -1 : GroupLag.max(groups.stream().mapToLong(GroupLag::records)),
                groups == null ? -1 : GroupLag.max(groups.stream().mapToLong(GroupLag::lagMs)));
    }

    /// Looks up the topic of the path, which may have just been created through another node.
    ///
    /// @param then runs on the request's event loop
    static void findTopic(
            AdminRequest request, TopicStore logs, Consumer<@Nullable TopicView> then) {
        String name = request.pathParam(0);
        TopicView known = logs.topics().topic(name);
        if (known != null) {
            then.accept(known);
        } else {
            logs.awaitCurrentTopics()
                    .thenAccept(request.onLoop(_ -> then.accept(logs.topics().topic(name))));
        }
    }

    static void withTopic(AdminRequest request, TopicStore logs, Consumer<TopicView> then) {
        findTopic(
                request,
                logs,
                topic -> {
                    if (topic == null) {
                        request.respondError(
                                404,
                                "no-topic",
                                "topic not found: '" + request.pathParam(0) + "'",
                                "");
                    } else {
                        then.accept(topic);
                    }
                });
    }

    private static void showTopic(AdminRequest request, TopicNamespace namespace) {
        TopicStore logs = namespace.store();
        withTopic(
                request,
                logs,
                topic ->
                        logs.currentOffsets(topic.partitionIds())
                                .thenApply(offsets -> details(logs, topic, offsets))
                                .thenAccept(request.onLoop(json -> request.respond(200, json))));
    }

    private static TopicDetailsJson details(
            TopicStore logs, TopicView topic, Map<Long, PartitionOffsets> offsets) {
        List<PartitionJson> partitions = new ArrayList<>();
        for (int i = 0; i < topic.partitions(); i++) {
            partitions.add(PartitionJson.of(logs, topic, i, offsets.get(topic.partitionId(i))));
        }
        Map<String, String> settings = new TreeMap<>();
        for (TopicSetting setting : TopicSetting.values()) {
            settings.put(setting.key(), topic.setting(setting));
        }
        return new TopicDetailsJson(
                topic.name(),
                topic.id().toString(),
                logs.replication().factor(topic),
                partitions,
                topic.settings(),
                settings);
    }

    private record TopicBody(
            @Range(min = 1, max = Integer.MAX_VALUE) @Default(number = 0) int partitions,
            Map<String, String> settings,
            List<String> reset,
            @Range(min = 1, max = MAX_FACTOR) @Default(number = 0) int replicationFactor) {}

    /// Creates the topic or, if it exists, adds partitions and applies the given settings.
    private static void put(AdminRequest request, TopicNamespace namespace) {
        TopicStore logs = namespace.store();
        String name = request.pathParam(0);
        KafkaAclGuard acls = new KafkaAclGuard(namespace.acls());
        boolean creates = request.isCreateOnly() || logs.topics().topic(name) == null;
        if (!acls.authorizeAnyTopicChange(request, creates ? "create" : "configure", name)) {
            return;
        }
        request.readBody(
                TopicRouteFactory.BODY_BYTES,
                TopicBody.class,
                body -> {
                    Map<String, String> settings = body.settings();
                    Map<String, @Nullable String> changes = withResets(settings, body.reset());
                    int factor = body.replicationFactor();
                    TopicView existing = request.isCreateOnly() ? null : logs.topics().topic(name);
                    if (!authorizePut(request, acls, existing, body.partitions(), changes)) {
                        return;
                    }
                    if (existing != null && factor != 0) {
                        requireFactor(logs.replication(), existing, factor);
                    }
                    if (existing == null) {
                        int partitionCount = Math.max(1, body.partitions());
                        change(
                                request,
                                namespace,
                                new TopicChange.Create(name, partitionCount, settings, factor));
                    } else if (body.partitions() != 0
                            && body.partitions() != existing.partitions()) {
                        change(
                                request,
                                namespace,
                                new TopicChange.Grow(name, body.partitions()),
                                () -> configure(request, namespace, name, changes));
                    } else {
                        configure(request, namespace, name, changes);
                    }
                });
    }

    /// Adds the settings that the request resets to their defaults, as `null`.
    private static Map<String, @Nullable String> withResets(
            Map<String, String> settings, List<String> reset) throws BadRequestException {
        Map<String, @Nullable String> changes = new TreeMap<>(settings);
        for (String key : reset) {
            if (TopicSetting.of(key) == null || settings.containsKey(key)) {
                throw new BadRequestException(
                        "reset",
                        "cannot reset '" + key + "'",
                        "topic settings that the request does not set");
            }
            changes.put(key, null);
        }
        return changes;
    }

    private static void requireFactor(ReplicationStatus replication, TopicView topic, int requested)
            throws BadRequestException {
        int factor = replication.factor(topic);
        if (factor != requested && factor != replication.effectiveFactor(requested)) {
            throw new BadRequestException(
                    "replicationFactor",
                    "the replication factor of topic '%s' is %d and cannot be changed"
                            .formatted(topic.name(), factor),
                    Integer.toString(factor));
        }
    }

    private static boolean authorizePut(
            AdminRequest request,
            KafkaAclGuard acls,
            @Nullable TopicView existing,
            int partitions,
            Map<String, @Nullable String> settings) {
        String name = request.pathParam(0);
        if (existing == null) {
            return acls.authorizeTopic(request, KafkaAcl.CREATE, "create", name);
        }
        boolean grows = partitions != 0 && partitions != existing.partitions();
        if (grows && !acls.authorizeTopic(request, KafkaAcl.ALTER, "add partitions to", name)) {
            return false;
        }
        return settings.isEmpty()
                || acls.authorizeTopic(request, KafkaAcl.ALTER_CONFIGS, "configure", name);
    }

    private static void browse(AdminRequest request, TopicNamespace namespace)
            throws BadRequestException {
        if (new KafkaAclGuard(namespace.acls())
                .authorizeTopic(request, KafkaAcl.READ, "read", request.pathParam(0))) {
            TopicRecordCalls.browse(request, namespace.store());
        }
    }

    private static void configure(
            AdminRequest request,
            TopicNamespace namespace,
            String name,
            Map<String, @Nullable String> settings) {
        change(request, namespace, new TopicChange.Configure(name, new TreeMap<>(settings)));
    }

    private static void delete(AdminRequest request, TopicNamespace namespace) {
        TopicStore logs = namespace.store();
        if (new KafkaAclGuard(namespace.acls())
                .authorizeTopic(request, KafkaAcl.DELETE, "delete", request.pathParam(0))) {
            withTopic(
                    request,
                    logs,
                    topic -> change(request, namespace, new TopicChange.Delete(topic.name())));
        }
    }

    private static void change(AdminRequest request, TopicNamespace namespace, TopicChange change) {
        change(
                request,
                namespace,
                change,
                () -> request.respond(200, new NamedJson(change.name())));
    }

    private static void change(
            AdminRequest request,
            TopicNamespace namespace,
            TopicChange change,
            Runnable onSuccess) {
        Consumer<Result<TopicView>> response =
                request.onLoop(outcome -> request.respondTo(outcome, _ -> onSuccess.run()));
        namespace
                .store()
                .change(namespace.store().defaults().applyTo(change))
                .thenAccept(
                        outcome -> {
                            AdminAuditLog.log(
                                    request.principal(),
                                    change + TopicRouteFactory.inNamespace(namespace.name()),
                                    outcome.isApplied() ? "done" : "failed");
                            response.accept(outcome);
                        });
    }
}

package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Reports RabbitMQ's feature flags and deprecated features, limited to those that Mainstay
/// implements.
final class RabbitFeatureFlagCalls {

    /// The flags that affect clients, with their RabbitMQ 3.13 names.
    private static final List<Flag> FLAGS =
            List.of(
                    new Flag("classic_queue_type_delivery_support", "required"),
                    new Flag("direct_exchange_routing_v2", "required"),
                    new Flag("drop_unroutable_metric", "required"),
                    new Flag("empty_basic_get_metric", "required"),
                    new Flag("feature_flags_v2", "required"),
                    new Flag("implicit_default_bindings", "required"),
                    new Flag("quorum_queue", "required"),
                    new Flag("stream_queue", "required"),
                    new Flag("user_limits", "required"),
                    new Flag("virtual_host_metadata", "required"));

    private record Flag(String name, String stability) {}

    private record DeprecatedFeature(String name, String description) {}

    private static final DeprecatedFeature GLOBAL_QOS =
            new DeprecatedFeature(
                    "global_qos", "basic.qos with global=true; remains supported in Mainstay");
    private static final DeprecatedFeature TRANSIENT =
            new DeprecatedFeature(
                    "transient_nonexcl_queues",
                    "Queues that are neither durable nor exclusive; remain supported in Mainstay");

    private RabbitFeatureFlagCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(
                        "/api/feature-flags",
                        RequiredUserTag.MANAGEMENT,
                        RabbitFeatureFlagCalls::listFlags),
                ManagementRoute.put(
                        "/api/feature-flags/{feature}/enable",
                        RequiredUserTag.ADMINISTRATOR,
                        RabbitFeatureFlagCalls::enable),
                ManagementRoute.get(
                        "/api/deprecated-features",
                        RequiredUserTag.MANAGEMENT,
                        r -> listDeprecated(r, List.of(GLOBAL_QOS, TRANSIENT))),
                ManagementRoute.get(
                        "/api/deprecated-features/used",
                        RequiredUserTag.MANAGEMENT,
                        RabbitFeatureFlagCalls::listUsedDeprecated));
    }

    private static void listFlags(RabbitRequest request) throws ManagementApiException {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (Flag flag : FLAGS) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            fields.put("name", flag.name());
            fields.put("desc", "");
            fields.put("doc_url", "");
            fields.put("state", "enabled");
            fields.put("stability", flag.stability());
            fields.put("provided_by", "rabbit");
            items.add(fields);
        }
        request.respondList(items);
    }

    /// The name `all` means every flag, as in RabbitMQ.
    private static void enable(RabbitRequest request) throws ManagementApiException {
        String name = request.pathParam("feature");
        if (!name.equals("all") && FLAGS.stream().noneMatch(flag -> flag.name().equals(name))) {
            throw ManagementApiException.badRequest("Unknown feature flag " + name);
        }
        request.respondEmpty(204);
    }

    private static void listUsedDeprecated(RabbitRequest request) throws ManagementApiException {
        for (VhostView vhost : request.view().vhosts()) {
            for (QueueView queue : vhost.queues()) {
                if (!queue.durable() && !queue.isExclusive()) {
                    listDeprecated(request, List.of(TRANSIENT));
                    return;
                }
            }
        }
        listDeprecated(request, List.of());
    }

    private static void listDeprecated(RabbitRequest request, List<DeprecatedFeature> features)
            throws ManagementApiException {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (DeprecatedFeature feature : features) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            fields.put("name", feature.name());
            fields.put("desc", feature.description());
            fields.put("deprecation_phase", "permitted_by_default");
            fields.put("doc_url", "");
            fields.put("provided_by", "rabbit");
            items.add(fields);
        }
        request.respondList(items);
    }
}

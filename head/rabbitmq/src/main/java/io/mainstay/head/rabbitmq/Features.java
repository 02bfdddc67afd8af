package io.mainstay.head.rabbitmq;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// RabbitMQ's feature flags and deprecated features, as far as there is here what they stand for.
final class Features {

    /// Those that change what a client sees, under the names of 3.13.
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

    private record Deprecated(String name, String description) {}

    private static final Deprecated GLOBAL_QOS =
            new Deprecated("global_qos", "basic.qos with global=true; works here and stays");
    private static final Deprecated TRANSIENT =
            new Deprecated(
                    "transient_nonexcl_queues",
                    "Queues that are neither durable nor exclusive; they work here and stay");

    private Features() {}

    static List<Route> routes() {
        return List.of(
                Route.get("/api/feature-flags", Need.MANAGEMENT, Features::flags),
                Route.put(
                        "/api/feature-flags/{feature}/enable",
                        Need.ADMINISTRATOR,
                        Features::enable),
                Route.get(
                        "/api/deprecated-features",
                        Need.MANAGEMENT,
                        r -> deprecated(r, List.of(GLOBAL_QOS, TRANSIENT))),
                Route.get("/api/deprecated-features/used", Need.MANAGEMENT, Features::used));
    }

    private static void flags(RabbitRequest request) throws RefusedException {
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
        request.list(items);
    }

    /// `all` is every flag there is, as at RabbitMQ.
    private static void enable(RabbitRequest request) throws RefusedException {
        String name = request.name("feature");
        if (!name.equals("all") && FLAGS.stream().noneMatch(flag -> flag.name().equals(name))) {
            throw RefusedException.bad("unknown feature flag " + name);
        }
        request.empty(204);
    }

    private static void used(RabbitRequest request) throws RefusedException {
        for (VhostView vhost : request.view().vhosts()) {
            for (QueueView queue : vhost.queues()) {
                if (!queue.durable() && !queue.isExclusive()) {
                    deprecated(request, List.of(TRANSIENT));
                    return;
                }
            }
        }
        deprecated(request, List.of());
    }

    private static void deprecated(RabbitRequest request, List<Deprecated> features)
            throws RefusedException {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (Deprecated feature : features) {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            fields.put("name", feature.name());
            fields.put("desc", feature.description());
            fields.put("deprecation_phase", "permitted_by_default");
            fields.put("doc_url", "");
            fields.put("provided_by", "rabbit");
            items.add(fields);
        }
        request.list(items);
    }
}

package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.MappedList;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// Exports definitions in RabbitMQ's format, so that RabbitMQ can import them. Users whose
/// passwords were hashed by Mainstay need new passwords there. Exclusive queues and built-in
/// exchanges are omitted.
final class DefinitionsExport {

    private DefinitionsExport() {}

    /// Exports the definitions of all virtual hosts.
    static Map<String, @Nullable Object> exportAll(ManagementServices services) {
        AccessControl access = services.access();
        Collection<VhostView> vhosts = services.view().vhosts();
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        putVersion(all, services);
        all.put(
                "users",
                access.users().stream().map(u -> RabbitUserCalls.toJson(u, services)).toList());
        all.put("vhosts", vhosts.stream().map(DefinitionsExport::vhost).toList());
        all.put(
                "permissions",
                services.view().permissions().stream().map(RabbitJsonViews::permission).toList());
        all.put(
                "topic_permissions",
                services.view().topicPermissions().stream()
                        .map(RabbitJsonViews::topicPermission)
                        .toList());
        all.put("parameters", parameters(vhosts));
        all.put("global_parameters", RabbitParameterCalls.globals(services));
        putVhostContents(all, vhosts, true);
        return all;
    }

    /// Exports the contents of one virtual host, without the `vhost` field.
    static Map<String, @Nullable Object> exportVhost(VhostView vhost, ManagementServices services) {
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        putVersion(all, services);
        all.put("original_vhost_name", vhost.name());
        all.put("description", vhost.description());
        all.put("parameters", parameters(List.of(vhost)));
        putVhostContents(all, List.of(vhost), false);
        return all;
    }

    private static void putVersion(Map<String, @Nullable Object> all, ManagementServices services) {
        all.put("rabbit_version", services.config().rabbitVersion());
        all.put("rabbitmq_version", services.config().rabbitVersion());
        all.put("product_name", "Mainstay");
        all.put("product_version", services.config().version());
    }

    private static Map<String, @Nullable Object> vhost(VhostView vhost) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", vhost.name());
        fields.putAll(RabbitVhostJson.toJson(vhost.profile()));
        return fields;
    }

    private static void putVhostContents(
            Map<String, @Nullable Object> all, Collection<VhostView> vhosts, boolean withVhost) {
        Set<String> hidden = withVhost ? Set.of() : Set.of("vhost");
        List<Map<String, @Nullable Object>> policies = new ArrayList<>();
        List<QueueView> queues = new ArrayList<>();
        List<ExchangeView> exchanges = new ArrayList<>();
        List<BindingView> bindings = new ArrayList<>();
        for (VhostView vhost : vhosts) {
            vhost.policies().stream()
                    .filter(policy -> !policy.operator())
                    .forEach(
                            policy ->
                                    policies.add(without(RabbitJsonViews.policy(policy), hidden)));
            vhost.queues().stream().filter(DefinitionsExport::isExported).forEach(queues::add);
            vhost.exchanges().stream()
                    .filter(DefinitionsExport::isUserDefined)
                    .forEach(exchanges::add);
            vhost.bindings().stream()
                    .filter(binding -> isExported(vhost, binding))
                    .forEach(bindings::add);
        }
        all.put("policies", policies);
        all.put("queues", MappedList.of(queues, queue -> without(queue(queue), hidden)));
        all.put(
                "exchanges",
                MappedList.of(exchanges, exchange -> without(exchange(exchange), hidden)));
        all.put("bindings", MappedList.of(bindings, binding -> without(binding(binding), hidden)));
    }

    private static Map<String, @Nullable Object> binding(BindingView binding) {
        Map<String, @Nullable Object> fields = RabbitJsonViews.binding(binding);
        fields.remove("properties_key");
        fields.put("arguments", FieldTableJson.toDefinitionsJson(binding.arguments()));
        return fields;
    }

    private static Map<String, @Nullable Object> without(
            Map<String, @Nullable Object> fields, Set<String> hidden) {
        hidden.forEach(fields::remove);
        return fields;
    }

    private static boolean isExported(QueueView queue) {
        return !queue.isExclusive();
    }

    /// Whether the exchange is not one of the built-in exchanges of every virtual host.
    private static boolean isUserDefined(ExchangeView exchange) {
        return !exchange.name().isEmpty() && !exchange.name().startsWith("amq.");
    }

    private static boolean isExported(VhostView vhost, BindingView binding) {
        if (binding.toExchange()) {
            return true;
        }
        QueueView queue = vhost.queue(binding.destination());
        return queue != null && isExported(queue);
    }

    private static Map<String, @Nullable Object> queue(QueueView queue) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", queue.name());
        fields.put("vhost", queue.vhost());
        fields.put("durable", queue.durable());
        fields.put("auto_delete", queue.autoDelete());
        fields.put("type", queue.type().name().toLowerCase(Locale.ROOT));
        fields.put("arguments", FieldTableJson.toDefinitionsJson(queue.arguments()));
        return fields;
    }

    private static Map<String, @Nullable Object> exchange(ExchangeView exchange) {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("name", exchange.name());
        fields.put("vhost", exchange.vhost());
        fields.put("type", exchange.type());
        fields.put("durable", exchange.durable());
        fields.put("auto_delete", exchange.autoDelete());
        fields.put("internal", exchange.internal());
        fields.put("arguments", FieldTableJson.toDefinitionsJson(exchange.arguments()));
        return fields;
    }

    /// Returns operator policies and virtual host limits as runtime parameters.
    static List<Map<String, @Nullable Object>> parameters(Collection<VhostView> vhosts) {
        List<Map<String, @Nullable Object>> parameters = operatorPolicies(vhosts);
        for (VhostView vhost : vhosts) {
            if (!vhost.limits().isEmpty()) {
                Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                fields.put("value", RabbitLimitCalls.toJson(vhost));
                fields.put("vhost", vhost.name());
                fields.put("component", RabbitParameterCalls.VHOST_LIMITS);
                fields.put("name", "limits");
                parameters.add(fields);
            }
        }
        return parameters;
    }

    private static List<Map<String, @Nullable Object>> operatorPolicies(
            Collection<VhostView> vhosts) {
        List<Map<String, @Nullable Object>> parameters = new ArrayList<>();
        for (VhostView vhost : vhosts) {
            for (PolicyView policy : vhost.policies()) {
                if (policy.operator()) {
                    Map<String, @Nullable Object> value = new LinkedHashMap<>();
                    value.put("pattern", policy.pattern());
                    value.put("definition", FieldTableJson.toJson(policy.definition()));
                    value.put("priority", policy.priority());
                    value.put("apply-to", policy.applyTo());
                    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                    fields.put("value", value);
                    fields.put("vhost", policy.vhost());
                    fields.put("component", RabbitParameterCalls.OPERATOR_POLICY);
                    fields.put("name", policy.name());
                    parameters.add(fields);
                }
            }
        }
        return parameters;
    }
}

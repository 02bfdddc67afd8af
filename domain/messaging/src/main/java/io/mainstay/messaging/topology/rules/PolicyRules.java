package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Validates policy definitions. Runs before a command is proposed; see [QueueRules].
public final class PolicyRules {

    private static final Set<String> APPLY_TO =
            Set.of("all", "exchanges", "queues", "classic_queues", "quorum_queues", "streams");

    /// The validator of each policy key, and the description that its error message uses.
    private static final Map<String, Setting> SETTINGS = new HashMap<>();

    private static final Set<String> OPERATOR_KEYS =
            Set.of(
                    "expires",
                    "message-ttl",
                    "max-length",
                    "max-length-bytes",
                    "max-in-memory-length",
                    "max-in-memory-bytes",
                    "delivery-limit",
                    "queue-version",
                    "overflow",
                    "queue-master-locator",
                    "target-group-size",
                    "ha-mode",
                    "ha-params",
                    "ha-sync-mode");

    static {
        register("alternate-exchange", ArgumentValidators::string, "alternate exchange name");
        register("consumer-timeout", ArgumentValidators::notNegative, "consumer timeout");
        register("dead-letter-exchange", ArgumentValidators::string, "dead letter exchange name");
        register("dead-letter-routing-key", ArgumentValidators::string, "dead letter routing key");
        register(
                "dead-letter-strategy",
                ArgumentValidators.oneOf("", "at-most-once", "at-least-once"),
                "dead letter strategy");
        register("message-ttl", ArgumentValidators::notNegative, "message TTL");
        register("expires", ArgumentValidators::positive, "queue expiry");
        register("max-length", ArgumentValidators::notNegative, "maximum length");
        register("max-length-bytes", ArgumentValidators::notNegative, "maximum length in bytes");
        register(
                "max-in-memory-length", ArgumentValidators::notNegative, "maximum memory in bytes");
        register("max-in-memory-bytes", ArgumentValidators::notNegative, "maximum memory in bytes");
        register("queue-mode", ArgumentValidators.oneOf("", "default", "lazy"), "queue-mode value");
        register("queue-version", ArgumentValidators::version, "queue-version value");
        register(
                "overflow",
                ArgumentValidators.oneOf("", "drop-head", "reject-publish", "reject-publish-dlx"),
                "overflow value");
        register(
                QueueTierRules.ENABLE,
                (value, _) -> value instanceof Boolean ? null : "not a boolean",
                QueueTierRules.ENABLE + " value");
        register(QueueTierRules.LOCAL_MS, ArgumentValidators::notNegative, "local retention time");
        register(
                QueueTierRules.LOCAL_BYTES,
                ArgumentValidators::notNegative,
                "local retention size");
        register("delivery-limit", ArgumentValidators::integer, "delivery limit");
        register("max-age", ArgumentValidators::maxAge, "max age");
        register("stream-max-segment-size-bytes", ArgumentValidators::notNegative, "segment size");
        register(
                "stream-filter-size-bytes",
                ArgumentValidators::notNegative,
                "filter size. Valid range is 16-255");
        register("initial-cluster-size", ArgumentValidators::notNegative, "cluster size");
        register("target-group-size", ArgumentValidators::notNegative, "target group size");
        register(ReplicaCountRules.POLICY_KEY, ArgumentValidators::positive, "number of replicas");
        register(
                "queue-leader-locator",
                ArgumentValidators.oneOf("", "client-local", "balanced", "random", "least-leaders"),
                "queue leader locator value");
        // Any value is accepted, so that existing definitions can be imported. Mirroring is
        // implied, and federation has no upstream to select, because upstreams are rejected.
        List.of(
                        "queue-master-locator",
                        "ha-mode",
                        "ha-params",
                        "ha-sync-mode",
                        "ha-sync-batch-size",
                        "ha-promote-on-shutdown",
                        "ha-promote-on-failure",
                        "federation-upstream",
                        "federation-upstream-set")
                .forEach(key -> register(key, ArgumentValidators::acceptAny, key));
    }

    private PolicyRules() {}

    private static void register(
            String key, QueueArgument.Validator validator, String description) {
        SETTINGS.put(key, new Setting(validator, description));
    }

    private record Setting(QueueArgument.Validator validator, String description) {}

    /// Returns the rejection, or `null` if the policy is valid.
    public static @Nullable Rejected<TopologyUpdate> validate(PutPolicy policy) {
        String error = findError(policy);
        return error == null ? null : new Rejected<>(MessagingError.PRECONDITION_FAILED, error);
    }

    private static @Nullable String findError(PutPolicy policy) {
        if (policy.name().isEmpty()) {
            return "policy name must not be empty";
        }
        if (!APPLY_TO.contains(policy.applyTo())) {
            return "apply-to '%s' unrecognised; should be one of: 'queues', 'classic_queues',  'quorum_queues', 'streams', 'exchanges', or 'all'"
                    .formatted(policy.applyTo());
        }
        String error = BoundedPattern.validate(policy.pattern());
        return error == null ? findError(policy.definition(), policy.operator()) : error;
    }

    private static @Nullable String findError(FieldTable definition, boolean operator) {
        if (definition.isEmpty()) {
            return "no policy provided";
        }
        for (Map.Entry<String, Object> entry : definition.values().entrySet()) {
            String key = entry.getKey();
            Setting setting = SETTINGS.get(key);
            if (setting == null || (operator && !OPERATOR_KEYS.contains(key))) {
                return "[{%s,%s}] are not recognised policy settings"
                        .formatted(
                                FieldValueFormatter.formatAsTerm(key),
                                FieldValueFormatter.formatAsTerm(entry.getValue()));
            }
            if (setting.validator.validate(entry.getValue(), definition) != null) {
                return "%s is not a valid %s"
                        .formatted(
                                FieldValueFormatter.formatAsTerm(entry.getValue()),
                                setting.description);
            }
        }
        return null;
    }
}

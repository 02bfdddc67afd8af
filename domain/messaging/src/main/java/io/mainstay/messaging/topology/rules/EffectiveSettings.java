package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueSettings.Overflow;
import io.mainstay.messaging.api.QueueView.Type;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

/// Merges a queue's arguments, policy and operator policy into its effective settings.
///
/// For limits, the lowest value wins. For other settings the precedence is operator policy,
/// argument, policy. For streams, and for the overflow mode of quorum queues, the policy overrides
/// the argument. Invalid values are treated as absent.
public final class EffectiveSettings {

    private static final int MAX_PRIORITY = 255;

    private final Type type;
    private final FieldTable arguments;
    private final FieldTable policy;
    private final FieldTable operator;

    private EffectiveSettings(
            Type type,
            FieldTable arguments,
            @Nullable PolicyView policy,
            @Nullable PolicyView operator) {
        this.type = type;
        this.arguments = arguments;
        this.policy = policy == null ? FieldTable.EMPTY : policy.definition();
        this.operator = operator == null ? FieldTable.EMPTY : operator.definition();
    }

    public static QueueSettings of(
            Type type,
            FieldTable arguments,
            @Nullable PolicyView policy,
            @Nullable PolicyView operator) {
        return new EffectiveSettings(type, arguments, policy, operator).settings();
    }

    /// Returns an exchange's alternate exchange, or an empty string if it has none.
    public static String alternateExchange(FieldTable arguments, @Nullable PolicyView policy) {
        Object argument = arguments.get(ExchangeRules.ALTERNATE);
        Object value =
                argument == null && policy != null
                        ? policy.definition().get(ExchangeRules.ALTERNATE)
                        : argument;
        return value instanceof String name ? name : "";
    }

    private QueueSettings settings() {
        return type == Type.STREAM ? streamSettings() : queueSettings();
    }

    /// A stream ignores all other settings of a policy that applies to all queues.
    private QueueSettings streamSettings() {
        return new QueueSettings(
                QueueSettings.NONE,
                QueueSettings.NONE,
                QueueSettings.NONE,
                preferPolicy("max-length-bytes"),
                Overflow.DROP_HEAD,
                null,
                null,
                0,
                false,
                QueueSettings.NONE,
                maxAge(),
                QueueSettings.NONE);
    }

    private QueueSettings queueSettings() {
        return new QueueSettings(
                lowestLimit("message-ttl"),
                lowestLimit("expires"),
                lowestLimit("max-length"),
                lowestLimit("max-length-bytes"),
                overflow(),
                stringSetting("dead-letter-exchange"),
                stringSetting("dead-letter-routing-key"),
                maxPriority(),
                Boolean.TRUE.equals(arguments.get("x-single-active-consumer")),
                type == Type.QUORUM ? lowestLimit("delivery-limit") : QueueSettings.NONE,
                QueueSettings.NONE,
                lowestLimit("consumer-timeout"));
    }

    private @Nullable Long nonNegative(FieldTable table, String key) {
        Long number = FieldNumbers.integer(table.get(key));
        return number == null || number < 0 ? null : number;
    }

    private long lowestLimit(String key) {
        long lowest = Long.MAX_VALUE;
        lowest = lower(lowest, nonNegative(arguments, "x-" + key));
        lowest = lower(lowest, nonNegative(policy, key));
        lowest = lower(lowest, nonNegative(operator, key));
        return lowest == Long.MAX_VALUE ? QueueSettings.NONE : lowest;
    }

    private static long lower(long lowest, @Nullable Long other) {
        return other == null ? lowest : Math.min(lowest, other);
    }

    /// Returns the lower value of the two policies, or the argument if neither sets the key.
    private long preferPolicy(String key) {
        long lowest = lower(Long.MAX_VALUE, nonNegative(policy, key));
        lowest = lower(lowest, nonNegative(operator, key));
        if (lowest < Long.MAX_VALUE) {
            return lowest;
        }
        Long argument = nonNegative(arguments, "x-" + key);
        return argument == null ? QueueSettings.NONE : argument;
    }

    private @Nullable String stringSetting(String key) {
        Object argument = arguments.get("x-" + key);
        Object value = argument instanceof String ? argument : policy.get(key);
        return value instanceof String text ? text : null;
    }

    private Overflow overflow() {
        Object fromPolicies =
                operator.get("overflow") == null
                        ? policy.get("overflow")
                        : operator.get("overflow");
        Object argument = arguments.get("x-overflow");
        boolean policyFirst = type == Type.QUORUM && fromPolicies != null;
        Object value = argument == null || policyFirst ? fromPolicies : argument;
        return switch (String.valueOf(value)) {
            case "reject-publish" -> Overflow.REJECT_PUBLISH;
            case "reject-publish-dlx" -> Overflow.REJECT_PUBLISH_DLX;
            default -> Overflow.DROP_HEAD;
        };
    }

    private int maxPriority() {
        Long priority = nonNegative(arguments, "x-max-priority");
        return priority == null || type != Type.CLASSIC
                ? 0
                : (int) Math.min(priority, MAX_PRIORITY);
    }

    private long maxAge() {
        Object value =
                policy.get("max-age") == null ? arguments.get("x-max-age") : policy.get("max-age");
        Long ms = value instanceof String text ? MaxAgeParser.parseMs(text) : null;
        return ms == null ? QueueSettings.NONE : ms;
    }
}

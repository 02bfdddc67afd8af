package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.RoutedMessage;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// The selector and no-local arguments of a binding. Immutable.
///
/// @param excludedOrigin see [MessageSelector#NO_LOCAL_ARGUMENT]
public record BindingFilter(@Nullable MessageSelector selector, @Nullable String excludedOrigin) {
    /// Returns `null` if the binding has no filter. Invalid arguments, which release 0.2.0 may have stored, count as none.
    public static @Nullable BindingFilter of(FieldTable arguments) {
        try {
            return parse(arguments);
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    /// Checks a new binding before it is proposed. Returns `null` if it is valid.
    public static Result.@Nullable Rejected<TopologyUpdate> validate(FieldTable arguments) {
        try {
            parse(arguments);
            return null;
        } catch (IllegalArgumentException invalid) {
            return reject(String.valueOf(invalid.getMessage()));
        }
    }

    private static Result.Rejected<TopologyUpdate> reject(String reason) {
        return new Result.Rejected<>(
                MessagingError.PRECONDITION_FAILED,
                "invalid arg 'x-jms-selector' or 'x-no-local' for the binding: " + reason);
    }

    private static @Nullable BindingFilter parse(FieldTable arguments) {
        String selector = string(arguments, MessageSelector.BINDING_ARGUMENT);
        String origin = string(arguments, MessageSelector.NO_LOCAL_ARGUMENT);
        return selector == null && origin == null
                ? null
                : new BindingFilter(
                        selector == null ? null : MessageSelector.parse(selector), origin);
    }

    private static @Nullable String string(FieldTable arguments, String name) {
        return switch (arguments.get(name)) {
            case null -> null;
            case String value -> value.isBlank() ? null : value;
            default -> throw new IllegalArgumentException(name + " must be a string");
        };
    }

    public boolean matches(Supplier<FieldTable> message, String exchange, String routingKey) {
        if (excludedOrigin != null
                && excludedOrigin.equals(message.get().get(MessageSelector.ORIGIN_HEADER))) {
            return false;
        }
        return selector == null
                || selector.matches(
                        message instanceof RoutedMessage routed
                                ? routed.decodedProperties()
                                : MessageProperties.NONE.withHeaders(message.get()),
                        () -> JmsDestination.ofRoute(exchange, routingKey),
                        0);
    }
}

package io.mainstay.messaging.api;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.MessageProperties;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// A message being routed. Supplies its headers, and the properties that an exchange with the
/// `hash-property` argument can hash.
public interface RoutedMessage extends Supplier<FieldTable> {

    /// @param name `message_id`, `correlation_id` or `timestamp` (in seconds, as a string)
    /// @return `null` if the message does not have the property
    @Nullable String property(String name);

    /// Returns the properties that the selectors of bindings evaluate.
    default MessageProperties decodedProperties() {
        return MessageProperties.NONE.withHeaders(get());
    }

    /// Wraps a dead letter or a delayed message, which `hash-property` does not apply to.
    static RoutedMessage republished(MessageProperties properties) {
        return new RoutedMessage() {
            @Override
            public FieldTable get() {
                return properties.headers();
            }

            @Override
            public @Nullable String property(String name) {
                return null;
            }

            @Override
            public MessageProperties decodedProperties() {
                return properties;
            }
        };
    }
}

package io.mainstay.messaging.api;

import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// A message being routed. Supplies its headers, and the properties that an exchange with the
/// `hash-property` argument can hash.
public interface RoutedMessage extends Supplier<FieldTable> {

    /// @param name `message_id`, `correlation_id` or `timestamp` (in seconds, as a string)
    /// @return `null` if the message does not have the property
    @Nullable String property(String name);
}

package io.mainstay.messaging.jms;

import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.api.MessageSelector;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/// The messages that a JMS consumer asks for. For a queue, only the destination matters here.
///
/// @param name required if it is durable or shared
/// @param global whether the name is independent of the client id
public record JmsSubscription(
        JmsDestination destination,
        @Nullable String name,
        boolean durable,
        boolean shared,
        boolean global,
        @Nullable String selector,
        boolean noLocal) {

    private static final String TOPIC_ARGUMENT = "x-jms-topic";
    private static final String SHARED_ARGUMENT = "x-jms-shared";
    private static final String NO_LOCAL_ARGUMENT = "x-jms-no-local";

    public JmsSubscription {
        selector = selector == null || selector.isBlank() ? null : selector;
    }

    JmsSubscription withDestination(JmsDestination other) {
        return new JmsSubscription(other, name, durable, shared, global, selector, noLocal);
    }

    /// Whether it has a queue that ends with its one consumer.
    boolean isPrivate() {
        return destination.isTopic() && !durable && !shared;
    }

    /// Returns the queue arguments that record the definition of a named subscription.
    FieldTable queueArguments() {
        FieldTable arguments =
                FieldTable.EMPTY
                        .with(TOPIC_ARGUMENT, destination.replyTo())
                        .with(SHARED_ARGUMENT, shared)
                        .with(NO_LOCAL_ARGUMENT, noLocal);
        return selector == null
                ? arguments
                : arguments.with(MessageSelector.BINDING_ARGUMENT, selector);
    }

    /// Returns the definition that a queue records, if it belongs to a subscription.
    static Optional<JmsSubscription> of(QueueView queue, @Nullable String name, boolean global) {
        FieldTable arguments = queue.arguments();
        if (!(arguments.get(TOPIC_ARGUMENT) instanceof String topic)) {
            return Optional.empty();
        }
        return Optional.of(
                new JmsSubscription(
                        JmsDestination.ofReplyTo(topic),
                        name,
                        !queue.autoDelete(),
                        Boolean.TRUE.equals(arguments.get(SHARED_ARGUMENT)),
                        global,
                        arguments.get(MessageSelector.BINDING_ARGUMENT) instanceof String text
                                ? text
                                : null,
                        Boolean.TRUE.equals(arguments.get(NO_LOCAL_ARGUMENT))));
    }

    boolean isDefinedBy(QueueView queue) {
        return of(queue, name, global).equals(Optional.of(this));
    }

    FieldTable bindingArguments(String origin) {
        FieldTable arguments =
                noLocal
                        ? FieldTable.EMPTY.with(MessageSelector.NO_LOCAL_ARGUMENT, origin)
                        : FieldTable.EMPTY;
        return selector == null
                ? arguments
                : arguments.with(MessageSelector.BINDING_ARGUMENT, selector);
    }
}

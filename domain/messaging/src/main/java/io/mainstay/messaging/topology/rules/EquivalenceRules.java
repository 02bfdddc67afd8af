package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

/// Checks that a redeclaration is equivalent to the existing exchange or queue, and reports the
/// first difference.
public final class EquivalenceRules {

    private EquivalenceRules() {}

    /// Returns the rejection, or `null` if the exchanges are equivalent.
    public static @Nullable Rejected<TopologyUpdate> compare(
            ExchangeView current, DeclareExchange requested) {
        String resource = RabbitResourceNames.exchange(current.vhost(), current.name());
        Rejected<TopologyUpdate> rejection =
                compareField(resource, "type", current.type(), requested.type());
        if (rejection == null) {
            rejection = compareField(resource, "durable", current.durable(), requested.durable());
        }
        if (rejection == null) {
            rejection =
                    compareField(
                            resource, "auto_delete", current.autoDelete(), requested.autoDelete());
        }
        if (rejection == null) {
            rejection =
                    compareField(resource, "internal", current.internal(), requested.internal());
        }
        if (rejection == null) {
            rejection =
                    compareArgument(
                            resource,
                            ExchangeRules.ALTERNATE,
                            current.arguments().get(ExchangeRules.ALTERNATE),
                            requested.arguments().get(ExchangeRules.ALTERNATE));
        }
        return rejection;
    }

    /// Returns the rejection, or `null` if the queues are equivalent. Only the arguments that the
    /// queue's type supports are compared.
    public static @Nullable Rejected<TopologyUpdate> compare(
            QueueView current, DeclareQueue requested) {
        String resource = RabbitResourceNames.queue(current.vhost(), current.name());
        if (!current.owner().equals(requested.owner())) {
            return new Rejected<>(
                    MessagingError.RESOURCE_LOCKED, lockedMessage(current.vhost(), current.name()));
        }
        Rejected<TopologyUpdate> rejection =
                compareField(
                        resource, "durable", current.durable(), QueueRules.isDurable(requested));
        if (rejection == null) {
            rejection =
                    compareField(
                            resource, "auto_delete", current.autoDelete(), requested.autoDelete());
        }
        for (String name : QueueArgument.supportedNames(current.type())) {
            if (rejection == null) {
                rejection =
                        compareArgument(
                                resource,
                                name,
                                comparable(current.arguments(), name),
                                comparable(requested.arguments(), name));
            }
        }
        return rejection;
    }

    /// Returns RabbitMQ's error message for a queue that is exclusive to another connection.
    public static String lockedMessage(String vhost, String name) {
        return "cannot obtain exclusive access to locked "
                + RabbitResourceNames.queue(vhost, name)
                + ". It could be originally declared on another connection or the exclusive property value does not match that of the original"
                + " declaration.";
    }

    private static @Nullable Object comparable(FieldTable arguments, String name) {
        return name.equals(QueueArgument.TYPE)
                ? QueueArgument.typeName(arguments)
                : arguments.get(name);
    }

    private static @Nullable Rejected<TopologyUpdate> compareField(
            String resource, String name, Object current, Object requested) {
        return current.equals(requested)
                ? null
                : inequivalent(resource, name, "'" + requested + "'", "'" + current + "'");
    }

    /// Returns the rejection, or `null` if the values are equivalent.
    static @Nullable Rejected<TopologyUpdate> compareArgument(
            String resource, String name, @Nullable Object current, @Nullable Object requested) {
        if (current == null || requested == null) {
            return current == requested
                    ? null
                    : inequivalent(
                            resource,
                            name,
                            FieldValueFormatter.describe(requested),
                            FieldValueFormatter.describe(current));
        }
        return FieldNumbers.comparable(current).equals(FieldNumbers.comparable(requested))
                ? null
                : inequivalent(
                        resource,
                        name,
                        "'" + FieldValueFormatter.format(requested) + "'",
                        "'" + FieldValueFormatter.format(current) + "'");
    }

    private static Rejected<TopologyUpdate> inequivalent(
            String resource, String name, String requested, String current) {
        return new Rejected<>(
                MessagingError.PRECONDITION_FAILED,
                "inequivalent arg '%s' for %s: received %s but current is %s"
                        .formatted(name, resource, requested, current));
    }
}

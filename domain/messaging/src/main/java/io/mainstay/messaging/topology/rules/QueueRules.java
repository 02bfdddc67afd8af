package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.QueueView.Type;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTypeNames;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/// Validates queue declarations, independently of the current topology.
///
/// These rules run before a command is proposed, never when it is applied. A command in the log
/// therefore stays valid if a later version is stricter.
public final class QueueRules {

    private static final String DEAD_LETTER_EXCHANGE = "x-dead-letter-exchange";

    private QueueRules() {}

    /// An exclusive queue does not survive its connection, so it is never durable.
    public static boolean isDurable(DeclareQueue request) {
        return request.durable() && request.owner().isEmpty();
    }

    /// Adds the virtual host's default queue type to a declaration that has no type. If the queue
    /// already exists, its type is used instead.
    public static DeclareQueue withDefaultType(DeclareQueue request, @Nullable VhostView vhost) {
        if (vhost == null
                || vhost.profile().defaultQueueType() == null
                || request.arguments().values().containsKey(QueueArgument.TYPE)) {
            return request;
        }
        QueueView existing = vhost.queue(request.name());
        Type type = existing != null ? existing.type() : vhost.profile().defaultTypeFor(request);
        return type == Type.CLASSIC
                ? request
                : request.with(QueueArgument.TYPE, type.name().toLowerCase(Locale.ROOT));
    }

    /// Returns the rejection, or `null` if the declaration is valid.
    public static @Nullable Rejected<TopologyUpdate> validate(DeclareQueue request) {
        String resource = RabbitResourceNames.queue(request.vhost(), request.name());
        FieldTable arguments = request.arguments();
        Object deadLetterExchange = arguments.get(DEAD_LETTER_EXCHANGE);
        if (deadLetterExchange != null && !(deadLetterExchange instanceof String)) {
            return preconditionFailed(
                    "invalid type '%s' for arg '%s' in %s"
                            .formatted(
                                    FieldTypeNames.name(deadLetterExchange),
                                    DEAD_LETTER_EXCHANGE,
                                    resource));
        }
        Type type = QueueArgument.type(arguments);
        if (type == null) {
            return invalidArgument(QueueArgument.TYPE, resource, typeError(arguments));
        }
        for (Map.Entry<String, Object> argument : arguments.values().entrySet()) {
            QueueArgument supported = QueueArgument.find(argument.getKey());
            if (supported != null && supported.types().contains(type)) {
                String error = supported.validator().validate(argument.getValue(), arguments);
                if (error != null) {
                    return invalidArgument(supported.name(), resource, error);
                }
            }
        }
        for (String name : arguments.values().keySet()) {
            QueueArgument supported = QueueArgument.find(name);
            if (supported != null && !supported.types().contains(type)) {
                return preconditionFailed(
                        "invalid arg '%s' for %s of queue type rabbit_%s_queue"
                                .formatted(name, resource, QueueArgument.typeName(arguments)));
            }
        }
        return type == Type.CLASSIC ? null : validateReplicated(request, resource, type);
    }

    private static @Nullable Rejected<TopologyUpdate> validateReplicated(
            DeclareQueue request, String resource, Type type) {
        if (request.autoDelete()) {
            return preconditionFailed("invalid property 'auto-delete' for " + resource);
        }
        if (!request.owner().isEmpty()) {
            return preconditionFailed("invalid property 'exclusive-owner' for " + resource);
        }
        if (!request.durable()) {
            return preconditionFailed("invalid property 'non-durable' for " + resource);
        }
        String error =
                type == Type.STREAM ? QueueArgument.validateStreamSizes(request.arguments()) : null;
        if (error != null) {
            return preconditionFailed(error);
        }
        String topicError = TopicArgument.validate(request);
        return topicError == null
                ? null
                : invalidArgument(TopicArgument.NAME, resource, topicError);
    }

    /// Rejects a topic-backed stream in a virtual host that has no namespace.
    public static @Nullable Rejected<TopologyUpdate> validateTopicNamespace(
            DeclareQueue request, Predicate<String> hasNamespace) {
        if (request.arguments().get(TopicArgument.NAME) == null
                || TopicArgument.hasTopics(request.vhost(), hasNamespace)) {
            return null;
        }
        return invalidArgument(
                TopicArgument.NAME,
                "queue '%s' in vhost '%s'".formatted(request.name(), request.vhost()),
                "topic-backed streams are supported only in vhost '/' and in vhosts that are named after a namespace");
    }

    private static String typeError(FieldTable arguments) {
        Object type = QueueArgument.typeName(arguments);
        return type instanceof String
                ? "\"unsupported queue type '" + type + "'\""
                : "{unacceptable_type," + FieldTypeNames.name(type) + "}";
    }

    static Rejected<TopologyUpdate> invalidArgument(
            String argument, String resource, String error) {
        return preconditionFailed(
                "invalid arg '%s' for %s: %s".formatted(argument, resource, error));
    }

    private static Rejected<TopologyUpdate> preconditionFailed(String message) {
        return new Rejected<>(MessagingError.PRECONDITION_FAILED, message);
    }
}

package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

/// The queue argument that stores a queue in the same raft group as the queue that it names, and as
/// all others that name it. It is no [QueueArgument], because entries of release 0.2.0 must be
/// applied without it.
public final class ColocationArgument {

    public static final String NAME = QueueView.COLOCATE_WITH;

    private ColocationArgument() {}

    public static @Nullable String of(FieldTable arguments) {
        return arguments.get(NAME) instanceof String partner && !partner.isEmpty() ? partner : null;
    }

    public static boolean isJms(FieldTable arguments) {
        return QueueView.JMS_COLOCATION.equals(of(arguments));
    }

    /// Returns the queue that the argument names, if any.
    public static @Nullable String partnerOf(FieldTable arguments) {
        return isJms(arguments) ? null : of(arguments);
    }

    /// Rejects a declaration in which the argument would have no effect.
    public static @Nullable Rejected<TopologyUpdate> validate(DeclareQueue request) {
        if (request.arguments().get(NAME) == null) {
            return null;
        }
        if (of(request.arguments()) == null) {
            return reject(request, "expected a queue name");
        }
        if (!QueueRules.isDurable(request) || request.arguments().get(TopicArgument.NAME) != null) {
            return reject(request, "the queue must be durable, not exclusive, and have no x-topic");
        }
        return null;
    }

    public static Rejected<TopologyUpdate> reject(DeclareQueue request, String reason) {
        return new Rejected<>(
                MessagingError.PRECONDITION_FAILED,
                "invalid arg '%s' for %s: %s"
                        .formatted(
                                NAME,
                                RabbitResourceNames.queue(request.vhost(), request.name()),
                                reason));
    }
}

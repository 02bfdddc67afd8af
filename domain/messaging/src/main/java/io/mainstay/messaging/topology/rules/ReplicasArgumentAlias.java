package io.mainstay.messaging.topology.rules;

import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

/// Translates the queue argument `x-replicas` to `x-copies`, its name in the raft log.
///
/// The translation happens before the declaration is proposed. The state machine therefore knows
/// one name, and a queue declared with one name can be redeclared with the other.
public final class ReplicasArgumentAlias {

    private static final String ALIAS = "x-replicas";
    private static final String STORED = ReplicaCountRules.ARGUMENT;

    private ReplicasArgumentAlias() {}

    /// Returns the rejection if the declaration has both names with different values.
    public static @Nullable Rejected<TopologyUpdate> validate(
            DeclareQueue request, @Nullable VhostView vhost) {
        Object alias = request.arguments().get(ALIAS);
        Object stored = request.arguments().get(STORED);
        if (alias == null
                || stored == null
                || isEqual(alias, stored)
                || isStoredVerbatim(request, vhost)) {
            return null;
        }
        return new Rejected<>(
                MessagingError.PRECONDITION_FAILED,
                "invalid arg '%s' for %s: differs from '%s', which is another name for it"
                        .formatted(
                                ALIAS,
                                RabbitResourceNames.queue(request.vhost(), request.name()),
                                STORED));
    }

    /// Returns the declaration to propose.
    public static DeclareQueue normalize(DeclareQueue request, @Nullable VhostView vhost) {
        Object replicas = request.arguments().get(ALIAS);
        if (replicas == null || isStoredVerbatim(request, vhost)) {
            return request;
        }
        return new DeclareQueue(
                request.vhost(),
                request.name(),
                request.durable(),
                request.autoDelete(),
                request.owner(),
                request.arguments().without(ALIAS).with(STORED, replicas));
    }

    /// Words a rejection with `x-replicas`, unless the client itself sent `x-copies`.
    public static Result<TopologyUpdate> reword(
            DeclareQueue request, Result<TopologyUpdate> outcome) {
        if (outcome instanceof Rejected(var reason, String message)
                && request.arguments().get(STORED) == null) {
            return new Rejected<>(
                    reason,
                    message.replaceFirst(
                            "^(invalid|inequivalent) arg '" + STORED + "'",
                            "$1 arg '" + ALIAS + "'"));
        }
        return outcome;
    }

    /// Whether the queue exists with the same `x-replicas`, which a node of 0.2.0 stored as an
    /// unknown argument and ignored. The application must be able to repeat that declaration.
    private static boolean isStoredVerbatim(DeclareQueue request, @Nullable VhostView vhost) {
        QueueView existing = vhost == null ? null : vhost.queue(request.name());
        Object current = existing == null ? null : existing.arguments().get(ALIAS);
        Object requested = request.arguments().get(ALIAS);
        return current != null && requested != null && isEqual(current, requested);
    }

    private static boolean isEqual(Object one, Object other) {
        return FieldNumbers.comparable(one).equals(FieldNumbers.comparable(other));
    }
}

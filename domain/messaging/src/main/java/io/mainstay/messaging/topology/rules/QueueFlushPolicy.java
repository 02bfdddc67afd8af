package io.mainstay.messaging.topology.rules;

import static io.mainstay.messaging.api.QueueView.FLUSH_MODE;

import io.mainstay.common.FlushMode;
import io.mainstay.common.Result;
import io.mainstay.common.Result.Rejected;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyUpdate;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Decides which queues may have `x-flush-mode: async`, and which get it by default. The state machine
/// stores the argument like an unknown one. Thread-safe.
///
/// A power failure gives the sequence numbers of lost messages to new ones. That is safe only if no
/// client remembers them, as the readers of a stream and the consumers at other nodes do.
public record QueueFlushPolicy(
        boolean isAsyncByDefault, FeatureGate features, BooleanSupplier isSingleNode) {

    /// Allows only `sync`.
    public static final QueueFlushPolicy NONE =
            new QueueFlushPolicy(false, FeatureGate.at(FormatLevel.MINIMUM), () -> false);

    /// Adds the node's default to the declaration of a new queue that allows it. The queues of MQTT
    /// sessions are not declared by users, and stay synced.
    public DeclareQueue withDefault(DeclareQueue request) {
        return isAsyncByDefault
                        && request.arguments().get(FLUSH_MODE) == null
                        && request.arguments().get(QueueView.MQTT_OWNER) == null
                        && findError(request, FlushMode.ASYNC) == null
                ? request.with(FLUSH_MODE, FlushMode.ASYNC)
                : request;
    }

    /// Returns the rejection of the declaration of a new queue, or `null`.
    public @Nullable Rejected<TopologyUpdate> validate(DeclareQueue request) {
        Object mode = request.arguments().get(FLUSH_MODE);
        String error = mode == null ? null : findError(request, mode);
        return error == null
                ? null
                : QueueRules.invalidArgument(
                        FLUSH_MODE,
                        RabbitResourceNames.queue(request.vhost(), request.name()),
                        error);
    }

    private @Nullable String findError(DeclareQueue request, Object mode) {
        if (!mode.equals(FlushMode.SYNC) && !mode.equals(FlushMode.ASYNC)) {
            return "must be 'sync' or 'async'";
        }
        if (!QueueRules.isDurable(request)
                || QueueArgument.type(request.arguments()) == QueueView.Type.STREAM) {
            return "only durable classic and quorum queues have a flush mode";
        }
        if (mode.equals(FlushMode.SYNC)) {
            return null;
        }
        if (!features.isEnabled(Feature.ASYNC_FLUSH)) {
            return "the upgrade is not finalized; run 'mainstay cluster finalize'";
        }
        return isSingleNode.getAsBoolean() ? null : "'async' needs a single node, not a cluster";
    }

    /// Rejects a declaration that has found a queue with another mode. It may omit the argument, which
    /// the node's default may have added.
    public static Result<TopologyUpdate> checkEquivalent(
            DeclareQueue request, Result<TopologyUpdate> outcome) {
        Object mode = request.arguments().get(FLUSH_MODE);
        if (mode == null
                || !(outcome instanceof Result.Applied(TopologyUpdate update))
                || !(update.queue() instanceof QueueView queue)) {
            return outcome;
        }
        Rejected<TopologyUpdate> mismatch =
                EquivalenceRules.compareArgument(
                        RabbitResourceNames.queue(queue.vhost(), queue.name()),
                        FLUSH_MODE,
                        Objects.requireNonNullElse(
                                queue.arguments().get(FLUSH_MODE), FlushMode.SYNC),
                        mode);
        return mismatch == null ? outcome : mismatch;
    }
}

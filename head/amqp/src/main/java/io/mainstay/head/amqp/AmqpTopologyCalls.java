package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.MessagingClient;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// Submits topology changes from the event loop and delivers their outcomes on it. A change with an
/// unknown outcome is retried, which is safe for every change.
final class AmqpTopologyCalls {

    private static final Logger LOG = LoggerFactory.getLogger(AmqpTopologyCalls.class);
    private static final int MAX_ATTEMPTS = 3;

    private final Topology topology;
    private final AmqpConnection connection;
    private boolean closed;

    AmqpTopologyCalls(Topology topology, AmqpConnection connection) {
        this.topology = topology;
        this.connection = connection;
    }

    /// `done` runs once, on the event loop, even after the connection has closed.
    void change(TopologyChange change, Consumer<TopologyOutcome> done) {
        change(change, MAX_ATTEMPTS, done);
    }

    /// Runs `done` on the event loop once this node reflects the changes made on other nodes, if
    /// that can be determined.
    void refresh(Runnable done) {
        topology.awaitLatest()
                .whenComplete((ignored, error) -> runOnEventLoop("topology refresh", done));
    }

    /// Closes the client, and then runs `done` on the event loop. Disables retries, so that the
    /// deletion of its exclusive queues remains the connection's last change.
    void close(MessagingClient<?> client, Runnable done) {
        closed = true;
        client.close(() -> runOnEventLoop("connection cleanup", done));
    }

    private void runOnEventLoop(Object operation, Runnable action) {
        try {
            connection.runOnEventLoop(action);
        } catch (RejectedExecutionException e) {
            LOG.debug("Event loop shut down before {} completed", operation);
        }
    }

    private void change(TopologyChange change, int attemptsLeft, Consumer<TopologyOutcome> done) {
        topology.change(change)
                .whenComplete(
                        (outcome, error) ->
                                runOnEventLoop(
                                        change,
                                        () ->
                                                onChangeCompleted(
                                                        change,
                                                        attemptsLeft,
                                                        outcome,
                                                        error,
                                                        done)));
    }

    private void onChangeCompleted(
            TopologyChange change,
            int attemptsLeft,
            @Nullable TopologyOutcome outcome,
            @Nullable Throwable error,
            Consumer<TopologyOutcome> done) {
        if (error != null || outcome == null) {
            LOG.error("Topology change {} failed", change, error);
            done.accept(new TopologyOutcome.Unknown("see the node's log"));
        } else if (outcome instanceof TopologyOutcome.Unknown && attemptsLeft > 1 && !closed) {
            change(change, attemptsLeft - 1, done);
        } else {
            done.accept(outcome);
        }
    }

    /// Maps a rejection reason of the messaging domain to an AMQP error.
    static AmqpException toAmqpException(Reason reason, String message) {
        ReplyCode code =
                switch (reason) {
                    case NOT_FOUND, INACCESSIBLE -> ReplyCode.NOT_FOUND;
                    case PRECONDITION_FAILED -> ReplyCode.PRECONDITION_FAILED;
                    case ACCESS_REFUSED -> ReplyCode.ACCESS_REFUSED;
                    case RESOURCE_LOCKED -> ReplyCode.RESOURCE_LOCKED;
                    case COMMAND_INVALID -> ReplyCode.COMMAND_INVALID;
                    case UNAVAILABLE -> ReplyCode.RESOURCE_ERROR;
                };
        return new AmqpException(code, message, reason == Reason.RESOURCE_LOCKED);
    }

    static AmqpException toAmqpException(ClientErrors.Kind kind, String message) {
        return switch (kind) {
            case VHOST_REFUSED -> new AmqpException(ReplyCode.NOT_ALLOWED, message);
            case LIMIT_REACHED -> new AmqpException(ReplyCode.NOT_ALLOWED, message, true);
            case ACCESS_REFUSED -> new AmqpException(ReplyCode.ACCESS_REFUSED, message);
            case QUEUE_LOCKED -> new AmqpException(ReplyCode.RESOURCE_LOCKED, message, true);
        };
    }
}

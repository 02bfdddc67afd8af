package io.mainstay.messaging.client;

import io.mainstay.messaging.api.MessageSpan;
import io.mainstay.messaging.api.MessageSpan.Outcome;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/// Manages the tracing spans of a channel's publishes. Pending spans are tracked so that they can
/// be ended when the channel closes. Confined to the event loop.
public final class PublishSpans {

    private final MessageSpanFactory traces;
    private final String vhost;
    private final Set<MessageSpan> pending = new HashSet<>();

    public PublishSpans(MessageSpanFactory traces, String vhost) {
        this.traces = traces;
        this.vhost = vhost;
    }

    /// Starts a span for the message if it is traced.
    public @Nullable MessageSpan begin(OutgoingMessage message) {
        return traces.startPublish(vhost, message);
    }

    /// Fails the span of a rejected message.
    public static void onRejected(@Nullable MessageSpan span, String type, String message) {
        if (span != null) {
            span.fail(type, message);
        }
    }

    public static void end(@Nullable MessageSpan span, Outcome outcome) {
        if (span != null) {
            span.end(outcome);
        }
    }

    /// Ends the span after the message's transaction has committed or failed.
    public static void onCommitCompleted(@Nullable MessageSpan span, boolean success) {
        if (span != null && success) {
            span.end(Outcome.CONFIRMED);
        } else if (span != null) {
            span.fail("COMMIT_FAILED", "partial tx completion");
        }
    }

    /// Returns a listener that ends the span, if there is one, and then calls `listener`.
    public PublishListener wrapListener(
            @Nullable MessageSpan span, int queues, PublishListener listener) {
        if (span == null) {
            return listener;
        }
        span.recordQueueCount(queues);
        pending.add(span);
        return (sequence, outcome) -> {
            pending.remove(span);
            endWithOutcome(span, outcome);
            listener.onPublishOutcome(sequence, outcome);
        };
    }

    private static void endWithOutcome(MessageSpan span, PublishOutcome outcome) {
        switch (outcome) {
            case CONFIRMED -> span.end(Outcome.CONFIRMED);
            case REJECTED -> span.fail("QUEUE_FULL", "a queue is full and rejects publishes");
            case FAILED -> span.fail("UNCONFIRMED", "the message may have been lost");
        }
    }

    /// Fails all pending spans when the channel or its connection closes, because no outcome will
    /// arrive.
    public void end() {
        pending.forEach(
                span -> span.fail("CHANNEL_CLOSED", "the channel closed before the confirm"));
        pending.clear();
    }
}

package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.messaging.api.MessageSpan;
import io.mainstay.messaging.api.MessageSpan.Outcome;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.Set;

/// Manages the tracing spans of a channel's publishes. Pending spans are tracked so that they can
/// be ended when the channel closes. Confined to the event loop.
final class PublishSpans {

    private final MessageSpanFactory traces;
    private final String vhost;
    private final Set<MessageSpan> pending = new HashSet<>();

    PublishSpans(MessageSpanFactory traces, String vhost) {
        this.traces = traces;
        this.vhost = vhost;
    }

    /// Starts a span for the message if it is traced.
    void begin(AmqpContent content) {
        content.span(traces.startPublish(vhost, content));
    }

    /// Fails the span of a rejected message.
    static void onRejected(AmqpContent content, AmqpException error) {
        MessageSpan span = content.span();
        if (span != null) {
            span.fail(error.code().name(), error.replyText());
        }
    }

    static void end(AmqpContent content, Outcome outcome) {
        MessageSpan span = content.span();
        if (span != null) {
            span.end(outcome);
        }
    }

    /// Ends the span after the message's transaction has committed or failed.
    static void onCommitCompleted(AmqpContent content, boolean success) {
        MessageSpan span = content.span();
        if (span != null && success) {
            span.end(Outcome.CONFIRMED);
        } else if (span != null) {
            span.fail("COMMIT_FAILED", "partial tx completion");
        }
    }

    /// Returns a listener that ends the span, if there is one, and then calls `listener`.
    PublishListener wrapListener(@Nullable MessageSpan span, int queues, PublishListener listener) {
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
    void end() {
        pending.forEach(
                span -> span.fail("CHANNEL_CLOSED", "the channel closed before the confirm"));
        pending.clear();
    }
}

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

/// The spans of a channel's publishes. Those that messaging has not answered are known here, for the end of the channel. Event loop only.
final class PublishSpans {

    private final MessageSpanFactory traces;
    private final String vhost;
    private final Set<MessageSpan> pending = new HashSet<>();

    PublishSpans(MessageSpanFactory traces, String vhost) {
        this.traces = traces;
        this.vhost = vhost;
    }

    /// A message is to be published: it has a span from here on, if it is traced.
    void begin(AmqpContent content) {
        content.span(traces.startPublish(vhost, content));
    }

    /// The message was refused.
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

    /// The transaction of the message was committed, or failed.
    static void onCommitCompleted(AmqpContent content, boolean success) {
        MessageSpan span = content.span();
        if (span != null && success) {
            span.end(Outcome.CONFIRMED);
        } else if (span != null) {
            span.fail("COMMIT_FAILED", "partial tx completion");
        }
    }

    /// Who is told of the answer: `listener`, and the span before it if there is one.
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

    /// The channel ends, perhaps with its connection: then nothing is answered any more.
    void end() {
        pending.forEach(
                span -> span.fail("CHANNEL_CLOSED", "the channel closed before the confirm"));
        pending.clear();
    }
}

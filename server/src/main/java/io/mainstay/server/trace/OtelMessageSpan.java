package io.mainstay.server.trace;

import io.mainstay.messaging.api.MessageSpan;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;

import org.jspecify.annotations.Nullable;

/// Adapts an OpenTelemetry span to the messaging domain's span interface.
///
/// @param deadLetterExchange the exchange to which the queue sends rejected messages; `null` if it
///     has none
record OtelMessageSpan(Span span, @Nullable String deadLetterExchange) implements MessageSpan {

    private static final AttributeKey<Long> QUEUES = AttributeKey.longKey("mainstay.queues");
    private static final AttributeKey<String> OUTCOME = AttributeKey.stringKey("mainstay.outcome");
    static final AttributeKey<String> ERROR_TYPE = AttributeKey.stringKey("error.type");

    @Override
    public void recordQueueCount(int queues) {
        span.setAttribute(QUEUES, (long) queues);
    }

    @Override
    public void end(Outcome outcome) {
        span.setAttribute(OUTCOME, outcome.label());
        if (outcome == Outcome.REJECTED && deadLetterExchange != null) {
            span.setAttribute(MessageTracer.DEAD_LETTER_EXCHANGE, deadLetterExchange);
        }
        span.end();
    }

    @Override
    public void fail(String type, String message) {
        span.setAttribute(ERROR_TYPE, type);
        span.setStatus(StatusCode.ERROR, message);
        span.end();
    }
}

package io.mainstay.server.trace;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.MessageSpan;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.HeaderScanner;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Creates spans for messages, named by the OpenTelemetry messaging conventions. The conventions do
/// not cover brokers. Like other brokers that trace themselves, the node acts as the receiver of a
/// publish (kind CONSUMER) and as the sender of a delivery (kind PRODUCER).
final class MessageTracer implements MessageSpanFactory {

    private static final AttributeKey<String> SYSTEM = AttributeKey.stringKey("messaging.system");
    private static final AttributeKey<String> OPERATION =
            AttributeKey.stringKey("messaging.operation.name");
    private static final AttributeKey<String> OPERATION_TYPE =
            AttributeKey.stringKey("messaging.operation.type");
    private static final AttributeKey<String> DESTINATION =
            AttributeKey.stringKey("messaging.destination.name");
    private static final AttributeKey<String> ROUTING_KEY =
            AttributeKey.stringKey("messaging.rabbitmq.destination.routing_key");
    private static final AttributeKey<Long> DELIVERY_TAG =
            AttributeKey.longKey("messaging.rabbitmq.message.delivery_tag");
    private static final AttributeKey<Long> BODY_SIZE =
            AttributeKey.longKey("messaging.message.body.size");
    private static final AttributeKey<String> MESSAGE_ID =
            AttributeKey.stringKey("messaging.message.id");
    private static final AttributeKey<String> CORRELATION_ID =
            AttributeKey.stringKey("messaging.message.conversation_id");
    private static final AttributeKey<String> VHOST = AttributeKey.stringKey("mainstay.vhost");
    private static final AttributeKey<String> EXCHANGE =
            AttributeKey.stringKey("mainstay.exchange");
    private static final AttributeKey<String> QUEUE = AttributeKey.stringKey("mainstay.queue");
    private static final AttributeKey<Boolean> REDELIVERED =
            AttributeKey.booleanKey("mainstay.redelivered");
    private static final AttributeKey<String> DEATH_REASON =
            AttributeKey.stringKey("mainstay.dead_letter.reason");
    static final AttributeKey<String> DEAD_LETTER_EXCHANGE =
            AttributeKey.stringKey("mainstay.dead_letter.exchange");

    private final SpanSampler sampler;

    MessageTracer(SpanSampler sampler) {
        this.sampler = sampler;
    }

    @Override
    public @Nullable MessageSpan startPublish(String vhost, OutgoingMessage message) {
        ByteBuffer properties = message.properties();
        Context parent = sampler.parent(properties, HeaderGetter.GETTER);
        if (parent == null) {
            return null;
        }
        String exchange = message.exchange();
        String key = message.routingKey();
        SpanBuilder span =
                spanBuilder(
                        "publish",
                        "receive",
                        SpanKind.CONSUMER,
                        destination(exchange, key, ""),
                        parent);
        addMessageAttributes(span, vhost, exchange, key, properties, message.bodyBytes());
        return startSpan(span, null);
    }

    @Override
    public @Nullable MessageSpan startDelivery(
            QueueView queue, Delivery delivery, String method, long tag) {
        SpanBuilder span =
                queueSpanBuilder(method, "send", SpanKind.PRODUCER, queue, delivery.message());
        if (span == null) {
            return null;
        }
        span.setAttribute(DELIVERY_TAG, tag);
        span.setAttribute(REDELIVERED, delivery.redelivered());
        return startSpan(span, queue.settings().deadLetterExchange());
    }

    @Override
    public @Nullable MessageSpan startDeadLetter(
            QueueView queue, StoredMessage message, String reason) {
        SpanBuilder span =
                queueSpanBuilder("dead-letter", "send", SpanKind.INTERNAL, queue, message);
        if (span == null) {
            return null;
        }
        span.setAttribute(DEATH_REASON, reason);
        String exchange = queue.settings().deadLetterExchange();
        if (exchange != null) {
            span.setAttribute(DEAD_LETTER_EXCHANGE, exchange);
        }
        return startSpan(span, null);
    }

    private @Nullable SpanBuilder queueSpanBuilder(
            String operation, String type, SpanKind kind, QueueView queue, StoredMessage message) {
        ByteBuffer properties = message.storedProperties();
        Context parent = sampler.parent(properties, HeaderGetter.GETTER);
        if (parent == null) {
            return null;
        }
        String exchange = message.exchange();
        String key = message.routingKey();
        SpanBuilder span =
                spanBuilder(
                        operation, type, kind, destination(exchange, key, queue.name()), parent);
        addMessageAttributes(span, queue.vhost(), exchange, key, properties, message.bodyBytes());
        return span.setAttribute(QUEUE, queue.name());
    }

    private SpanBuilder spanBuilder(
            String operation, String type, SpanKind kind, String destination, Context parent) {
        return sampler.spanBuilder(operation + " " + destination, kind, parent)
                .setAttribute(SYSTEM, "rabbitmq")
                .setAttribute(OPERATION, operation)
                .setAttribute(OPERATION_TYPE, type)
                .setAttribute(DESTINATION, destination);
    }

    private static void addMessageAttributes(
            SpanBuilder span,
            String vhost,
            String exchange,
            String key,
            ByteBuffer properties,
            int bodyBytes) {
        span.setAttribute(VHOST, vhost).setAttribute(BODY_SIZE, (long) bodyBytes);
        setIfPresent(span, EXCHANGE, exchange);
        setIfPresent(span, ROUTING_KEY, key);
        try {
            MessageProperties decoded = MessageProperties.ofStored(properties);
            setIfPresent(span, MESSAGE_ID, decoded.messageId());
            setIfPresent(span, CORRELATION_ID, decoded.correlationId());
        } catch (FieldTableException impossible) {
            throw new IllegalStateException(
                    "The message properties were already validated", impossible);
        }
    }

    private static void setIfPresent(
            SpanBuilder span, AttributeKey<String> key, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            span.setAttribute(key, value);
        }
    }

    private @Nullable MessageSpan startSpan(
            SpanBuilder builder, @Nullable String deadLetterExchange) {
        Span span = sampler.start(builder);
        return span == null ? null : new OtelMessageSpan(span, deadLetterExchange);
    }

    /// Builds the name as the conventions do for RabbitMQ: the non-empty parts joined by colons.
    /// Omits the queue if its name equals the routing key.
    static String destination(String exchange, String key, String queue) {
        List<String> parts =
                Stream.of(exchange, key, queue.equals(key) ? "" : queue)
                        .filter(part -> !part.isEmpty())
                        .toList();
        return parts.isEmpty() ? "amq.default" : parts.stream().collect(Collectors.joining(":"));
    }

    /// Reads a message's headers in place.
    enum HeaderGetter implements TextMapGetter<ByteBuffer> {
        GETTER;

        private static final byte[] PARENT = "traceparent".getBytes(StandardCharsets.ISO_8859_1);

        @Override
        public Iterable<String> keys(ByteBuffer properties) {
            return List.of();
        }

        @Override
        public @Nullable String get(@Nullable ByteBuffer properties, String name) {
            if (properties == null) {
                return null;
            }
            return HeaderScanner.findString(
                    properties,
                    name.equals("traceparent")
                            ? PARENT
                            : name.getBytes(StandardCharsets.ISO_8859_1));
        }
    }
}

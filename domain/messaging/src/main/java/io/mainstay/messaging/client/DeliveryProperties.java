package io.mainstay.messaging.client;

import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.FieldTableException;
import io.mainstay.messaging.message.MessageProperties;

import java.nio.ByteBuffer;

/// Builds the properties that a consumer receives: the stored ones, plus the headers that RabbitMQ
/// adds for the queue type.
public final class DeliveryProperties {

    private static final String DELIVERY_COUNT = "x-delivery-count";
    private static final String STREAM_OFFSET = "x-stream-offset";

    private DeliveryProperties() {}

    public static ByteBuffer of(QueueView queue, Delivery delivery) {
        ByteBuffer stored = delivery.message().properties();
        return switch (queue.type()) {
            case CLASSIC, DELAYED -> stored;
            case QUORUM ->
                    delivery.returns() == 0
                            ? stored
                            : withHeader(stored, DELIVERY_COUNT, delivery.returns());
            case STREAM -> withHeader(stored, STREAM_OFFSET, delivery.sequence());
        };
    }

    private static ByteBuffer withHeader(ByteBuffer stored, String header, long value) {
        try {
            return MessageProperties.of(stored).withHeader(header, value).bytes();
        } catch (FieldTableException e) {
            throw new IllegalStateException(
                    "Stored message properties are unreadable although they were validated on publish",
                    e);
        }
    }
}

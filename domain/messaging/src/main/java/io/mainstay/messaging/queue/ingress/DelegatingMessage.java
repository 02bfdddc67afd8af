package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.PublishId;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/// A message that differs from another in the methods that it overrides.
interface DelegatingMessage extends OutgoingMessage {

    OutgoingMessage message();

    @Override
    default String exchange() {
        return message().exchange();
    }

    @Override
    default String routingKey() {
        return message().routingKey();
    }

    @Override
    default ByteBuffer properties() {
        return message().properties();
    }

    @Override
    default int bodyBytes() {
        return message().bodyBytes();
    }

    @Override
    default long ttlMs() {
        return message().ttlMs();
    }

    @Override
    default int priority() {
        return message().priority();
    }

    @Override
    default boolean persistent() {
        return message().persistent();
    }

    @Override
    default long delayMs() {
        return message().delayMs();
    }

    @Override
    default @Nullable PublishId publishId() {
        return message().publishId();
    }

    @Override
    default @Nullable HandoffId handoffId() {
        return message().handoffId();
    }

    @Override
    default boolean dropsIfFull() {
        return message().dropsIfFull();
    }

    @Override
    default boolean parksIfFull() {
        return message().parksIfFull();
    }

    @Override
    default void copyBody(ByteBuffer target) {
        message().copyBody(target);
    }

    @Override
    default boolean isInRun() {
        return message().isInRun();
    }
}

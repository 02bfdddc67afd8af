package io.mainstay.messaging.queue.remote;

import io.mainstay.common.FieldWriter;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.message.PublishId;

import java.nio.ByteBuffer;

/// Writes the fields of a [SessionRequest] or [SessionResponse], for [SessionFieldReader].
final class SessionFieldWriter extends FieldWriter {

    SessionFieldWriter(int expectedBytes) {
        super(expectedBytes);
    }

    SessionFieldWriter numbers(long[] values) {
        number(values.length);
        for (long value : values) {
            number(value);
        }
        return this;
    }

    SessionFieldWriter bytes(ByteBuffer value) {
        number(value.remaining());
        raw(value.duplicate());
        return this;
    }

    SessionFieldWriter delivery(Delivery delivery) {
        number(delivery.sequence()).flag(delivery.redelivered()).number(delivery.returns());
        return bytes(delivery.message().bytes());
    }

    SessionFieldWriter spec(ConsumerSpec spec) {
        text(spec.tag()).flag(spec.autoAck()).flag(spec.exclusive());
        number(spec.prefetch()).number(spec.priority());
        switch (spec.offset()) {
            case StreamOffset.First _ -> number(SessionFieldReader.FIRST);
            case StreamOffset.Last _ -> number(SessionFieldReader.LAST);
            case StreamOffset.Next _ -> number(SessionFieldReader.NEXT);
            case StreamOffset.At(long offset) -> number(SessionFieldReader.AT).number(offset);
            case StreamOffset.Since(long timeMs) -> number(SessionFieldReader.SINCE).number(timeMs);
        }
        return this;
    }

    SessionFieldWriter message(OutgoingMessage message) {
        text(message.exchange()).text(message.routingKey());
        bytes(message.properties());
        ByteBuffer body = ByteBuffer.allocate(message.bodyBytes());
        message.copyBody(body);
        bytes(body.flip());
        number(message.ttlMs()).number(message.priority()).flag(message.persistent());
        number(message.delayMs());
        PublishId id = message.publishId();
        flag(id != null);
        if (id != null) {
            text(id.publisher()).number(id.sequence());
        }
        return this;
    }

    SessionFieldWriter stats(QueueStats stats) {
        number(stats.ready()).number(stats.unacked()).number(stats.bytes());
        number(stats.consumers()).number(stats.end()).number(stats.published());
        number(stats.delivered()).number(stats.acked()).number(stats.redelivered());
        number(stats.duplicates());
        var details = stats.details();
        number(details.deliveredNoAck()).number(details.got()).number(details.gotNoAck());
        number(details.getEmpty()).number(details.readyBytes()).number(details.headMs());
        number(details.waitedMs()).number(details.waitsSinceMs());
        return this;
    }
}

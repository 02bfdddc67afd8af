package io.mainstay.messaging.queue.remote;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueDetails;
import io.mainstay.messaging.api.QueueSession.ConsumerSpec;
import io.mainstay.messaging.api.QueueSession.StreamOffset;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.message.StoredMessage;

import java.nio.ByteBuffer;

/// Reads the fields that [SessionFieldWriter] wrote. Decoded messages share the buffer's bytes.
final class SessionFieldReader extends FieldReader {

    static final int FIRST = 0;
    static final int LAST = 1;
    static final int NEXT = 2;
    static final int AT = 3;
    static final int SINCE = 4;

    SessionFieldReader(ByteBuffer buffer) {
        super(buffer);
    }

    int integer() {
        return Math.toIntExact(number());
    }

    long[] numbers() {
        long[] values = new long[count(1)];
        for (int i = 0; i < values.length; i++) {
            values[i] = number();
        }
        return values;
    }

    ByteBuffer slice() {
        int bytes = count(1);
        ByteBuffer slice = buffer.slice(buffer.position(), bytes);
        buffer.position(buffer.position() + bytes);
        return slice;
    }

    Delivery delivery() {
        return new Delivery(number(), flag(), integer(), new StoredMessage(slice()));
    }

    ConsumerSpec spec() {
        return new ConsumerSpec(text(), flag(), flag(), integer(), integer(), null, offset());
    }

    private StreamOffset offset() {
        int kind = integer();
        return switch (kind) {
            case FIRST -> new StreamOffset.First();
            case LAST -> new StreamOffset.Last();
            case NEXT -> new StreamOffset.Next();
            case AT -> new StreamOffset.At(number());
            case SINCE -> new StreamOffset.Since(number());
            default -> throw new Check.InvariantViolation("Unknown stream offset kind " + kind);
        };
    }

    OutgoingMessage message() {
        return new RemoteMessage(
                text(),
                text(),
                slice(),
                slice(),
                number(),
                integer(),
                flag(),
                number(),
                flag() ? new PublishId(text(), number()) : null);
    }

    QueueStats stats() {
        return new QueueStats(
                number(),
                number(),
                number(),
                integer(),
                number(),
                number(),
                number(),
                number(),
                number(),
                number(),
                new QueueDetails(
                        number(), number(), number(), number(), number(), number(), number(),
                        number()));
    }
}

package io.mainstay.head.openwire;

import io.mainstay.head.openwire.wire.OpenWireId;
import io.mainstay.head.openwire.wire.OpenWireMessageId.Key;
import io.mainstay.messaging.message.MessageProperties;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;

/// Chooses the keys by which one consumer's client compares messages, acks them and detects
/// duplicates. Confined to the event loop.
///
/// A message has the key that its producer gave it, so that it equals the sent one. Without such an
/// id, its position in the queue is the key. Both are the same on every node.
final class DispatchKeys {
    private static final int MAX_RENAMED = 1_024;

    /// The client keeps a bitmap of sequences, whose update is slow for a very large one.
    private static final int MAX_DIGITS = 10;

    private final DispatchedMessages unacked;
    private final boolean suppressesDuplicates;

    /// The keys of messages that get another key at their next dispatch.
    private final LinkedHashSet<Key> renamed = new LinkedHashSet<>();

    DispatchKeys(DispatchedMessages unacked, boolean suppressesDuplicates) {
        this.unacked = unacked;
        this.suppressesDuplicates = suppressesDuplicates;
    }

    Key next(MessageProperties message, long queue, long sequence, long dispatchNumber) {
        // The dead letters of several subscribers have the same id, and so has a retried message.
        boolean mayRepeat = suppressesDuplicates && message.headers().get("x-death") != null;
        Key key = !mayRepeat && message.messageId() instanceof String id ? parse(id) : null;
        if (key == null) {
            key = ofPosition(queue, sequence, 0);
        }
        return renamed.remove(key) || unacked.contains(key)
                ? ofPosition(queue, sequence, dispatchNumber)
                : key;
    }

    /// Gives a message a key that the client has not seen, for its next dispatch.
    void rename(Key key) {
        renamed.add(key);
        if (renamed.size() > MAX_RENAMED) {
            renamed.removeFirst();
        }
    }

    /// The priority in the high bits becomes part of the producer, which keeps sequences small.
    private static Key ofPosition(long queue, long sequence, long variant) {
        return new Key(
                new OpenWireId("ID:queue-" + queue, sequence >>> Integer.SIZE, variant),
                sequence & 0xffff_ffffL);
    }

    /// Parses `CONNECTION:SESSION:PRODUCER:SEQUENCE`. Returns `null` for any other id.
    private static @Nullable Key parse(String id) {
        long[] numbers = new long[3];
        int end = id.length();
        for (int i = numbers.length - 1; i >= 0; i--) {
            int start = end;
            while (start > 0 && id.charAt(start - 1) >= '0' && id.charAt(start - 1) <= '9') {
                start--;
            }
            if (start == end
                    || end - start > MAX_DIGITS
                    || start < 2
                    || id.charAt(start - 1) != ':') {
                return null;
            }
            numbers[i] = Long.parseLong(id, start, end, 10);
            end = start - 1;
        }
        return new Key(new OpenWireId(id.substring(0, end), numbers[0], numbers[1]), numbers[2]);
    }
}

package io.mainstay.rocketmq.admin;

import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.HeldRecord;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// A message, usually with only the start of its body.
///
/// @param bodyBytes the size of the whole body
/// @param held `null` for a message in its queue
public record MessagePreview(StoredMessage stored, int bodyBytes, @Nullable HeldRecord held) {

    private static final int MAX_BODY_BYTES = 4 << 10;

    public static MessagePreview of(StoredMessage stored) {
        return ofHeld(stored, null);
    }

    public static MessagePreview whole(StoredMessage stored) {
        return new MessagePreview(stored, stored.message().body().length, null);
    }

    static MessagePreview ofHeld(StoredMessage stored, @Nullable HeldRecord held) {
        Message whole = stored.message();
        Message start =
                new Message(
                        Arrays.copyOf(whole.body(), Math.min(whole.body().length, MAX_BODY_BYTES)),
                        whole.properties(),
                        whole.flag(),
                        whole.bornMs(),
                        whole.bornHost(),
                        whole.retries());
        return new MessagePreview(
                new StoredMessage(
                        stored.topic(),
                        stored.queue(),
                        stored.offset(),
                        stored.id(),
                        stored.storedMs(),
                        start),
                whole.body().length,
                held);
    }
}

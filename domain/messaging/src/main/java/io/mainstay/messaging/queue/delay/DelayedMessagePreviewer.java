package io.mainstay.messaging.queue.delay;

import io.mainstay.messaging.api.PayloadPreview;
import io.mainstay.messaging.api.ScheduledMessages;
import io.mainstay.messaging.api.ScheduledMessages.Summary;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.state.DelayedMessage;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Reads delayed messages for an operator.
///
/// @param isWhole if false, only the start of each payload is returned, and the chunks of large bodies are not read
record DelayedMessagePreviewer(MessageLoader loader, boolean isWhole) {
    private static final int MAX_WHOLE_BYTES = 16 << 20;

    /// Apply thread only.
    ///
    /// @param done runs on a reader thread
    void read(List<DelayedMessage> messages, Consumer<List<Summary>> done) {
        List<Supplier<Summary>> reads = messages.stream().map(this::prepare).toList();
        loader.executeRead(() -> done.accept(reads.stream().map(Supplier::get).toList()));
    }

    private Supplier<Summary> prepare(DelayedMessage message) {
        long[] chunks =
                isWhole && message.bodyBytes() <= MAX_WHOLE_BYTES
                        ? loader.chunksOf(message.entry())
                        : new long[0];
        return () -> summaryOf(message, chunks);
    }

    private Summary summaryOf(DelayedMessage message, long[] chunks) {
        var id = new ScheduledMessages.Id(message.dueMs(), message.address());
        try {
            StoredMessage stored = new StoredMessage(loader.load(message.entry(), chunks));
            return new Summary(
                    id,
                    new ScheduledMessages.Envelope(
                            stored.exchange(),
                            stored.routingKey(),
                            stored.decodeProperties().messageId()),
                    isWhole
                            ? PayloadPreview.of(message.bodyBytes(), stored.body(), MAX_WHOLE_BYTES)
                            : PayloadPreview.of(message.bodyBytes(), stored.body()));
        } catch (IOException | RuntimeException unreadable) {
            // It was delivered meanwhile, or is corrupt and stays listed so that it can be deleted.
            return new Summary(id, null, new PayloadPreview(message.bodyBytes(), new byte[0]));
        }
    }
}

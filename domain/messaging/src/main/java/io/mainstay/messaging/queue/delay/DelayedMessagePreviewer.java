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

/// Reads the start of delayed messages for a list. The chunks of large bodies are not read.
record DelayedMessagePreviewer(MessageLoader loader) {
    /// @param done runs on a reader thread
    void read(List<DelayedMessage> messages, Consumer<List<Summary>> done) {
        loader.executeRead(() -> done.accept(messages.stream().map(this::summaryOf).toList()));
    }

    private Summary summaryOf(DelayedMessage message) {
        var id = new ScheduledMessages.Id(message.dueMs(), message.address());
        try {
            StoredMessage stored = new StoredMessage(loader.load(message.entry(), new long[0]));
            return new Summary(
                    id,
                    new ScheduledMessages.Envelope(
                            stored.exchange(),
                            stored.routingKey(),
                            stored.decodeProperties().messageId()),
                    PayloadPreview.of(message.bodyBytes(), stored.body()));
        } catch (IOException | RuntimeException unreadable) {
            // It was delivered meanwhile, or is corrupt and stays listed so that it can be deleted.
            return new Summary(id, null, new PayloadPreview(message.bodyBytes(), new byte[0]));
        }
    }
}

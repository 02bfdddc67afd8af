package io.mainstay.messaging.queue.leader;

import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess.TopicSpec;
import io.mainstay.messaging.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Writes the staged messages of streams with `x-topic` to their topics. Thread-safe.
public interface TopicWriter {

    /// Returns `null` if the stream's topic is missing or inaccessible.
    @Nullable TopicSpec spec(QueueView stream);

    /// Creates the topic unless it exists. `done` runs on any thread, also after a failure.
    void ensureTopic(QueueView stream, Runnable done);

    /// Returns how many leading messages fit into one round; if negative, how many leading messages the topic rejects. Never 0.
    int fit(QueueView stream, TopicSpec spec, List<StoredMessage> messages);

    /// @param done runs on any thread
    void write(
            QueueView stream,
            TopicSpec spec,
            ForwardingRound round,
            List<StoredMessage> messages,
            Consumer<PublishOutcome> done);
}

package io.mainstay.messaging.api;

import java.util.function.Consumer;

/// Stores half messages: messages that the publisher has not yet committed or rolled back.
/// Consumers do not see them before the commit. If the publisher does not decide, the server sends
/// it a check-back request.
///
/// Thread-safe and non-blocking. Each `done` callback is called once, on any thread.
public interface HalfMessageStore {

    /// The implementation for a node without transactions.
    HalfMessageStore NONE =
            new HalfMessageStore() {
                @Override
                public HalfMessageStore in(String namespace) {
                    return this;
                }

                @Override
                public void prepare(PreparedMessage prepared, Consumer<Boolean> done) {
                    done.accept(false);
                }

                @Override
                public void resolve(MessageKey key, boolean send, Consumer<Boolean> done) {
                    done.accept(false);
                }
            };

    /// The maximum size of a half message with its properties. Half messages are kept in memory.
    int MAX_BYTES = 512 << 10;

    /// Returns the store for the publishers whose home is this namespace. Each has its own ids.
    HalfMessageStore in(String namespace);

    /// Identifies a half message in its namespace.
    ///
    /// @param id the message id that the publisher chose
    record MessageKey(String vhost, String user, String id) {}

    /// @param checkQueue the queue that receives check-back requests for the publisher's group
    record PreparedMessage(MessageKey key, String checkQueue, ComposedMessage message) {}

    /// @param done receives true if the message is stored durably; false also if another message
    ///     has its key
    void prepare(PreparedMessage prepared, Consumer<Boolean> done);

    /// @param done receives true if the decision is durable; false if the message is unknown here
    ///     or already has the opposite decision
    void resolve(MessageKey key, boolean send, Consumer<Boolean> done);
}

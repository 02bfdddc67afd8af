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
                public void resolve(String id, boolean send, Consumer<Boolean> done) {
                    done.accept(false);
                }
            };

    /// The maximum size of a half message with its properties. Half messages are kept in memory.
    int MAX_BYTES = 512 << 10;

    /// Returns the store for the publishers whose home is this namespace. Each has its own ids.
    HalfMessageStore in(String namespace);

    /// @param id unique in the namespace
    /// @param user the publishing user
    /// @param checkQueue the queue that receives check-back requests for the publisher's group
    record PreparedMessage(
            String id, String vhost, String user, String checkQueue, ComposedMessage message) {}

    /// @param done receives true if the message is stored durably
    void prepare(PreparedMessage prepared, Consumer<Boolean> done);

    /// @param done receives true if the decision is durable; false if the message is unknown here
    ///     or already has the opposite decision
    void resolve(String id, boolean send, Consumer<Boolean> done);
}

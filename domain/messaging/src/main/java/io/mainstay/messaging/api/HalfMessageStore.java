package io.mainstay.messaging.api;

import java.util.function.Consumer;

/// Messages whose publisher has not decided yet whether they are to be sent. Nobody gets them before; a publisher that says nothing is asked. Thread-safe; nothing blocks, and `done` is
/// called once, on any thread.
public interface HalfMessageStore {

    /// For a node without transactions.
    HalfMessageStore NONE =
            new HalfMessageStore() {
                @Override
                public void prepare(PreparedMessage prepared, Consumer<Boolean> done) {
                    done.accept(false);
                }

                @Override
                public void resolve(String id, boolean send, Consumer<Boolean> done) {
                    done.accept(false);
                }
            };

    /// Of a message with its properties, in bytes: it waits in memory.
    int MAX_BYTES = 512 << 10;

    /// @param id names it in the whole cluster
    /// @param user who publishes
    /// @param checkQueue the queue in which the publisher's group is asked
    record PreparedMessage(String id, String vhost, String user, String checkQueue, ComposedMessage message) {}

    /// @param done whether it is kept, durably
    void prepare(PreparedMessage prepared, Consumer<Boolean> done);

    /// @param done whether that is decided, durably: not if there is no such message here, or it was decided otherwise
    void resolve(String id, boolean send, Consumer<Boolean> done);
}

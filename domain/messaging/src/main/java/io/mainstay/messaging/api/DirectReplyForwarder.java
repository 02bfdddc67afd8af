package io.mainstay.messaging.api;

import io.mainstay.messaging.message.StoredMessage;

import java.util.function.Consumer;

/// Forwards direct reply-to messages to clients on other nodes. No queue is involved, so the
/// reply-to name identifies the destination. Thread-safe and non-blocking.
public interface DirectReplyForwarder {

    /// The no-op forwarder of a single node.
    DirectReplyForwarder NONE =
            new DirectReplyForwarder() {
                @Override
                public int localNodeId() {
                    return 1;
                }

                @Override
                public void registerReceiver(LocalReplyReceiver receivers) {}

                @Override
                public void forward(int node, String name, StoredMessage message) {}

                @Override
                public void checkConsumer(int node, String name, Consumer<Boolean> done) {
                    done.accept(false);
                }
            };

    /// Returns this node's id in the cluster.
    int localNodeId();

    /// Registers the receiver of replies for this node's clients. Call it once.
    void registerReceiver(LocalReplyReceiver receivers);

    /// Forwards a reply. The reply is lost if the node is down or the client has disconnected.
    void forward(int node, String name, StoredMessage message);

    /// Checks whether `node` has a consumer for this reply-to name. Calls `done` on any thread.
    void checkConsumer(int node, String name, Consumer<Boolean> done);

    /// Delivers forwarded replies to this node's consumers. Called on any thread.
    interface LocalReplyReceiver {
        boolean hasConsumer(String name);

        void onReply(String name, StoredMessage message);
    }
}

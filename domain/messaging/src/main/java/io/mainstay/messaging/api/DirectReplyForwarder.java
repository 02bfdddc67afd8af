package io.mainstay.messaging.api;

import io.mainstay.messaging.message.StoredMessage;

import java.util.function.Consumer;

/// Direct replies to clients of other nodes. No queue is involved, so their names say where they go. Thread-safe; nothing blocks.
public interface DirectReplyForwarder {

    /// Of a node without others.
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

    /// The number of this node among those of its cluster.
    int localNodeId();

    /// Says who takes replies for clients of this node. Once.
    void registerReceiver(LocalReplyReceiver receivers);

    /// Passes a reply on. It is lost if the node or the client is gone.
    void forward(int node, String name, StoredMessage message);

    /// Tells whether somebody waits for replies under that name, on any thread.
    void checkConsumer(int node, String name, Consumer<Boolean> done);

    /// Who waits for replies at a node. Any thread.
    interface LocalReplyReceiver {
        boolean hasConsumer(String name);

        void onReply(String name, StoredMessage message);
    }
}

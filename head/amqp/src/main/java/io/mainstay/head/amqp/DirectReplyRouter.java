package io.mainstay.head.amqp;

import io.mainstay.messaging.api.DirectReplyForwarder;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.platform.Secrets;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// Implements RabbitMQ's direct reply-to. A consumer of the pseudo-queue [#QUEUE] gets a secret
/// routing key, known only to the recipients of its requests. No queue is involved, and a reply
/// without a receiver is unroutable. The key ends with the id of the client's node. Thread-safe.
final class DirectReplyRouter implements DirectReplyForwarder.LocalReplyReceiver {

    static final String QUEUE = "amq.rabbitmq.reply-to";

    private static final String PREFIX = QUEUE + ".";

    /// Receives direct replies. Called on any thread.
    interface Receiver {
        void onReply(StoredMessage message);
    }

    private static final Pattern NODE = Pattern.compile("\\d{1,9}");
    private static final int NO_NODE = -1;

    private final DirectReplyForwarder remote;
    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();

    /// Creates a router for a single node.
    DirectReplyRouter() {
        this(DirectReplyForwarder.NONE);
    }

    DirectReplyRouter(DirectReplyForwarder remote) {
        this.remote = remote;
    }

    /// Registers the receiver and returns its routing key.
    String register(Receiver receiver) {
        String key = PREFIX + Secrets.text(16) + "." + remote.localNodeId();
        receivers.put(key, receiver);
        return key;
    }

    void remove(String key) {
        receivers.remove(key);
    }

    static boolean isReplyKey(String name) {
        return name.startsWith(PREFIX);
    }

    /// Returns the remote node id in the key, or -1 if the key names none.
    private int remoteNodeOf(String key) {
        String node = key.substring(key.lastIndexOf('.') + 1);
        return !NODE.matcher(node).matches() || Integer.parseInt(node) == remote.localNodeId()
                ? NO_NODE
                : Integer.parseInt(node);
    }

    /// Delivers a reply locally, or forwards it to the client's node on a best-effort basis.
    ///
    /// @return false if the key matches no local receiver and names no remote node
    boolean reply(String key, Supplier<StoredMessage> message) {
        Receiver receiver = receivers.get(key);
        int node = remoteNodeOf(key);
        if (receiver != null) {
            receiver.onReply(message.get());
        } else if (node != NO_NODE) {
            remote.forward(node, key, message.get());
        }
        return receiver != null || node != NO_NODE;
    }

    /// Reports whether the key has a receiver. `done` runs immediately or later on any thread.
    void find(String key, Consumer<Boolean> done) {
        int node = remoteNodeOf(key);
        if (receivers.containsKey(key) || node == NO_NODE) {
            done.accept(receivers.containsKey(key));
        } else {
            remote.checkConsumer(node, key, done);
        }
    }

    @Override
    public boolean hasConsumer(String key) {
        return receivers.containsKey(key);
    }

    @Override
    public void onReply(String key, StoredMessage message) {
        Receiver receiver = receivers.get(key);
        if (receiver != null) {
            receiver.onReply(message);
        }
    }
}

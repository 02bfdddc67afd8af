package io.mainstay.head.amqp;

import io.mainstay.messaging.api.DirectReplyForwarder;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.platform.Secrets;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// RabbitMQ's direct reply-to: a consumer of the pseudo queue [#QUEUE] is reached by a name that only those know to whom it wrote. No queue is
/// involved, and a reply to nobody is unroutable. The name ends with the node at which its client is. Thread-safe.
final class DirectReplyRouter implements DirectReplyForwarder.LocalReplyReceiver {

    static final String QUEUE = "amq.rabbitmq.reply-to";

    private static final String PREFIX = QUEUE + ".";

    /// Who waits for replies. Called on any thread.
    interface Receiver {
        void onReply(StoredMessage message);
    }

    private static final Pattern NODE = Pattern.compile("\\d{1,9}");
    private static final int NO_NODE = -1;

    private final DirectReplyForwarder remote;
    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();

    /// Of a node without others.
    DirectReplyRouter() {
        this(DirectReplyForwarder.NONE);
    }

    DirectReplyRouter(DirectReplyForwarder remote) {
        this.remote = remote;
    }

    /// The routing key by which the receiver is reached from now on.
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

    /// The other node that the name speaks of, or -1.
    private int remoteNodeOf(String key) {
        String node = key.substring(key.lastIndexOf('.') + 1);
        return !NODE.matcher(node).matches() || Integer.parseInt(node) == remote.localNodeId()
                ? NO_NODE
                : Integer.parseInt(node);
    }

    /// Sends a reply on its way, to a client of another node as far as that is there.
    ///
    /// @return false if nobody can be meant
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

    /// Tells whether somebody waits for replies under that name: at once, or on any thread.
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

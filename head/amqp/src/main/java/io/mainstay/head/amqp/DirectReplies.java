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
final class DirectReplies implements DirectReplyForwarder.LocalReplyReceiver {

    static final String QUEUE = "amq.rabbitmq.reply-to";

    private static final String PREFIX = QUEUE + ".";

    /// Who waits for replies. Called on any thread.
    interface Receiver {
        void reply(StoredMessage message);
    }

    private static final Pattern NODE = Pattern.compile("\\d{1,9}");
    private static final int NOWHERE = -1;

    private final DirectReplyForwarder far;
    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();

    /// Of a node without others.
    DirectReplies() {
        this(DirectReplyForwarder.NONE);
    }

    DirectReplies(DirectReplyForwarder far) {
        this.far = far;
    }

    /// The routing key by which the receiver is reached from now on.
    String register(Receiver receiver) {
        String key = PREFIX + Secrets.text(16) + "." + far.localNodeId();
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
    private int elsewhere(String key) {
        String node = key.substring(key.lastIndexOf('.') + 1);
        return !NODE.matcher(node).matches() || Integer.parseInt(node) == far.localNodeId()
                ? NOWHERE
                : Integer.parseInt(node);
    }

    /// Sends a reply on its way, to a client of another node as far as that is there.
    ///
    /// @return false if nobody can be meant
    boolean reply(String key, Supplier<StoredMessage> message) {
        Receiver receiver = receivers.get(key);
        int node = elsewhere(key);
        if (receiver != null) {
            receiver.reply(message.get());
        } else if (node != NOWHERE) {
            far.forward(node, key, message.get());
        }
        return receiver != null || node != NOWHERE;
    }

    /// Tells whether somebody waits for replies under that name: at once, or on any thread.
    void find(String key, Consumer<Boolean> done) {
        int node = elsewhere(key);
        if (receivers.containsKey(key) || node == NOWHERE) {
            done.accept(receivers.containsKey(key));
        } else {
            far.checkConsumer(node, key, done);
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
            receiver.reply(message);
        }
    }
}

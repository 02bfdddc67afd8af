package io.mainstay.messaging.client;

import io.mainstay.messaging.api.DirectReplyForwarder;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.platform.Secrets;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Implements RabbitMQ's direct reply-to. A consumer of the pseudo-queue [#QUEUE] gets a secret
/// routing key, known only to the recipients of its requests. No queue is involved, and a reply
/// without a receiver is unroutable. The key ends with the id of the client's node. Thread-safe.
public final class DirectReplyRouter implements DirectReplyForwarder.LocalReplyReceiver {

    public static final String QUEUE = "amq.rabbitmq.reply-to";

    private static final String PREFIX = QUEUE + ".";

    /// Receives direct replies. Called on any thread.
    public interface Receiver {
        void onReply(StoredMessage message);
    }

    private static final Pattern NODE = Pattern.compile("\\d{1,9}");
    private static final int NO_NODE = -1;

    private final DirectReplyForwarder remote;
    private final Map<String, Receiver> receivers = new ConcurrentHashMap<>();

    /// Creates the node's router, which also receives the replies that other nodes forward.
    public static DirectReplyRouter start(DirectReplyForwarder remote) {
        DirectReplyRouter router = new DirectReplyRouter(remote);
        remote.registerReceiver(router);
        return router;
    }

    private DirectReplyRouter(DirectReplyForwarder remote) {
        this.remote = remote;
    }

    /// Registers the receiver and returns its routing key.
    public String register(Receiver receiver) {
        String key = PREFIX + Secrets.text(16) + "." + remote.localNodeId();
        receivers.put(key, receiver);
        return key;
    }

    public void remove(String key) {
        receivers.remove(key);
    }

    public static boolean isReplyKey(String name) {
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
    public boolean reply(String key, OutgoingMessage message) {
        Receiver receiver = receivers.get(key);
        int node = remoteNodeOf(key);
        if (receiver != null) {
            receiver.onReply(toStoredMessage(message));
        } else if (node != NO_NODE) {
            remote.forward(node, key, toStoredMessage(message));
        }
        return receiver != null || node != NO_NODE;
    }

    /// Reports whether the key has a receiver. `done` runs immediately or later on any thread.
    public void find(String key, Consumer<Boolean> done) {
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

    /// Copies the whole message into the queue storage format. The caller may keep the result.
    private static StoredMessage toStoredMessage(OutgoingMessage message) {
        byte[] exchange = message.exchange().getBytes(StandardCharsets.UTF_8);
        byte[] key = message.routingKey().getBytes(StandardCharsets.UTF_8);
        ByteBuffer head = message.properties();
        ByteBuffer bytes =
                ByteBuffer.allocate(
                        StoredMessage.bytes(exchange, key, head.remaining(), message.bodyBytes()));
        StoredMessage.writePrefix(bytes, exchange, key, head);
        message.copyBody(bytes);
        return new StoredMessage(bytes.flip());
    }
}

package io.mainstay.it.amqp.differential;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.AlreadyClosedException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.DefaultConsumer;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.GetResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/// One channel of a script, with its unacked deliveries.
final class ScriptChannel {

    /// The way the broker acknowledges publishes on this channel.
    enum Mode {
        PLAIN,
        CONFIRM,
        TRANSACTION
    }

    private final int number;
    private final Mode mode;
    private @Nullable Channel channel;

    /// This field and the following ones are guarded by `this`, because deliveries arrive on client
    /// threads.
    private final List<String> seen = new ArrayList<>();

    private final NavigableMap<Long, String> unacked = new TreeMap<>();

    /// Deliveries settled in the open transaction.
    private final NavigableMap<Long, String> pending = new TreeMap<>();

    ScriptChannel(int number, Mode mode) {
        this.number = number;
        this.mode = mode;
    }

    void open(Connection connection) throws IOException {
        Channel opened = Objects.requireNonNull(connection.createChannel());
        opened.addReturnListener(
                (code, text, exchange, key, properties, body) ->
                        note(
                                "returned %d %s: %s"
                                        .formatted(
                                                code,
                                                text,
                                                MessageText.of(
                                                        exchange, key, false, properties, body))));
        opened.addShutdownListener(
                cause -> {
                    if (!cause.isHardError()) {
                        note(ScriptClient.reason(cause));
                    }
                });
        switch (mode) {
            case PLAIN -> {}
            case CONFIRM -> opened.confirmSelect();
            case TRANSACTION -> opened.txSelect();
        }
        synchronized (this) {
            unacked.clear();
            pending.clear();
        }
        channel = opened;
    }

    Channel raw() {
        return Objects.requireNonNull(channel);
    }

    int number() {
        return number;
    }

    private synchronized void note(String line) {
        seen.add("channel " + number + " " + line);
    }

    synchronized List<String> seen() {
        return List.copyOf(seen);
    }

    /// Returns when the broker has processed everything sent on this channel.
    void awaitProcessed() {
        Channel now = raw();
        if (now.isOpen()) {
            try {
                now.exchangeDeclarePassive("amq.direct");
            } catch (IOException | AlreadyClosedException closed) {
                // The shutdown listener records the close.
            }
        }
    }

    /// Clears the recorded events, and reopens the channel if it was closed.
    void reset(Connection connection) throws IOException {
        if (!raw().isOpen()) {
            open(connection);
        }
        synchronized (this) {
            seen.clear();
        }
    }

    String publish(
            String exchange, String key, boolean mandatory, BasicProperties properties, String body)
            throws Exception {
        raw().basicPublish(exchange, key, mandatory, properties, bytes(body));
        if (mode != Mode.CONFIRM) {
            return "sent";
        }
        return raw().waitForConfirms(60_000) ? "confirmed" : "nacked";
    }

    /// Publishes several messages to one queue without waiting in between.
    String publishTogether(String queue, List<String> bodies) throws Exception {
        for (String body : bodies) {
            raw().basicPublish("", queue, ScriptClient.NO_PROPERTIES, bytes(body));
        }
        if (mode != Mode.CONFIRM) {
            return "sent";
        }
        return raw().waitForConfirms(60_000) ? "confirmed" : "not all confirmed";
    }

    private static byte[] bytes(String body) {
        return body.getBytes(StandardCharsets.UTF_8);
    }

    String get(String queue, boolean autoAck) throws IOException {
        GetResponse got = raw().basicGet(queue, autoAck);
        if (got == null) {
            return "empty";
        }
        Envelope envelope = got.getEnvelope();
        hold(envelope.getDeliveryTag(), autoAck, got.getBody());
        return "%s, %d left"
                .formatted(text(envelope, got.getProps(), got.getBody()), got.getMessageCount());
    }

    String consume(
            String queue,
            String tag,
            boolean autoAck,
            boolean exclusive,
            Map<String, Object> arguments)
            throws IOException {
        return raw().basicConsume(
                        queue,
                        autoAck,
                        tag,
                        false,
                        exclusive,
                        arguments,
                        new DefaultConsumer(raw()) {
                            @Override
                            public void handleDelivery(
                                    String consumerTag,
                                    Envelope envelope,
                                    BasicProperties properties,
                                    byte[] body) {
                                hold(envelope.getDeliveryTag(), autoAck, body);
                                note(consumerTag + " got " + text(envelope, properties, body));
                            }

                            @Override
                            public void handleCancel(String consumerTag) {
                                note(consumerTag + " was cancelled");
                            }
                        });
    }

    private static String text(Envelope envelope, BasicProperties properties, byte[] body) {
        return MessageText.of(
                envelope.getExchange(),
                envelope.getRoutingKey(),
                envelope.isRedeliver(),
                properties,
                body);
    }

    private synchronized void hold(long tag, boolean autoAck, byte[] body) {
        if (!autoAck) {
            unacked.put(tag, new String(body, StandardCharsets.UTF_8));
        }
    }

    synchronized boolean hasUnacked() {
        return !unacked.isEmpty();
    }

    /// Returns whether no delivery is unacked or settled in an open transaction.
    synchronized boolean isIdle() {
        return unacked.isEmpty() && pending.isEmpty();
    }

    /// Returns the tag of this channel's only consumer.
    String consumer() {
        return "consumer-" + number;
    }

    /// Cancels the consumer and acks all unacked deliveries.
    void stop() throws IOException {
        try {
            raw().basicCancel(consumer());
        } catch (IOException none) {
            // The client knows no such consumer and sent nothing.
        }
        while (hasUnacked()) {
            settle(0, false, (raw, tag) -> raw.basicAck(tag, false));
        }
    }

    /// Sends an ack, nack or reject.
    interface Settle {
        void send(Channel channel, long tag) throws IOException;
    }

    /// Settles the unacked delivery at index `place`, oldest first. With `multiple`, also settles
    /// all earlier ones.
    String settle(int place, boolean multiple, Settle how) throws IOException {
        long tag;
        String said;
        synchronized (this) {
            if (unacked.isEmpty()) {
                return "holds nothing";
            }
            tag = new ArrayList<>(unacked.keySet()).get(place % unacked.size());
            NavigableMap<Long, String> settled =
                    multiple ? unacked.headMap(tag, true) : unacked.subMap(tag, true, tag, true);
            said = "channel " + number + " " + settled.values();
            if (mode == Mode.TRANSACTION) {
                pending.putAll(settled);
            }
            settled.clear();
        }
        how.send(raw(), tag);
        return said;
    }

    String recover() throws IOException {
        synchronized (this) {
            unacked.clear();
        }
        raw().basicRecover(true);
        return "ok";
    }

    String commit() throws IOException {
        raw().txCommit();
        synchronized (this) {
            pending.clear();
        }
        return "ok";
    }

    /// Commits if there are uncommitted settlements.
    void commitSettled() throws IOException {
        boolean settled;
        synchronized (this) {
            settled = !pending.isEmpty();
        }
        if (settled) {
            commit();
        }
    }

    String rollback() throws IOException {
        raw().txRollback();
        synchronized (this) {
            unacked.putAll(pending);
            pending.clear();
        }
        return "ok";
    }
}

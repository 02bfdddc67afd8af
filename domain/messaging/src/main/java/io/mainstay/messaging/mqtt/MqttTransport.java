package io.mainstay.messaging.mqtt;

import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.MqttApplicationMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The connection of an [MqttSession]. Called on the event loop, except for [#execute].
public interface MqttTransport {
    /// The outcome of a PUBLISH.
    ///
    /// @param isRouted false if it is known that no queue got the message
    /// @param error `null` if the message was accepted
    record PublishAck(int packetId, int qos, boolean isRouted, @Nullable ClientException error) {}

    void sendPublish(
            MqttApplicationMessage message,
            List<Integer> identifiers,
            int packetId,
            boolean isDuplicate);

    /// Sends PUBACK or PUBREC. At QoS 0 it is called only for errors.
    void sendPublishAck(PublishAck ack);

    void sendPubRel(int packetId, boolean isKnown);

    void sendPubComp(int packetId, boolean isKnown);

    /// Whether the message is within the client's max packet size.
    boolean accepts(MqttApplicationMessage message, List<Integer> identifiers);

    /// Whether the socket takes more output now. [MqttSession#onWritable] reports a change.
    boolean isWritable();

    /// Whether there is memory for a message that cannot wait.
    boolean canBuffer(int bytes);

    void flushNow();

    void scheduleFlush();

    /// Closes the connection, because another one has its session.
    void onTakenOver();

    void fail(ClientException error);

    void execute(Runnable task);

    void executeAfter(long delayMs, Runnable task);
}

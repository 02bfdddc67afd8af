package io.mainstay.head.amqp.wire;

import io.mainstay.messaging.message.FieldTable;

/// A method that a client may send, as decoded by [MethodDecoder]. AMQP's reserved fields are
/// omitted.
public sealed interface AmqpMethod {

    // Connection, class 10.

    /// @param response the SASL response, at most one frame long
    record ConnectionStartOk(
            FieldTable clientProperties, String mechanism, byte[] response, String locale)
            implements AmqpMethod {}

    record ConnectionSecureOk(byte[] response) implements AmqpMethod {}

    /// @param frameMax in bytes; 0 means no limit
    /// @param heartbeat in seconds; 0 disables heartbeats
    record ConnectionTuneOk(int channelMax, long frameMax, int heartbeat) implements AmqpMethod {}

    record ConnectionOpen(String vhost) implements AmqpMethod {}

    record ConnectionClose(int code, String text) implements AmqpMethod {}

    record ConnectionCloseOk() implements AmqpMethod {}

    record ConnectionUpdateSecret(byte[] secret, String reason) implements AmqpMethod {}

    // Channel, class 20.

    record ChannelOpen() implements AmqpMethod {}

    record ChannelFlow(boolean active) implements AmqpMethod {}

    record ChannelFlowOk(boolean active) implements AmqpMethod {}

    record ChannelClose(int code, String text) implements AmqpMethod {}

    record ChannelCloseOk() implements AmqpMethod {}

    // Access, class 30.

    record AccessRequest() implements AmqpMethod {}

    // Exchange, class 40.

    record ExchangeDeclare(
            String exchange,
            String type,
            boolean passive,
            boolean durable,
            boolean autoDelete,
            boolean internal,
            boolean noWait,
            FieldTable arguments)
            implements AmqpMethod {}

    record ExchangeDelete(String exchange, boolean ifUnused, boolean noWait)
            implements AmqpMethod {}

    record ExchangeBind(
            String destination,
            String source,
            String routingKey,
            boolean noWait,
            FieldTable arguments)
            implements AmqpMethod {}

    record ExchangeUnbind(
            String destination,
            String source,
            String routingKey,
            boolean noWait,
            FieldTable arguments)
            implements AmqpMethod {}

    // Queue, class 50.

    record QueueDeclare(
            String queue,
            boolean passive,
            boolean durable,
            boolean exclusive,
            boolean autoDelete,
            boolean noWait,
            FieldTable arguments)
            implements AmqpMethod {}

    record QueueBind(
            String queue, String exchange, String routingKey, boolean noWait, FieldTable arguments)
            implements AmqpMethod {}

    record QueuePurge(String queue, boolean noWait) implements AmqpMethod {}

    record QueueDelete(String queue, boolean ifUnused, boolean ifEmpty, boolean noWait)
            implements AmqpMethod {}

    record QueueUnbind(String queue, String exchange, String routingKey, FieldTable arguments)
            implements AmqpMethod {}

    // Basic, class 60.

    record BasicQos(long prefetchSize, int prefetchCount, boolean global) implements AmqpMethod {}

    record BasicConsume(
            String queue,
            String consumerTag,
            boolean noLocal,
            boolean noAck,
            boolean exclusive,
            boolean noWait,
            FieldTable arguments)
            implements AmqpMethod {}

    record BasicCancel(String consumerTag, boolean noWait) implements AmqpMethod {}

    record BasicCancelOk(String consumerTag) implements AmqpMethod {}

    /// Followed by content frames.
    record BasicPublish(String exchange, String routingKey, boolean mandatory, boolean immediate)
            implements AmqpMethod {}

    record BasicGet(String queue, boolean noAck) implements AmqpMethod {}

    record BasicAck(long deliveryTag, boolean multiple) implements AmqpMethod {}

    record BasicReject(long deliveryTag, boolean requeue) implements AmqpMethod {}

    record BasicRecoverAsync(boolean requeue) implements AmqpMethod {}

    record BasicRecover(boolean requeue) implements AmqpMethod {}

    record BasicNack(long deliveryTag, boolean multiple, boolean requeue) implements AmqpMethod {}

    // Confirm, class 85, and tx, class 90.

    record ConfirmSelect(boolean noWait) implements AmqpMethod {}

    record TxSelect() implements AmqpMethod {}

    record TxCommit() implements AmqpMethod {}

    record TxRollback() implements AmqpMethod {}
}

package io.mainstay.head.amqp;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueSession.CountOutcome;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView.Operation;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.DirectReplyRouter;

/// Handles the methods of the AMQP `queue` class. Confined to the event loop.
final class QueueMethods {

    private final AmqpChannel channel;

    /// The queue that an empty name refers to. Empty until a queue is declared.
    private String lastDeclared = "";

    QueueMethods(AmqpChannel channel) {
        this.channel = channel;
    }

    void declare(AmqpMethod.QueueDeclare declare) throws AmqpException {
        String name = AmqpResourceNames.stripLineBreaks(declare.queue());
        if (declare.passive()) {
            declarePassive(name, declare.noWait());
            return;
        }
        AmqpOpenConnection connection = channel.connection();
        channel.changeTopology(
                MethodId.QUEUE_DECLARE,
                new TopologyChange.DeclareQueue(
                        connection.peer().vhost(),
                        name,
                        declare.durable(),
                        declare.autoDelete(),
                        declare.exclusive() ? connection.id() : "",
                        declare.arguments()),
                done -> onDeclared(done, declare.noWait()));
    }

    private void onDeclared(TopologyUpdate done, boolean noWait) {
        QueueView queue = Check.present(done.queue(), "declare result contains no queue");
        lastDeclared = queue.name();
        sendDeclareOk(queue, noWait, false);
    }

    private void declarePassive(String name, boolean noWait) throws AmqpException {
        if (name.equals(DirectReplyRouter.QUEUE) || DirectReplyRouter.isReplyKey(name)) {
            declareReplyQueue(name, noWait);
            return;
        }
        QueueView queue = channel.connection().client().requireAccessibleQueue(name);
        lastDeclared = name;
        sendDeclareOk(queue, noWait, true);
    }

    /// Reports whether a reply key has a consumer. A client can check this before it does expensive
    /// work for a caller that has disconnected.
    private void declareReplyQueue(String name, boolean noWait) throws AmqpException {
        if (name.equals(DirectReplyRouter.QUEUE)) {
            sendReplyQueueDeclareOk(name, noWait, true);
            return;
        }
        channel.pause();
        channel.connection()
                .shared()
                .services()
                .replies()
                .find(
                        name,
                        exists ->
                                channel.connection()
                                        .runOnEventLoop(
                                                () ->
                                                        channel.resumeWith(
                                                                MethodId.QUEUE_DECLARE,
                                                                exists,
                                                                it ->
                                                                        sendReplyQueueDeclareOk(
                                                                                name, noWait,
                                                                                it))));
    }

    private void sendReplyQueueDeclareOk(String name, boolean noWait, boolean exists)
            throws AmqpException {
        if (!exists) {
            throw new AmqpException(
                    ReplyCode.NOT_FOUND,
                    "no queue '%s' in vhost '%s'"
                            .formatted(name, channel.connection().peer().vhost()));
        }
        if (!noWait) {
            channel.out().queueDeclareOk(channel.number(), name, 0, 1);
        }
    }

    private void sendDeclareOk(QueueView queue, boolean noWait, boolean isPassive) {
        if (noWait) {
            return;
        }
        channel.pause();
        channel.connection()
                .session()
                .inspect(
                        queue,
                        stats ->
                                channel.resumeWith(
                                        MethodId.QUEUE_DECLARE,
                                        stats,
                                        it ->
                                                channel.out()
                                                        .queueDeclareOk(
                                                                channel.number(),
                                                                queue.name(),
                                                                it.ready(),
                                                                reportedConsumerCount(queue, it))),
                        rejection ->
                                channel.resumeWith(
                                        MethodId.QUEUE_DECLARE,
                                        rejection,
                                        it -> onInspectFailed(queue, isPassive, it)));
    }

    /// A declaration has succeeded even if another client has deleted the queue since.
    private void onInspectFailed(QueueView queue, boolean isPassive, Result.Rejected<?> rejection)
            throws AmqpException {
        if (isPassive || rejection.reason() != MessagingError.NOT_FOUND) {
            throw AmqpErrors.toAmqpException(rejection.reason(), rejection.message());
        }
        channel.out().queueDeclareOk(channel.number(), queue.name(), 0, 0);
    }

    /// Reports 0 for streams, as RabbitMQ does. Clients take a positive count to mean that messages
    /// are being removed.
    private static int reportedConsumerCount(QueueView queue, QueueStats stats) {
        return queue.type() == QueueView.Type.STREAM ? 0 : stats.consumers();
    }

    void bind(AmqpMethod.QueueBind bind) throws AmqpException {
        String queue = resolveName(bind.queue());
        String key = resolveRoutingKey(bind.queue(), bind.routingKey());
        String vhost = channel.connection().peer().vhost();
        channel.changeTopology(
                MethodId.QUEUE_BIND,
                new TopologyChange.Bind(
                        vhost, bind.exchange(), queue, false, key, bind.arguments()),
                done -> {
                    if (!bind.noWait()) {
                        channel.out().emptyMethod(channel.number(), MethodId.QUEUE_BIND_OK);
                    }
                });
    }

    /// Succeeds even if the binding, queue or exchange does not exist. RabbitMQ clients rely on
    /// this.
    void unbind(AmqpMethod.QueueUnbind unbind) throws AmqpException {
        String queue = resolveName(unbind.queue());
        String key = resolveRoutingKey(unbind.queue(), unbind.routingKey());
        VhostView vhost = channel.connection().vhost();
        channel.changeTopology(
                MethodId.QUEUE_UNBIND,
                new TopologyChange.Unbind(
                        vhost.name(), unbind.exchange(), queue, false, key, unbind.arguments()),
                done -> channel.out().emptyMethod(channel.number(), MethodId.QUEUE_UNBIND_OK));
    }

    /// AMQP rule: if both the queue name and the key are empty, the key is the name of the last
    /// declared queue.
    private String resolveRoutingKey(String queue, String routingKey) throws AmqpException {
        return queue.isEmpty() && routingKey.isEmpty() ? resolveName("") : routingKey;
    }

    void purge(AmqpMethod.QueuePurge purge) throws AmqpException {
        String name = resolveName(purge.queue());
        channel.connection().permissions().checkQueue(Operation.READ, name);
        QueueView queue = channel.connection().client().requireAccessibleQueue(name);
        if (queue.type() == QueueView.Type.STREAM) {
            throw AmqpErrors.INSTANCE.unsupportedByStreams("queue.purge", queue);
        }
        channel.pause();
        channel.connection()
                .session()
                .purge(
                        queue,
                        outcome ->
                                channel.resumeWith(
                                        MethodId.QUEUE_PURGE,
                                        outcome,
                                        it ->
                                                sendMessageCount(
                                                        it,
                                                        purge.noWait(),
                                                        MethodId.QUEUE_PURGE_OK)));
    }

    void delete(AmqpMethod.QueueDelete delete) throws AmqpException {
        String name = resolveName(delete.queue());
        channel.connection().permissions().checkQueue(Operation.CONFIGURE, name);
        QueueView queue = channel.connection().vhost().queue(name);
        if (queue == null) {
            sendMessageCount(new CountOutcome.Done(0), delete.noWait(), MethodId.QUEUE_DELETE_OK);
            return;
        }
        channel.connection().client().checkOwner(queue);
        channel.connection().listedChannels().forEach(each -> each.onDeleteRequested(queue.id()));
        channel.pause();
        channel.connection()
                .session()
                .delete(
                        queue,
                        delete.ifUnused(),
                        delete.ifEmpty(),
                        outcome ->
                                channel.resumeWith(
                                        MethodId.QUEUE_DELETE,
                                        outcome,
                                        it -> onDeleted(it, delete.noWait())));
    }

    private void onDeleted(CountOutcome outcome, boolean noWait) throws AmqpException {
        if (outcome instanceof CountOutcome.Rejected(MessagingError reason, String message)
                && reason == MessagingError.NOT_FOUND) {
            // Another client deleted the queue first, which counts as success.
            sendMessageCount(new CountOutcome.Done(0), noWait, MethodId.QUEUE_DELETE_OK);
            return;
        }
        sendMessageCount(outcome, noWait, MethodId.QUEUE_DELETE_OK);
    }

    private void sendMessageCount(CountOutcome outcome, boolean noWait, int id)
            throws AmqpException {
        switch (outcome) {
            case CountOutcome.Done(long messages) -> {
                if (!noWait) {
                    channel.out().messageCount(channel.number(), id, messages);
                }
            }
            case CountOutcome.Rejected(MessagingError reason, String message) ->
                    throw AmqpErrors.toAmqpException(reason, message);
        }
    }

    /// Returns the name, or the name of the last declared queue if it is empty.
    String resolveName(String name) throws AmqpException {
        String clean = AmqpResourceNames.stripLineBreaks(name);
        if (!clean.isEmpty()) {
            return clean;
        }
        if (lastDeclared.isEmpty()) {
            throw new AmqpException(ReplyCode.NOT_FOUND, "no previously declared queue");
        }
        return lastDeclared;
    }
}

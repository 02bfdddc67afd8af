package io.mainstay.head.amqp;

import io.mainstay.common.Result;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.MethodWriter;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TrafficCounters;
import io.mainstay.messaging.client.BrokerClient;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/// An AMQP channel, which executes its methods in order. Confined to the event loop, except for
/// [#info].
///
/// While a method waits for the messaging domain, later methods queue up in the inbox. Publishes do
/// not wait for each other. A method that could observe earlier publishes
/// ([AmqpCommand#waitsForPublishes]) waits until they have all completed, and so does every method
/// behind it.
final class AmqpChannel {

    private final int number;
    private final AmqpOpenConnection connection;
    private final ContentAssembler assembler;
    private final ArrayDeque<AmqpCommand> inbox = new ArrayDeque<>();
    private final ExchangeMethods exchanges;
    private final QueueMethods queues;
    private final AmqpPublishHandler publishHandler;
    private final AmqpConsumeHandler consumeHandler;
    private final AmqpAckHandler ackHandler;
    private final TransactionMethods transactions;

    /// The method being executed, and its retry count.
    private @Nullable AmqpMethod current;

    private int retries;

    /// Whether the current method was already retried after a topology refresh, because it names an
    /// object unknown to this node.
    private boolean topologyRefreshed;

    private boolean paused;
    private boolean closed;

    /// State of a server-initiated close: whether `channel.close` was sent, and whether the client
    /// sent its own.
    private boolean closeSent;

    private boolean closeReceived;

    AmqpChannel(int number, AmqpOpenConnection connection) {
        this.number = number;
        this.connection = connection;
        this.assembler =
                new ContentAssembler(
                        connection.shared().config().messageMaxBytes(),
                        connection.partialMessageBudget());
        this.exchanges = new ExchangeMethods(this);
        this.queues = new QueueMethods(this);
        this.transactions = new TransactionMethods(this);
        this.ackHandler = new AmqpAckHandler(this, transactions);
        this.consumeHandler = new AmqpConsumeHandler(this, queues, ackHandler);
        this.publishHandler = new AmqpPublishHandler(this, transactions, consumeHandler);
        transactions.wire(publishHandler, ackHandler);
    }

    // Command execution.

    void onFrame(int type, ByteBuf payload) throws AmqpException {
        AmqpCommand command = assembler.onFrame(type, payload);
        if (command == null) {
            return;
        }
        if (inbox.isEmpty() && canExecute(command)) {
            execute(command);
        } else {
            inbox.add(command);
            connection.onCommandQueued(command);
        }
    }

    private boolean canExecute(AmqpCommand command) {
        return !paused
                && !(command.waitsForPublishes() && publishHandler.pendingCount() > 0)
                && !(command.method() instanceof AmqpMethod.BasicPublish
                        && (connection.mustBlockPublish() || connection.mustDelayPublish()))
                && !(command.method() instanceof AmqpMethod.BasicGet && connection.mustDelayGet());
    }

    /// Executes queued commands until one has to wait.
    void drain() {
        while (!inbox.isEmpty() && !closed && canExecute(inbox.peek())) {
            AmqpCommand command = inbox.remove();
            connection.onCommandDequeued(command);
            try {
                execute(command);
            } catch (AmqpException error) {
                connection.fail(this, command.id(), error);
            }
        }
    }

    private void execute(AmqpCommand command) throws AmqpException {
        if (command.method() instanceof AmqpMethod.BasicPublish) {
            publishHandler.publish(command);
            return;
        }
        current = command.method();
        retries = 0;
        topologyRefreshed = false;
        try {
            execute(command.method());
        } catch (AmqpException error) {
            retryOrThrow(command.id(), error);
        }
    }

    /// Retries the current method if the error may be transient, and throws otherwise. A resource
    /// held by a disconnected client may be released shortly, and this node's topology may lag
    /// behind another node's.
    private void retryOrThrow(int id, AmqpException error) throws AmqpException {
        AmqpMethod method = current;
        if (error.unknownLocally() && method != null && !topologyRefreshed) {
            topologyRefreshed = true;
            pause();
            connection.client().refresh(() -> resumeWith(id, method, AmqpChannel.this::execute));
            return;
        }
        if (!error.isHeldByOther() || method == null || retries == BrokerClient.MAX_LOCK_RETRIES) {
            throw error;
        }
        pause();
        int attempt = retries++;
        Runnable retry = () -> resumeWith(id, method, AmqpChannel.this::execute);
        connection.client().afterLostOwner(() -> connection.retryAfterCleanup(attempt, retry));
    }

    private void execute(AmqpMethod method) throws AmqpException {
        switch (method) {
            case AmqpMethod.BasicPublish _ ->
                    throw new IllegalStateException(
                            "basic.publish must be executed with its content");
            case AmqpMethod.BasicAck(long tag, boolean multiple) -> ackHandler.ack(tag, multiple);
            case AmqpMethod.BasicNack(long tag, boolean multiple, boolean requeue) ->
                    ackHandler.nack(tag, multiple, requeue);
            case AmqpMethod.BasicReject(long tag, boolean requeue) ->
                    ackHandler.nack(tag, false, requeue);
            case AmqpMethod.BasicRecover(boolean requeue) -> ackHandler.recover(requeue, true);
            case AmqpMethod.BasicRecoverAsync(boolean requeue) ->
                    ackHandler.recover(requeue, false);
            case AmqpMethod.BasicQos qos -> consumeHandler.qos(qos);
            case AmqpMethod.BasicConsume consume -> consumeHandler.consume(consume);
            case AmqpMethod.BasicCancel cancel -> consumeHandler.cancel(cancel);
            case AmqpMethod.BasicCancelOk _, AmqpMethod.ChannelFlowOk _ -> {}
            case AmqpMethod.BasicGet get -> consumeHandler.get(get);
            case AmqpMethod.ConfirmSelect(boolean noWait) -> confirmSelect(noWait);
            case AmqpMethod.TxSelect _ -> transactions.select(publishHandler.isConfirming());
            case AmqpMethod.TxCommit _ -> transactions.commit();
            case AmqpMethod.TxRollback _ -> transactions.rollback();
            case AmqpMethod.ExchangeDeclare declare -> exchanges.declare(declare);
            case AmqpMethod.ExchangeDelete delete -> exchanges.delete(delete);
            case AmqpMethod.ExchangeBind bind -> exchanges.bind(bind);
            case AmqpMethod.ExchangeUnbind unbind -> exchanges.unbind(unbind);
            case AmqpMethod.QueueDeclare declare -> queues.declare(declare);
            case AmqpMethod.QueueBind bind -> queues.bind(bind);
            case AmqpMethod.QueueUnbind unbind -> queues.unbind(unbind);
            case AmqpMethod.QueuePurge purge -> queues.purge(purge);
            case AmqpMethod.QueueDelete delete -> queues.delete(delete);
            case AmqpMethod.AccessRequest _ -> out().accessRequestOk(number);
            case AmqpMethod.ChannelFlow(boolean active) -> flow(active);
            case AmqpMethod.ChannelClose _ -> onClientClose();
            case AmqpMethod.ChannelOpen _ ->
                    throw new AmqpException(ReplyCode.CHANNEL_ERROR, "second 'channel.open' seen");
            case AmqpMethod.ChannelCloseOk _ ->
                    throw new AmqpException(
                            ReplyCode.CHANNEL_ERROR,
                            "unexpected 'channel.close-ok': no 'channel.close' was sent");
            case AmqpMethod.ConnectionStartOk _,
                    AmqpMethod.ConnectionSecureOk _,
                    AmqpMethod.ConnectionTuneOk _,
                    AmqpMethod.ConnectionOpen _,
                    AmqpMethod.ConnectionClose _,
                    AmqpMethod.ConnectionCloseOk _,
                    AmqpMethod.ConnectionUpdateSecret _ ->
                    throw new AmqpException(
                            ReplyCode.COMMAND_INVALID,
                            "connection class methods are allowed on channel 0 only");
        }
    }

    private void confirmSelect(boolean noWait) throws AmqpException {
        if (transactions.isSelected()) {
            throw new AmqpException(
                    ReplyCode.PRECONDITION_FAILED, "cannot switch from tx to confirm mode");
        }
        publishHandler.enableConfirms();
        if (!noWait) {
            out().emptyMethod(number, MethodId.CONFIRM_SELECT_OK);
        }
    }

    private void flow(boolean active) throws AmqpException {
        if (!active) {
            throw new AmqpException(ReplyCode.NOT_IMPLEMENTED, "active=false");
        }
        out().channelFlowOk(number, true);
    }

    private void onClientClose() {
        release(
                () -> {
                    out().emptyMethod(number, MethodId.CHANNEL_CLOSE_OK);
                    connection.removeChannel(this);
                });
    }

    /// Closes the channel from the server side.
    ///
    /// @param sendClose sends `channel.close` to the client once the consumers have stopped
    void closeWithError(Runnable sendClose) {
        release(
                () -> {
                    sendClose.run();
                    closeSent = true;
                    if (closeReceived) {
                        out().emptyMethod(number, MethodId.CHANNEL_CLOSE_OK);
                    }
                });
    }

    /// Handles a `channel.close` from the client that crossed the server's own close.
    void onSimultaneousClose() {
        closeReceived = true;
        if (closeSent) {
            out().emptyMethod(number, MethodId.CHANNEL_CLOSE_OK);
        }
    }

    // Helpers for the method handlers.

    int number() {
        return number;
    }

    AmqpOpenConnection connection() {
        return connection;
    }

    MethodWriter out() {
        return connection.out();
    }

    /// Queues later methods until [#resume] is called.
    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
        connection.markDirty(this);
    }

    /// Handles an asynchronous result. An exception counts as a failure of the method itself.
    interface Continuation<T> {
        void accept(T result) throws AmqpException;
    }

    /// Resumes the paused channel with the result it waited for. Does nothing if the channel has
    /// closed.
    <T> void resumeWith(int id, T result, Continuation<T> then) {
        if (closed) {
            return;
        }
        resume();
        try {
            try {
                then.accept(result);
            } catch (AmqpException error) {
                retryOrThrow(id, error);
            }
        } catch (AmqpException error) {
            connection.fail(this, id, error);
        }
    }

    /// Authorizes and applies a topology change. Later methods wait until it completes.
    ///
    /// @param id the id of the requesting method
    void changeTopology(int id, TopologyChange change, Continuation<TopologyUpdate> then)
            throws AmqpException {
        TopologyChange authorized = connection.authorizer().authorize(change);
        pause();
        connection
                .client()
                .change(
                        authorized,
                        outcome -> resumeWith(id, outcome, it -> onTopologyChanged(it, then)));
    }

    private static void onTopologyChanged(
            Result<TopologyUpdate> outcome, Continuation<TopologyUpdate> then)
            throws AmqpException {
        switch (outcome) {
            case Result.Applied(TopologyUpdate done) -> then.accept(done);
            case Result.Rejected(var reason, String message) ->
                    throw AmqpErrors.toAmqpException(reason, message);
            case Result.Unknown(String message) ->
                    throw new AmqpException(ReplyCode.INTERNAL_ERROR, message);
        }
    }

    // End of an iteration, and closing.

    void sendConfirms() {
        if (!closed) {
            publishHandler.sendConfirms();
        }
    }

    void onWindowOpened() {
        consumeHandler.onWindowOpened();
    }

    /// Whether all methods are executed and all publishes have completed.
    boolean isIdle() {
        return closed || (inbox.isEmpty() && !paused && publishHandler.pendingCount() == 0);
    }

    boolean isClosed() {
        return closed;
    }

    /// Closes the channel with 403 if it has a consumer that the user may no longer run.
    void recheckConsumers() {

        try {
            consumeHandler.checkPermissions();
        } catch (AmqpException denied) {
            connection.fail(this, 0, denied);
        }
    }

    /// Closes the channel, cancels its consumers and requeues unacked messages.
    ///
    /// @param then runs once the auto-delete queues that lost their last consumer are deleted,
    ///     usually at once; never runs if the connection closes
    private void release(Runnable then) {
        sendConfirms();
        shutDown();
        consumeHandler.cancelAll(
                () -> {
                    if (!connection.isReleased()) {
                        then.run();
                        connection.markDirty(this);
                    }
                });
        ackHandler.requeueAll();
    }

    /// Discards the channel's local state. Also called when the connection closes, which requeues
    /// all unacked messages at once.
    void shutDown() {
        if (closed) {
            return;
        }
        closed = true;
        connection.client().releaseChannel();
        connection
                .shared()
                .messaging()
                .traffic()
                .increment(TrafficCounters.Counter.CHANNELS_CLOSED);
        assembler.release();
        for (AmqpCommand command : inbox) {
            connection.onCommandDequeued(command);
            command.release();
        }
        inbox.clear();
        transactions.discard();
        publishHandler.close();
        ackHandler.close();
        consumeHandler.close();
    }

    /// Returns the channel's status for monitoring. Thread-safe.
    ChannelInfo info(String connectionName) {
        return new ChannelInfo(
                "%s (%s)".formatted(connectionName, number),
                number,
                "running",
                publishHandler.isConfirming(),
                transactions.isSelected(),
                consumeHandler.prefetch(),
                consumeHandler.globalPrefetch(),
                ackHandler.unackedCount(),
                publishHandler.unconfirmedCount(),
                publishHandler.publishedCount(),
                consumeHandler.deliveredCount(),
                ackHandler.ackedCount(),
                consumeHandler.consumerInfos());
    }

    void onFetchTimeout(long queue, long sequence, long timeoutMs) {
        if (!isClosed() && ackHandler.hasFetched(queue, sequence)) {
            onAckTimeout(timeoutMs);
        }
    }

    void onAckTimeout(long timeoutMs) {
        connection()
                .fail(
                        this,
                        0,
                        new AmqpException(
                                ReplyCode.PRECONDITION_FAILED,
                                "delivery acknowledgement on channel %s timed out. Timeout value used: %s ms. This timeout value can be configured, see consumers doc guide to learn more"
                                        .formatted(number(), timeoutMs)));
    }

    /// Called when any channel of the connection deletes the queue.
    void onDeleteRequested(long queueId) {
        consumeHandler.onDeleteRequested(queueId);
    }
}

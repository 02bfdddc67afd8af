package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.MethodWriter;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TrafficCounters;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;

/// One channel: carries out its methods one after the other. Event loop only, but for [#info].
///
/// A method that waits for messaging makes the later ones wait in the inbox. Publishes do not wait
/// for each other; what could see them ([AmqpCommand#waitsForPublishes]) waits until all of them
/// are answered, and everything behind it with it.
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

    /// What is being carried out, and how often it was tried again.
    private @Nullable AmqpMethod current;

    private int retries;

    /// It was tried again since this node did not know what it names.
    private boolean topologyRefreshed;

    private boolean paused;
    private boolean closed;

    /// Of a channel that we have closed: the client has been told, and it has closed it, too.
    private boolean closeSent;

    private boolean closeReceived;

    AmqpChannel(int number, AmqpOpenConnection connection) {
        this.number = number;
        this.connection = connection;
        this.assembler =
                new ContentAssembler(
                        connection.shared().config().messageMaxBytes(), connection.partialMessageBudget());
        this.exchanges = new ExchangeMethods(this);
        this.queues = new QueueMethods(this);
        this.transactions = new TransactionMethods(this);
        this.ackHandler = new AmqpAckHandler(this, transactions);
        this.consumeHandler = new AmqpConsumeHandler(this, queues, ackHandler);
        this.publishHandler = new AmqpPublishHandler(this, transactions, consumeHandler);
        transactions.wire(publishHandler, ackHandler);
    }

    // Commands.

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
                && !(command.method() instanceof AmqpMethod.BasicPublish && connection.mustBlockPublish());
    }

    /// Carries out what waits and need not wait any more.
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

    /// What another client has may be free in a moment, if that one is gone, and another node may know what this one does not: then the method is tried again.
    private void retryOrThrow(int id, AmqpException error) throws AmqpException {
        AmqpMethod method = current;
        if (error.unknownLocally() && method != null && !topologyRefreshed) {
            topologyRefreshed = true;
            pause();
            connection.topology().refresh(() -> resumeWith(id, method, AmqpChannel.this::execute));
            return;
        }
        if (!error.isHeldByOther() || method == null || retries == AmqpLimits.MAX_RETRIES) {
            throw error;
        }
        retries++;
        pause();
        long waitMs = retries == 1 ? 0 : AmqpLimits.RETRY_DELAY_MS;
        connection.runAfterCleanup(waitMs, () -> resumeWith(id, method, AmqpChannel.this::execute));
    }

    private void execute(AmqpMethod method) throws AmqpException {
        switch (method) {
            case AmqpMethod.BasicPublish _ ->
                    throw new IllegalStateException("basic.publish must be executed with its content");
            case AmqpMethod.BasicAck(long tag, boolean multiple) -> ackHandler.ack(tag, multiple);
            case AmqpMethod.BasicNack(long tag, boolean multiple, boolean requeue) ->
                    ackHandler.nack(tag, multiple, requeue);
            case AmqpMethod.BasicReject(long tag, boolean requeue) ->
                    ackHandler.nack(tag, false, requeue);
            case AmqpMethod.BasicRecover(boolean requeue) -> ackHandler.recover(requeue, true);
            case AmqpMethod.BasicRecoverAsync(boolean requeue) -> ackHandler.recover(requeue, false);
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
                            ReplyCode.CHANNEL_ERROR, "unexpected 'channel.close-ok': no 'channel.close' was sent");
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

    /// Ends the channel.
    ///
    /// @param sendClose says it to the client, when consumers have ended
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

    /// The client closes a channel that we have closed, and does not know it yet.
    void onSimultaneousClose() {
        closeReceived = true;
        if (closeSent) {
            out().emptyMethod(number, MethodId.CHANNEL_CLOSE_OK);
        }
    }

    // What methods need.

    int number() {
        return number;
    }

    AmqpOpenConnection connection() {
        return connection;
    }

    MethodWriter out() {
        return connection.out();
    }

    /// What comes later waits for [#resume].
    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
        connection.markDirty(this);
    }

    /// What is to be done with an answer; it may fail as the method itself.
    interface Continuation<T> {
        void accept(T result) throws AmqpException;
    }

    /// An answer for which the channel paused: goes on with it, unless the channel is closed by now.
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

    /// Changes the topology; what comes later waits.
    ///
    /// @param id of the method that asks
    void changeTopology(int id, TopologyChange change, Continuation<TopologyOutcome.Done> then) {
        pause();
        connection
                .topology()
                .change(change, outcome -> resumeWith(id, outcome, it -> onTopologyChanged(it, then)));
    }

    private static void onTopologyChanged(TopologyOutcome outcome, Continuation<TopologyOutcome.Done> then)
            throws AmqpException {
        switch (outcome) {
            case TopologyOutcome.Done done -> then.accept(done);
            case TopologyOutcome.Rejected(TopologyOutcome.Reason reason, String message) ->
                    throw AmqpTopologyCalls.toAmqpException(reason, message);
            case TopologyOutcome.Unknown(String message) ->
                    throw new AmqpException(ReplyCode.INTERNAL_ERROR, message);
        }
    }

    // Turns and the end.

    void sendConfirms() {
        if (!closed) {
            publishHandler.sendConfirms();
        }
    }

    void onWindowOpened() {
        consumeHandler.onWindowOpened();
    }

    /// Whether everything is carried out and answered.
    boolean isIdle() {
        return closed || (inbox.isEmpty() && !paused && publishHandler.pendingCount() == 0);
    }

    boolean isClosed() {
        return closed;
    }

    /// Ends the channel: consumers end, what is unsettled goes back.
    ///
    /// @param then runs when queues are deleted that nobody else consumes and that do not outlive that, most often at once; never, if the connection ends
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

    /// Ends the channel with its connection, which gives everything back at once.
    void shutDown() {
        if (closed) {
            return;
        }
        closed = true;
        connection.shared().quotas().releaseChannel(connection.peer().user());
        connection.shared().messaging().traffic().increment(TrafficCounters.Counter.CHANNELS_CLOSED);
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

    /// For people who look; any thread.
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
}

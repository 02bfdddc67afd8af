package io.mainstay.head.amqp;

import io.mainstay.access.api.Principal;
import io.mainstay.head.amqp.AmqpHandshake.Peer;
import io.mainstay.head.amqp.wire.AmqpException;
import io.mainstay.head.amqp.wire.AmqpMethod;
import io.mainstay.head.amqp.wire.FrameType;
import io.mainstay.head.amqp.wire.MethodDecoder;
import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.MethodWriter;
import io.mainstay.head.amqp.wire.ReplyCode;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.messaging.ListedConnection;
import io.mainstay.head.messaging.MessagingLogin;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.ClientPermissions;
import io.mainstay.messaging.client.ConnectionWindow;
import io.mainstay.messaging.client.MessagingClient;
import io.mainstay.messaging.client.TopologyAuthorizer;
import io.netty.buffer.ByteBuf;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The state of a connection after `connection.open-ok`: its channels, queue session and exclusive
/// queues. Confined to the event loop.
final class AmqpOpenConnection {

    private final AmqpConnection connection;
    private final AmqpSharedState shared;
    private final Peer peer;

    private final AmqpLogin login;
    private final ListedConnection entry;
    private final String id;
    private final QueueSession session;
    private final ConnectionWindow window;
    private final ConnectionWindow replyWindow = new ConnectionWindow(() -> {});
    private final AmqpConnectionMemory memory;
    private final PartialMessageBudget partialMessageBudget;

    private final TopologyAuthorizer<AmqpException> authorizer;
    private final MessagingClient<AmqpException> client;

    private final IntObjectMap<AmqpChannel> channels = new IntObjectHashMap<>();
    private final Set<AmqpChannel> dirtyChannels = new LinkedHashSet<>();

    /// A copy of [#channels] for other threads.
    private volatile List<AmqpChannel> listedChannels = List.of();

    private int inboxMethods;
    private long inboxBytes;
    private long unwritten;
    private boolean hasDelayedGet;
    private boolean hasDelayedPublish;

    /// See [AmqpLimits#FANOUT_COPIES].
    private int fanoutCopies;

    AmqpOpenConnection(
            AmqpConnection connection,
            AmqpSharedState shared,
            Peer peer,
            ListedConnection entry,
            AmqpLogin login)
            throws AmqpException {
        this.connection = connection;
        this.shared = shared;
        this.peer = peer;

        this.login = login;
        this.entry = entry;
        this.id = entry.id();
        this.client =
                new MessagingClient<>(
                        shared.services(),
                        new MessagingClient.Identity(id, entry.name(), entry.user(), peer.vhost()),
                        AmqpErrors.INSTANCE,
                        connection.channel().eventLoop(),
                        () -> connection.execute(this::onWindowOpened));
        this.session = client.session();
        this.window = client.window();
        this.memory =
                new AmqpConnectionMemory(
                        shared.services().quotas(),
                        window,
                        () -> connection.execute(this::onWindowOpened));
        connection.channel().closeFuture().addListener(_ -> memory.close());
        this.partialMessageBudget =
                new PartialMessageBudget(
                        (long) shared.config().messageMaxBytes() * AmqpLimits.MAX_PARTIAL_MESSAGES);
        this.authorizer = new TopologyAuthorizer<>(client);
        replyWindow.limit(AmqpLimits.DIRECT_REPLY_BYTES);
    }

    // Frame handling.

    void onFrame(int type, int number, ByteBuf payload) throws AmqpException {
        AmqpChannel channel = channels.get(number);
        int id = type == FrameType.METHOD ? MethodDecoder.id(payload) : 0;
        if (channel == null) {
            if (id != MethodId.CHANNEL_OPEN) {
                throw new AmqpException(ReplyCode.CHANNEL_ERROR, "expected 'channel.open'");
            }
            openChannel(number);
        } else if (!channel.isClosed()) {
            channel.onFrame(type, payload);
        } else if (id == MethodId.CHANNEL_CLOSE_OK) {
            removeChannel(channel);
        } else if (id == MethodId.CHANNEL_CLOSE) {
            channel.onSimultaneousClose();
        }
    }

    private void openChannel(int number) throws AmqpException {
        int max = peer.tuning().channelMax();
        if (number > max) {
            throw new AmqpException(
                    ReplyCode.NOT_ALLOWED,
                    "channel number %s is higher than the negotiated channel_max (%s)"
                            .formatted(number, max));
        }
        client.acquireChannel();
        channels.put(number, new AmqpChannel(number, this));
        listedChannels = List.copyOf(channels.values());
        out().channelOpenOk(number);
    }

    /// Frees the channel number for reuse.
    void removeChannel(AmqpChannel channel) {
        channels.remove(channel.number());
        listedChannels = List.copyOf(channels.values());
    }

    void onControlMethod(AmqpMethod method) throws AmqpException {
        if (!(method instanceof AmqpMethod.ConnectionUpdateSecret(byte[] secret, String reason))) {
            throw new AmqpException(
                    ReplyCode.COMMAND_INVALID,
                    "unexpected method %s on channel 0 of an open connection"
                            .formatted(method.getClass().getSimpleName()));
        }
        login.reauthenticate(
                peer.user(),
                new String(secret, StandardCharsets.UTF_8),
                outcome -> connection.execute(() -> onSecretChecked(outcome)));
    }

    private void onSecretChecked(MessagingLogin.Outcome outcome) {
        if (isReleased()) {
            return;
        }
        if (outcome instanceof MessagingLogin.Outcome.Granted(Principal user)
                && entry.user().renew(user)) {
            out().emptyMethod(0, MethodId.CONNECTION_UPDATE_SECRET_OK);
            entry.recheckPermissions();
        } else {
            connection.fail(
                    0,
                    MethodId.CONNECTION_UPDATE_SECRET,
                    new AmqpException(
                            ReplyCode.NOT_ALLOWED,
                            "New secret was refused by one of the backends"));
        }
        connection.scheduleFlush();
    }

    // Errors and closing.

    /// @return false if the channel does not exist, in which case the connection must close
    boolean closeChannel(int number, int failedMethodId, AmqpException error) {
        AmqpChannel channel = channels.get(number);
        if (channel == null || channel.isClosed()) {
            return channel != null;
        }
        channel.closeWithError(
                () ->
                        out().channelClose(
                                        number,
                                        error.code().number(),
                                        error.replyText(),
                                        failedMethodId));
        return true;
    }

    /// Handles the failure of a channel method, possibly in a later iteration than the one that
    /// read it.
    void fail(AmqpChannel channel, int failedMethodId, AmqpException error) {
        if (!channel.isClosed()) {
            connection.fail(channel.number(), failedMethodId, error);
        }
    }

    /// Cancels consumers, requeues unacked messages, and deletes exclusive queues and unused
    /// auto-delete queues.
    ///
    /// @param done runs afterwards, on the event loop
    void close(Runnable done) {
        for (AmqpChannel channel : channels.values()) {
            channel.shutDown();
        }
        client.close(done);
    }

    /// Returns the open channels. Thread-safe.
    List<AmqpChannel> listedChannels() {
        return listedChannels;
    }

    boolean isReleased() {
        return connection.isReleased();
    }

    // Iterations.

    void markDirty(AmqpChannel channel) {
        dirtyChannels.add(channel);
        connection.scheduleFlush();
    }

    void finishIteration() {
        if (fanoutCopies > 0 && !exceedsPendingLimit()) {
            fanoutCopies = 0;
        }
        if (hasDelayedGet || hasDelayedPublish) {
            hasDelayedPublish = false;
            hasDelayedGet = false;
            dirtyChannels.addAll(channels.values());
        }
        // Draining can mark a channel dirty again, but only for commands already in its inbox, so
        // the loop terminates.
        while (!dirtyChannels.isEmpty()) {
            List<AmqpChannel> batch = new ArrayList<>(dirtyChannels);
            dirtyChannels.clear();
            for (AmqpChannel channel : batch) {
                channel.drain();
                channel.sendConfirms();
            }
        }
        session.flush();
        // Without an alarm, the commands that still wait may be waiting for the client.
        connection.setWaitingInputBytes(connection.isAlarmRaised() ? inboxBytes : 0);
    }

    /// Whether all methods are executed and all publishes have completed.
    boolean isIdle() {
        for (AmqpChannel channel : channels.values()) {
            if (!channel.isIdle()) {
                return false;
            }
        }
        return true;
    }

    void applyBackpressure() {
        boolean backlogged =
                hasDelayedPublish
                        || inboxMethods > AmqpLimits.INBOX_METHODS
                        || inboxBytes > AmqpLimits.INBOX_BYTES;
        boolean overPendingLimit = checkPendingLimit();
        boolean paused = backlogged || overPendingLimit || connection.blocker().isBlocked();
        connection.applyBackpressure(
                backlogged, overPendingLimit, !paused && session.isThrottled());
    }

    private boolean exceedsPendingLimit() {
        return shared.services().quotas().exceedsPendingLimit(session.pendingBytes());
    }

    private boolean checkPendingLimit() {
        boolean overLimit = exceedsPendingLimit();
        long leaderlessMs = overLimit ? session.leaderlessMs() : 0;
        if (leaderlessMs > 0) {
            connection.scheduleFlushIn(AmqpLimits.LEADER_CHECK_MS);
        }
        connection.blocker().setLeaderless(leaderlessMs >= AmqpLimits.LEADERLESS_MS);
        return overLimit;
    }

    void onCommandQueued(AmqpCommand command) {
        inboxMethods++;
        inboxBytes += command.bytes();
        connection.setWaitingInputBytes(connection.waitingInputBytes() + command.bytes());
    }

    void onCommandDequeued(AmqpCommand command) {
        inboxMethods--;
        inboxBytes -= command.bytes();
    }

    // Deliveries.

    /// Counts a delivery that is encoded but not yet flushed.
    void recordUnflushedDelivery(int bodyBytes) {
        unwritten += ConnectionWindow.cost(bodyBytes);
    }

    void flushDeliveries() {
        long cost = unwritten;
        unwritten = 0;
        long largeBytes = memory.takeUnflushedBytes();
        connection.flush(
                cost == 0
                        ? null
                        : () -> {
                            memory.onWritten(largeBytes);
                            window.onWritten(cost);
                        });
    }

    /// Flushes a direct reply that has acquired `bytes` of the [#replyWindow].
    void flushReply(int bytes) {
        connection.flush(() -> replyWindow.release(bytes));
    }

    private void onWindowOpened() {
        memory.resumeGets();
        for (AmqpChannel channel : channels.values()) {
            channel.onWindowOpened();
        }
    }

    /// Lets the channels retry their blocked publishes in the next iteration.
    void onUnblocked() {
        dirtyChannels.addAll(channels.values());
    }

    /// Records that this connection is about to publish.
    ///
    /// @return whether the publish, and every later command on its channel, must wait until the
    ///     alarm clears
    boolean mustBlockPublish() {
        return connection.blocker().onPublish();
    }

    void onPublished(int queues) {
        if (queues > 1) {
            fanoutCopies += queues - 1;
            FanoutBudget.ofCurrentEventLoop().add(queues - 1, connection::execute);
        }
    }

    /// Whether a publish must wait for a later iteration; if so, schedules one. The size of a read
    /// bounds the time and the memory that its publishes take only if each has few queues.
    boolean mustDelayPublish() {
        if (fanoutCopies == 0
                || fanoutCopies < FanoutBudget.ofCurrentEventLoop().connectionLimit()) {
            return false;
        }
        hasDelayedPublish = true;
        connection.scheduleFlushIn(exceedsPendingLimit() ? AmqpLimits.GET_CHECK_MS : 1);
        return true;
    }

    /// Executes the publishes that only yielded to other connections, when the socket has closed.
    /// Scripts often exit without `connection.close`.
    void executeDelayedPublishes() {
        while (hasDelayedPublish && !isReleased() && !exceedsPendingLimit()) {
            finishIteration();
        }
    }

    /// Whether a `basic.get` must wait until the client has read earlier output. If so, schedules
    /// another attempt.
    boolean mustDelayGet() {
        long unread = connection.channel().bytesBeforeWritable();
        if (unread <= AmqpLimits.GET_UNREAD_BYTES) {
            return false;
        }
        hasDelayedGet = true;
        connection.scheduleFlushIn(AmqpLimits.GET_CHECK_MS);
        return true;
    }

    // Accessors for channels.

    MethodWriter out() {
        return connection.transport().out();
    }

    AmqpConnection.Transport transport() {
        return connection.transport();
    }

    ClientTraffic traffic() {
        return connection.traffic();
    }

    AmqpSharedState shared() {
        return shared;
    }

    Peer peer() {
        return peer;
    }

    ClientPermissions<AmqpException> permissions() {
        return client.permissions();
    }

    String id() {
        return id;
    }

    QueueSession session() {
        return session;
    }

    AmqpConnectionMemory memory() {
        return memory;
    }

    ConnectionWindow window() {
        return window;
    }

    ConnectionWindow replyWindow() {
        return replyWindow;
    }

    PartialMessageBudget partialMessageBudget() {
        return partialMessageBudget;
    }

    TopologyAuthorizer<AmqpException> authorizer() {
        return authorizer;
    }

    MessagingClient<AmqpException> client() {
        return client;
    }

    /// See [AmqpConnection#retryAfterCleanup].
    void retryAfterCleanup(int attempt, Runnable action) {
        connection.retryAfterCleanup(attempt, action);
    }

    void runOnEventLoop(Runnable action) {
        connection.execute(action);
    }

    /// Returns the current view of the virtual host.
    ///
    /// @throws AmqpException 320 if it was deleted
    VhostView vhost() throws AmqpException {
        return client.vhost();
    }

    void onFetchTimeout(long queue, long sequence, long timeoutMs) {
        List.copyOf(listedChannels())
                .forEach(channel -> channel.onFetchTimeout(queue, sequence, timeoutMs));
    }
}

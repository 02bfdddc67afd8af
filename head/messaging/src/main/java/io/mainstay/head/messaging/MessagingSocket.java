package io.mainstay.head.messaging;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.common.Check;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientDetails;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// The connection of a protocol that translates frames to a [BrokerClient]. It hands frames to the subclass in order, batches writes, and pauses reads for backpressure. Confined to the event loop.
///
/// ```
/// OPEN ── close, fail, or the last frame of a closed socket ──► DRAINING
/// DRAINING ── nothing is awaited; onClosing ──► FINISHING
/// FINISHING ── nothing is awaited, no publish is pending ──► RELEASED ──► the socket closes
/// ```
/// A close that stalls is forced after [#CLOSE_TIMEOUT_MS].
public abstract class MessagingSocket extends ChannelInboundHandlerAdapter
        implements TcpConnection {
    private static final Logger LOG = LoggerFactory.getLogger(MessagingSocket.class);
    private static final long CLOSE_TIMEOUT_MS = 15_000;
    private static final long THROTTLE_CHECK_MS = 2;
    private static final long RETRY_DELAY_MS = 100;

    /// The continuation of a request.
    public interface Step<T> {
        void accept(T value) throws ClientException;
    }

    private enum Phase {
        OPEN,
        DRAINING,
        FINISHING,
        RELEASED
    }

    private final MessagingListener listener;
    final SocketActivityMonitor activity;
    private @Nullable Channel channel;
    private ClientTraffic traffic = ClientTraffic.UNTRACKED;
    private @Nullable ListedConnection listed;
    private String mechanism = "PLAIN";
    private Phase phase = Phase.OPEN;

    /// The frames that wait, or `null` if none does. Reads pause meanwhile, which bounds it.
    private @Nullable ArrayDeque<Object> inbox;

    private int awaited;
    private boolean flushScheduled;
    private boolean throttleCheckScheduled;
    private boolean readPaused;
    private boolean inputEnded;
    private boolean failed;
    private boolean outputEnded;
    private @Nullable Runnable lastWords;
    private @Nullable Future<?> closeTimer;

    protected MessagingSocket(MessagingListener listener) {
        this.listener = listener;
        this.activity = new SocketActivityMonitor(this);
    }

    /// Adds the handlers that turn bytes into frames.
    protected abstract void addCodecs(ChannelPipeline pipeline);

    /// Handles a frame, which is released afterwards. An exception [fails][#fail] the connection.
    protected abstract void onFrame(Object frame) throws ClientException;

    /// Writes the last frame of a connection that has failed.
    protected abstract void onError(ClientException error);

    /// Whether the frame, and all after it, must wait during a resource alarm.
    protected boolean isPublish(Object frame) {
        return false;
    }

    /// Called once before an open [#client] is closed, which waits for what this method publishes or [awaits][#await].
    protected void onClosing() {}

    /// Stops the deliveries of an open [#client] when the connection begins to close.
    protected void stopConsumers() {
        client().stopConsumers();
    }

    protected void onAlarmChanged() {}

    /// Called after users or permissions have changed. Consumers are already checked.
    protected void checkPermissions() throws ClientException {}

    protected void sendHeartbeat() {}

    protected void onHeartbeatTimeout() {
        log("missed heartbeats from the client");
        channel().close();
    }

    protected void beforeFlush() {}

    /// Whether the protocol holds deliveries that it could not [#write] yet. They then still count against the connection's window.
    protected boolean hasBufferedOutput() {
        return false;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        channel = pipeline.channel();
        traffic = TcpServer.trafficOf(pipeline.channel());
        pipeline.addLast(activity);
        addCodecs(pipeline);
        pipeline.addLast(this);
    }

    public final Channel channel() {
        return Check.present(channel, "connection has no socket");
    }

    /// Returns the size of the deliveries that the protocol's own flow control still holds.
    protected long waitingDeliveryBytes() {
        return queuedOutputBytes();
    }

    public final ClientTraffic traffic() {
        return traffic;
    }

    public final MessagingListener listener() {
        return listener;
    }

    public final BrokerClient client() {
        return Check.present(listed, "the connection is not open").client;
    }

    @Override
    public final boolean isAuthenticated() {
        return listed != null;
    }

    public final boolean isClosing() {
        return phase != Phase.OPEN;
    }

    public final boolean isAlarmRaised() {
        return listener.services().alarm().isBlocked();
    }

    @Override
    public boolean failForMemory(String reason) {
        fail(new ClientException(Kind.LIMIT_REACHED, reason));
        return true;
    }

    @Override
    public @Nullable MemoryPool poolToAwait() {
        return listed == null ? null : listed.client.poolToAwait(incompleteInputBytes());
    }

    boolean hasWaitingFrames() {
        return awaited > 0 || inbox != null;
    }

    @Override
    public long flowControlledBytes() {
        return listed == null ? 0 : listed.client.unwrittenBytes();
    }

    // Logging in.

    /// Whether the client has presented a certificate that can log it in.
    public final boolean hasCertificate() {
        return listener.newLogin(channel()).hasCertificate();
    }

    /// @param user `null` or empty to log in by a certificate or a network rule
    public final CompletableFuture<Principal> login(
            @Nullable String user, @Nullable String password) {
        return login(
                user == null || user.isEmpty()
                        ? null
                        : new AuthCredentials.Basic(user, password == null ? "" : password));
    }

    public final CompletableFuture<Principal> login(@Nullable AuthCredentials credentials) {
        CompletableFuture<Principal> result = new CompletableFuture<>();
        MessagingLogin login = listener.newLogin(channel());
        Consumer<MessagingLogin.Outcome> done = outcome -> execute(() -> onLogin(outcome, result));
        if (credentials == null) {
            mechanism = hasCertificate() ? "EXTERNAL" : "ANONYMOUS";
            login.authenticateImplicitly(done);
        } else {
            mechanism = credentials instanceof AuthCredentials.Basic ? "PLAIN" : "EXTERNAL";
            login.authenticate(credentials, done);
        }
        return result;
    }

    private void onLogin(MessagingLogin.Outcome outcome, CompletableFuture<Principal> result) {
        switch (outcome) {
            case MessagingLogin.Outcome.Granted(Principal user) -> result.complete(user);
            case MessagingLogin.Outcome.Rejected(String reason) -> {
                log("login rejected: " + reason);
                result.completeExceptionally(
                        new ClientException(
                                Kind.LOGIN_REFUSED,
                                "login was refused; the node's log has the reason"));
            }
        }
    }

    /// @param vhost `null` for that of the user's home namespace
    public final CompletableFuture<BrokerClient> open(
            Principal user, @Nullable String vhost, ClientDetails details) {
        String home = user.home().equals(Resource.DEFAULT_NAMESPACE) ? "/" : user.home();
        CompletableFuture<BrokerClient> result = new CompletableFuture<>();
        tryOpen(user, vhost == null ? home : vhost, details, 0, result);
        return result;
    }

    /// Retries at a connection limit, because a client that just disconnected may still hold a slot.
    private void tryOpen(
            Principal user,
            String vhost,
            ClientDetails details,
            int retries,
            CompletableFuture<BrokerClient> result) {
        try {
            if (isClosing() || listed != null) {
                throw new ClientException(Kind.INVALID, "the connection is already open or closed");
            }
            listed = new ListedConnection(this, user, mechanism, vhost, details);
            listed.register();
            result.complete(listed.client);
        } catch (ClientException error) {
            if (error.kind() == Kind.LIMIT_REACHED && retries < BrokerClient.MAX_LOCK_RETRIES) {
                retryAfterCleanup(
                        retries, () -> tryOpen(user, vhost, details, retries + 1, result));
            } else {
                result.completeExceptionally(error);
            }
        }
    }

    void retryAfterCleanup(int attempt, Runnable action) {
        schedule(
                attempt * RETRY_DELAY_MS,
                () ->
                        listener.cleanupTracker()
                                .awaitCleanup(channel().eventLoop(), () -> execute(action)));
    }

    /// @param sendMs the longest time without output, or 0
    /// @param timeoutMs the longest time without input, or 0
    public final void startHeartbeats(long sendMs, long timeoutMs) {
        if (!isClosing()) {
            activity.start(sendMs, timeoutMs);
        }
    }

    // Frames.

    @Override
    public final void channelRead(ChannelHandlerContext context, Object frame) {
        if (isClosing()) {
            ReferenceCountUtil.release(frame);
        } else if (inbox == null && !mustWait(frame)) {
            dispatch(frame);
        } else {
            if (inbox == null) {
                inbox = new ArrayDeque<>();
            }
            inbox.add(frame);
            pauseReads(true);
        }
        scheduleFlush();
    }

    private boolean mustWait(Object frame) {
        return awaited > 0
                || (listed != null
                        && isAlarmRaised()
                        && !(frame instanceof ClientException)
                        && isPublish(frame));
    }

    private void dispatch(Object frame) {
        try {
            if (frame instanceof ClientException malformed) {
                throw malformed;
            }
            traffic.onRequest();
            onFrame(frame);
        } catch (ClientException | RuntimeException e) {
            fail(ClientException.of(e));
        } finally {
            ReferenceCountUtil.release(frame);
        }
    }

    /// Holds back later frames until the future has completed and `then` has run. A failure of either [fails][#fail] the connection.
    public final <T> void await(CompletableFuture<T> future, Step<T> then) {
        await(future, then, this::fail);
    }

    /// @param future may complete on any thread
    /// @param onFailure receives the failure of the future
    public final <T> void await(
            CompletableFuture<T> future, Step<T> then, Step<ClientException> onFailure) {
        awaited++;
        var _ =
                future.whenComplete(
                        (value, error) -> {
                            Runnable resume =
                                    error == null
                                            ? () -> resume(then, value)
                                            : () -> resume(onFailure, ClientException.of(error));
                            if (channel().eventLoop().inEventLoop()) {
                                resume.run();
                            } else {
                                execute(resume);
                            }
                        });
    }

    private <T> void resume(Step<T> step, T value) {
        awaited--;
        try {
            if (phase != Phase.RELEASED) {
                step.accept(value);
            }
        } catch (ClientException | RuntimeException e) {
            fail(ClientException.of(e));
        }
        scheduleFlush();
    }

    /// Writes a frame, which is sent at the end of the iteration. It is dropped after an error frame.
    public final void write(Object frame) {
        if (outputEnded || !channel().isActive()) {
            ReferenceCountUtil.release(frame);
        } else {
            channel().write(frame, channel().voidPromise());
            scheduleFlush();
        }
    }

    /// Makes sure that the current iteration is finished, with a call to [#beforeFlush].
    public final void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            execute(this::finishIteration);
        }
    }

    private void finishIteration() {
        try {
            while (inbox != null && !mustWait(inbox.getFirst())) {
                Object frame = inbox.removeFirst();
                if (inbox.isEmpty()) {
                    inbox = null;
                }
                dispatch(frame);
            }
            beforeFlush();
        } catch (RuntimeException e) {
            fail(ClientException.of(e));
        }
        flushScheduled = false;
        if (listed != null) {
            listed.client.flush();
        }
        channel().flush();
        if (listed != null && channel().isWritable() && !hasBufferedOutput()) {
            listed.client.onOutputWritten(
                    listed.client.hasLargeOutput() ? waitingDeliveryBytes() : 0);
        }
        if (isClosing()) {
            continueClosing();
        } else if (inputEnded && awaited == 0) {
            close();
        } else {
            applyBackpressure();
            activity.watchdog.watch();
        }
    }

    private void applyBackpressure() {
        boolean flow = false;
        if (listed != null) {
            boolean throttled = listed.client.isThrottled();
            if (throttled && !throttleCheckScheduled) {
                throttleCheckScheduled = true;
                schedule(
                        THROTTLE_CHECK_MS,
                        () -> {
                            throttleCheckScheduled = false;
                            scheduleFlush();
                        });
            }
            flow = throttled || listed.client.exceedsPendingLimit();
            String unblocked = flow ? "flow" : "running";
            boolean blocked = inbox != null && awaited == 0;
            activity.setBlocked(blocked);
            listed.state = blocked ? "blocked" : unblocked;
        }
        pauseReads(flow || inbox != null);
        if (!hasWaitingFrames()) {
            activity.countWaiting(0);
        }
        if (!readPaused && awaited == 0) {
            activity.releaseInput(incompleteInputBytes());
        }
    }

    private void pauseReads(boolean pause) {
        readPaused = pause;
        if (channel().isActive() && channel().config().isAutoRead() == pause) {
            channel().config().setAutoRead(!pause);
        }
    }

    /// Includes a pause by the server's guards.
    boolean isReadPaused() {
        return readPaused || !channel().config().isAutoRead();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            scheduleFlush();
        }
    }

    // Closing.

    /// Reports the error through [#onError], and closes the connection. Only the first call has an effect.
    public final void fail(ClientException error) {
        if (failed || phase == Phase.RELEASED) {
            return;
        }
        failed = true;
        lastWords = null;
        if (error.kind() != Kind.SHUTDOWN && error.kind() != Kind.LOGIN_REFUSED) {
            log(error.getMessage());
        }
        if (error.kind() != Kind.SHUTDOWN && error.kind() != Kind.FORCED) {
            traffic.onError();
        }
        close();
        onError(error);
        beforeFlush();
        outputEnded = true;
    }

    /// Drops the frames that wait, lets running requests complete, and closes the connection.
    public final void close() {
        if (isClosing()) {
            return;
        }
        phase = Phase.DRAINING;
        activity.stop();
        if (inbox != null) {
            inbox.forEach(ReferenceCountUtil::release);
            inbox = null;
        }
        if (listed != null) {
            listed.state = "closing";
            stopConsumers();
        }
        pauseReads(false);
        startCloseTimer();
        scheduleFlush();
    }

    /// @param last writes the last frame, after unacked messages are requeued and exclusive queues are deleted. It does not run if the connection fails meanwhile
    public final void close(Runnable last) {
        if (!isClosing()) {
            lastWords = last;
            close();
        }
    }

    private void startCloseTimer() {
        if (closeTimer == null) {
            closeTimer =
                    schedule(
                            CLOSE_TIMEOUT_MS,
                            () -> {
                                lastWords = null;
                                close();
                                finish();
                                release();
                                channel().close();
                            });
        }
    }

    private void continueClosing() {
        if (awaited == 0) {
            finish();
        }
        if (awaited == 0 && (listed == null || listed.client.whenIdle().isDone())) {
            release();
        }
    }

    private void finish() {
        if (phase == Phase.DRAINING) {
            phase = Phase.FINISHING;
            try {
                if (listed != null) {
                    onClosing();
                }
            } catch (RuntimeException e) {
                fail(ClientException.of(e));
            }
        }
    }

    private void release() {
        if (phase == Phase.RELEASED) {
            return;
        }
        phase = Phase.RELEASED;
        activity.releaseInput(0);
        if (listed == null) {
            onReleased();
            return;
        }
        CompletableFuture<Void> cleanup = new CompletableFuture<>();
        listener.cleanupTracker().register(cleanup);
        listener.messaging().clients().onClosed(listed);
        listed.client.close(
                () -> {
                    cleanup.complete(null);
                    onReleased();
                });
    }

    private void onReleased() {
        if (lastWords != null) {
            lastWords.run();
            beforeFlush();
        }
        outputEnded = true;
        channel().flush();
        Future<?> timer = Check.present(closeTimer, "the connection is not closing");
        channel().closeFuture().addListener(_ -> timer.cancel(false));
        activity.closeWhenQuiet(failed ? -1 : activity.bytesIn.get());
    }

    @Override
    public void onShutdown() {
        fail(new ClientException(Kind.SHUTDOWN, "the node is shutting down"));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        inputEnded = true;
        startCloseTimer();
        if (listed != null) {
            stopConsumers();
        }
        scheduleFlush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
            LOG.debug("I/O error on the connection of {}", channel().remoteAddress(), cause);
            context.close();
        } else if (cause instanceof DecoderException) {
            // Queued, so that the frames before the malformed one are still handled.
            channelRead(
                    context,
                    cause.getCause() instanceof ClientException known
                            ? known
                            : new ClientException(
                                    Kind.INVALID, "malformed input: " + cause.getMessage()));
        } else {
            fail(ClientException.of(cause));
        }
    }

    Future<?> schedule(long delayMs, Runnable action) {
        return channel().eventLoop().schedule(action, delayMs, TimeUnit.MILLISECONDS);
    }

    /// Runs the action on the event loop, or drops it if the listener is closed. Thread-safe.
    public final void execute(Runnable action) {
        try {
            channel().eventLoop().execute(action);
        } catch (RejectedExecutionException e) {
            LOG.debug("Dropped a task for {}: its event loop has shut down", channel());
        }
    }

    private void log(String message) {
        listener.log(channel().remoteAddress(), message);
    }
}

package io.mainstay.head.nacos.transport;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosMessage;
import io.mainstay.head.nacos.wire.NacosPayload;
import io.mainstay.head.rpc.GrpcCallAccount;
import io.mainstay.head.rpc.UnaryCall;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The session of a gRPC client, which is its TCP connection. A client that loses it connects again, and
/// repeats its registrations and subscriptions. Confined to the event loop, except for [#execute].
///
/// ```
/// first call → ConnectionSetupRequest on the stream → open → closed
/// ```
/// It closes with its stream or socket, after 20 s of silence, and when the permissions of its user change.
public final class NacosConnection {
    private static final Logger LOG = LoggerFactory.getLogger(NacosConnection.class);

    /// Timeouts count ticks, so that a pause of this node does not count against its clients.
    private static final long TICK_MS = 2_500;

    private static final int PROBE_AFTER_TICKS = 6;
    private static final int CLOSE_AFTER_TICKS = 9;

    /// Limits a setup or an ack, which are parsed without a login.
    private static final int MAX_STREAM_MESSAGE_BYTES = 4 << 10;

    private static final NacosMessage SETUP_ACK =
            NacosMessage.push(
                    "SetupAckRequest",
                    out -> {
                        out.writeStringProperty("module", "internal");
                        out.writeObjectPropertyStart("abilityTable")
                                .writeBooleanProperty("supportPersistentInstanceByGrpc", true)
                                .writeEndObject();
                    });
    private static final NacosMessage PROBE = internalPush("ClientDetectionRequest");
    private static final NacosMessage RESET = internalPush("ConnectResetRequest");

    /// The state that a group of handlers keeps for a connection. Called on its event loop.
    public interface Attachment {
        /// Reports any message from the client, including a health check or an ack.
        default void onRequest() {}

        void onClosed(boolean isNodeStopping);
    }

    private final NacosConnections owner;
    private final String id;
    private final String remoteIp;
    private final GrpcCallAccount firstCall;
    private final ConnectionLogins logins;
    private final List<Attachment> attachments = new ArrayList<>(1);
    private final List<Runnable> awaitingSetup = new ArrayList<>(0);
    private final ScheduledFuture<?> ticker;
    private ClientSetup setup;
    private @Nullable PushStream stream;
    private @Nullable BooleanSupplier isObsolete;
    private int silentTicks;
    private boolean isChecked;
    private boolean isSetUp;
    private volatile boolean isClosed;

    NacosConnection(
            NacosConnections owner,
            String id,
            String remoteIp,
            GrpcCallAccount firstCall,
            Authenticator authenticator) {
        this.owner = owner;
        this.id = id;
        this.remoteIp = remoteIp;
        this.firstCall = firstCall;
        this.logins = new ConnectionLogins(authenticator);
        this.setup = new ClientSetup(remoteIp, "", Map.of());
        this.ticker =
                firstCall
                        .loop()
                        .scheduleWithFixedDelay(
                                () -> runOrClose(this::tick),
                                TICK_MS,
                                TICK_MS,
                                TimeUnit.MILLISECONDS);
    }

    private static NacosMessage internalPush(String type) {
        return NacosMessage.push(type, out -> out.writeStringProperty("module", "internal"));
    }

    public String id() {
        return id;
    }

    /// Returns the address that the client reports.
    public String clientIp() {
        return setup.clientIp();
    }

    public String remoteIp() {
        return remoteIp;
    }

    public Map<String, String> labels() {
        return setup.labels();
    }

    public String appName() {
        return setup.appName();
    }

    public String clientVersion() {
        return setup.version();
    }

    public boolean isOpen() {
        return !isClosed;
    }

    /// Runs a task on the event loop, and closes the connection if it throws. Callable from any thread.
    public void execute(Runnable task) {
        try {
            firstCall.loop().execute(() -> runOrClose(task));
        } catch (RejectedExecutionException stopped) {
            LOG.debug("Dropped a task of Nacos connection {}: the server has stopped", id);
        }
    }

    private void runOrClose(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException error) {
            LOG.error("Closing Nacos connection {} after an internal error", id, error);
            close();
        }
    }

    /// Returns the attachment of a type, and creates it on first use.
    ///
    /// @throws NacosException if it would be created after the connection has closed
    public <T extends Attachment> T attachment(Class<T> type, Supplier<T> factory) {
        for (Attachment attachment : attachments) {
            if (type.isInstance(attachment)) {
                return type.cast(attachment);
            }
        }
        if (isClosed) {
            throw NacosException.unavailable("The connection is closed");
        }
        T created = factory.get();
        attachments.add(created);
        return created;
    }

    /// Sends a request until the client acks it; see [PushQueue].
    ///
    /// @param source called for each attempt; returns the latest message for the key, or `null` to send none
    public void push(Object key, Supplier<@Nullable NacosMessage> source) {
        if (stream != null && !isClosed) {
            stream.pushes.add(key, source);
        }
    }

    /// Drops the pending push of a subscription that has ended.
    public void cancelPush(Object key) {
        if (stream != null) {
            stream.pushes.cancel(key);
        }
    }

    /// Asks the client to connect to its next server, after which it closes this connection.
    void reset() {
        if (stream != null && isSetUp) {
            stream.send(RESET);
        } else {
            close();
        }
    }

    /// Closes the connection at the first tick at which the condition holds. Only the first call counts.
    void closeWhen(BooleanSupplier condition) {
        if (isObsolete == null) {
            isObsolete = condition;
        }
    }

    /// Closes the socket. Idempotent.
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        ticker.cancel(false);
        resumeAwaitingSetup();
        attachments.forEach(
                attachment -> runOrClose(() -> attachment.onClosed(owner.isStopping())));
        owner.onClosed(this);
        execute(firstCall::closeConnection);
    }

    /// Notes the request with which a client begins its setup.
    void onServerCheck() {
        isChecked = true;
    }

    boolean isRegistered() {
        return isSetUp && !isClosed;
    }

    /// Runs a task after a setup that has begun, or when the connection has closed. Older clients do not wait
    /// for the setup's ack, so a request can overtake it. No setup follows when gRPC has silently replaced a
    /// lost socket, and the client must learn that at once.
    void afterSetup(Runnable task) {
        if (isSetUp || isClosed || (!isChecked && stream == null)) {
            task.run();
        } else {
            awaitingSetup.add(task);
        }
    }

    private void resumeAwaitingSetup() {
        awaitingSetup.forEach(this::execute);
        awaitingSetup.clear();
    }

    Principal authenticate(UnaryCall call, NacosPayload payload) {
        Principal user = logins.authenticate(call, payload);
        if (logins.add(user) && stream != null) {
            stream.account.onLogin();
            String name = appName().isEmpty() ? clientVersion() : appName();
            call.traffic().identify(user, name);
        }
        return user;
    }

    void onActivity() {
        silentTicks = 0;
        for (int i = 0; i < attachments.size() && !isClosed; i++) {
            attachments.get(i).onRequest();
        }
    }

    private void tick() {
        logins.forgetToken();
        if (++silentTicks >= CLOSE_AFTER_TICKS
                || !logins.areUnchanged()
                || (isObsolete != null && isObsolete.getAsBoolean())) {
            close();
        } else if (stream != null && isSetUp) {
            if (silentTicks == PROBE_AFTER_TICKS) {
                stream.send(PROBE);
            }
            stream.pushes.tick();
        }
    }

    ServerCall.Listener<byte[]> openStream(ServerCall<byte[], byte[]> call) {
        if (stream != null || isClosed) {
            call.close(
                    Status.FAILED_PRECONDITION.withDescription(
                            "A TCP connection carries one Nacos session; a proxy must forward TCP, not HTTP/2"),
                    new Metadata());
            return new ServerCall.Listener<>() {};
        }
        PushStream opened = new PushStream(call);
        stream = opened;
        call.sendHeaders(new Metadata());
        call.request(1);
        return opened;
    }

    /// Carries the setup and acks from the client, and pushes to it.
    private final class PushStream extends ServerCall.Listener<byte[]> implements PushQueue.Output {
        private final ServerCall<byte[], byte[]> call;
        private final GrpcCallAccount account = GrpcCallAccount.current();
        private final PushQueue pushes = new PushQueue(this);

        PushStream(ServerCall<byte[], byte[]> call) {
            this.call = call;
        }

        @Override
        public boolean isWritable() {
            return !isClosed && call.isReady() && logins.areUnchanged();
        }

        @Override
        public void send(NacosMessage message) {
            if (!isClosed) {
                call.sendMessage(message.bytes());
            }
        }

        @Override
        public void onMessage(byte[] message) {
            if (isClosed) {
                return;
            }
            try {
                if (message.length > MAX_STREAM_MESSAGE_BYTES) {
                    throw NacosException.invalid(
                            "A stream message exceeds " + MAX_STREAM_MESSAGE_BYTES + " bytes");
                }
                onPayload(new NacosPayload(message));
                call.request(1);
            } catch (NacosException invalid) {
                end(Status.INVALID_ARGUMENT.withDescription(invalid.getMessage()));
            }
        }

        private void onPayload(NacosPayload payload) {
            NacosFields fields = payload.body();
            if (isSetUp) {
                onActivity();
                if (!payload.type().equals(NacosGrpcRouter.ERROR_RESPONSE)
                        && fields.integer("resultCode", 200) != 500) {
                    pushes.onAck(fields.string("requestId"));
                }
            } else if (payload.type().equals("ConnectionSetupRequest")) {
                setup = ClientSetup.of(payload, remoteIp);
                isSetUp = true;
                // Clients before 2.3 do not know the ack.
                if (fields.has("abilityTable")) {
                    send(SETUP_ACK);
                }
                resumeAwaitingSetup();
            } else {
                throw NacosException.invalid("A stream must start with a ConnectionSetupRequest");
            }
        }

        private void end(Status status) {
            if (!isClosed) {
                call.close(status, new Metadata());
                close();
            }
        }

        @Override
        public void onReady() {
            pushes.sendWaiting();
        }

        @Override
        public void onHalfClose() {
            end(Status.OK);
        }

        @Override
        public void onCancel() {
            close();
        }

        @Override
        public void onComplete() {
            close();
        }
    }
}

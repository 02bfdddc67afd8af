package io.mainstay.head.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Principal;
import io.mainstay.common.Result;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.rpc.GrpcCallAccount;
import io.mainstay.head.rpc.GrpcLogin;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.push.InstanceSelector;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.registry.push.PushSubscriber;
import io.mainstay.registry.push.ServiceDelta;
import io.mainstay.registry.session.RegistrySession;
import io.mainstay.registry.session.RegistrySessionConnection;
import io.mainstay.registry.session.RegistrySessionManager;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.SessionKey;
import io.mainstay.registry.v1.Subscribe;
import io.mainstay.registry.v1.Welcome;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.Locale;

/// The gRPC stream of one client process to the service registry. It is the connection of a
/// registry session, and a subscriber of any number of services.
///
/// Frames are handled one at a time: the next is requested after the previous one is handled, and
/// none while credentials are being checked. When the call ends, for any reason, the session enters
/// its grace period, in which the client can reconnect.
final class RegistryStream extends ServerCall.Listener<ClientFrame>
        implements RegistrySessionConnection {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryStream.class);

    /// The state shared by all streams of a head.
    ///
    /// @param pendingHellos streams that have not completed their Hello
    /// @param openStreams authenticated streams
    record Context(
            GrpcHeadConfig config,
            int nodeNumber,
            ServiceRegistry registry,
            RegistrySessionManager sessions,
            PushEngine push,
            Authenticator authenticator,
            HelloTimeoutTracker pendingHellos,
            OpenRegistryStreams openStreams) {}

    private final Context context;
    private final ServerCall<ClientFrame, byte[]> call;
    private final RegistryStreamAuthorizer authorizer;
    private final ClientOrigin origin;
    private final GrpcCallAccount account = GrpcCallAccount.current();
    private final StreamSubscriptions subscriptions;
    private @Nullable RegistrySession session;
    private volatile boolean mayRegister;

    /// Whether the Hello named no namespace.
    private volatile boolean isInHome;

    private volatile boolean followsRedirects;
    private boolean retriesSubscriptions;
    private boolean sameCluster;
    private String userName = "";
    private String clientName = "a client";

    /// Guarded by this, because the call accepts neither concurrent messages nor messages after it
    /// is closed.
    private boolean closed;

    // Guarded by this.
    private long unreadResponseBytes;
    private boolean isThrottled;

    RegistryStream(Context context, ServerCall<ClientFrame, byte[]> call, Metadata headers) {
        this.context = context;
        this.call = call;
        this.subscriptions = new StreamSubscriptions(context.push());
        this.origin =
                ClientOrigin.of(
                        address(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                        address(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)));
        this.authorizer =
                new RegistryStreamAuthorizer(
                        context.authenticator(),
                        headers.get(GrpcLogin.AUTHORIZATION),
                        GrpcLogin.of(context.authenticator(), call));
        call.request(1);
    }

    private static @Nullable String address(@Nullable SocketAddress socket) {
        return socket instanceof InetSocketAddress knownRevision
                        && knownRevision.getAddress() != null
                ? knownRevision.getAddress().getHostAddress()
                : null;
    }

    @Override
    public ClientOrigin origin() {
        return origin;
    }

    @Override
    public void onMessage(ClientFrame frame) {
        RegistrySession current = session;
        if (current == null) {
            handleHello(frame);
            return;
        }
        try {
            List<InstanceKey> lost = frame.hasLeave() ? List.of() : current.renew();
            if (!lost.isEmpty()) {
                send(RegistryFrameMapper.lost(lost));
            }
            handleFrame(current, frame);
        } catch (FrameRejectedException rejected) {
            close(rejected.status());
            return;
        }
        if (!throttleIfUnread()) {
            call.request(1);
        }
    }

    private synchronized boolean throttleIfUnread() {
        isThrottled = unreadResponseBytes > GrpcLimits.MAX_UNREAD_RESPONSE_BYTES;
        return isThrottled;
    }

    /// Returns whether the stream was throttled.
    private synchronized boolean endThrottling() {
        boolean wasThrottled = isThrottled;
        isThrottled = false;
        unreadResponseBytes = 0;
        return wasThrottled;
    }

    private void handleFrame(RegistrySession current, ClientFrame frame)
            throws FrameRejectedException {
        switch (frame.getFrameCase()) {
            case BEAT -> {
                if (frame.getBeat().getAnswer()) {
                    send(RegistryFrameMapper.HEARTBEAT);
                }
            }
            case REGISTER -> register(current, frame);
            case CANCEL -> {
                requireRegisterPermission();
                InstanceKey key =
                        RegistryFrameMapper.key(
                                current,
                                frame.getCancel().getService(),
                                frame.getCancel().getInstanceId());
                current.cancel(
                        key,
                        frame.getCancel().getChangedAtMs(),
                        responder(frame.getCancel().getRequestId()));
            }
            case DRAIN ->
                    current.drain(
                            frame.getDrain().getChangedAtMs(),
                            responder(frame.getDrain().getRequestId()));
            case LEAVE -> {
                current.leave();
                close(Status.OK);
            }
            case SUBSCRIBE -> subscribe(current, frame.getSubscribe());
            case UNSUBSCRIBE -> subscriptions.remove(upper(frame.getUnsubscribe().getService()));
            case LIST_SERVICES ->
                    listServices(frame.getListServices().getRequestId(), current.namespace());
            case HELLO ->
                    throw new FrameRejectedException(
                            Status.INVALID_ARGUMENT, "Hello is allowed only as the first frame.");
            case FRAME_NOT_SET ->
                    throw new FrameRejectedException(
                            Status.INVALID_ARGUMENT,
                            "The frame is empty or has a type that this node does not support.");
        }
    }

    private void listServices(long requestId, String namespace) {
        ServiceRegistry registry = context.registry();
        registry.load(
                ReadScope.DIRECTORY,
                loaded ->
                        send(
                                loaded.isApplied()
                                        ? RegistryFrameMapper.services(
                                                requestId,
                                                registry.directory(namespace)
                                                        .withoutNodeRecords()
                                                        .services()
                                                        .keySet())
                                        : RegistryFrameMapper.result(
                                                requestId, loaded.map(_ -> 0L))));
    }

    private void register(RegistrySession current, ClientFrame frame)
            throws FrameRejectedException {
        requireRegisterPermission();
        long requestId = frame.getRegister().getRequestId();
        InstanceRegistration registration =
                RegistryFrameMapper.registration(
                        current,
                        frame.getRegister().getInstance(),
                        frame.getRegister().getChangedAtMs());
        if (!current.hasRoomFor(registration.key(), GrpcLimits.MAX_INSTANCES)) {
            send(
                    RegistryFrameMapper.result(
                            requestId,
                            new Result.Rejected<>(
                                    Result.Kind.LIMIT,
                                    "A client process can register at most %d instances."
                                            .formatted(GrpcLimits.MAX_INSTANCES))));
            return;
        }
        current.register(registration, responder(requestId));
    }

    private void requireRegisterPermission() throws FrameRejectedException {
        if (!mayRegister) {
            AuditLog.denied(userName, "WRITE on service", "read-only access");
            throw new FrameRejectedException(
                    Status.PERMISSION_DENIED,
                    "This user has read-only access; registering requires the role ADMIN, OPERATOR or SERVICE.");
        }
    }

    private java.util.function.Consumer<Result<Long>> responder(long requestId) {
        return outcome -> send(RegistryFrameMapper.result(requestId, outcome));
    }

    private void subscribe(RegistrySession current, Subscribe request)
            throws FrameRejectedException {
        String service = upper(request.getService());
        if (service.isBlank() || service.length() > 256) {
            throw new FrameRejectedException(
                    Status.INVALID_ARGUMENT, "A service name must have 1 to 256 characters.");
        }
        InstanceSelector selector =
                InstanceSelector.of(
                        request.getSelector().getZonesList(), request.getSelector().getLabelsMap());
        String error = selector.validate();
        if (error != null) {
            throw new FrameRejectedException(Status.INVALID_ARGUMENT, error);
        }
        long knownRevision = sameCluster ? request.getKnownRevision() : 0;
        // A client that loses its stream loses its instances too, so it is rejected last.
        String rejection =
                subscriptions.put(
                        service,
                        selector,
                        !retriesSubscriptions,
                        () ->
                                context.push()
                                        .subscribe(
                                                current.namespace(),
                                                service,
                                                selector,
                                                knownRevision,
                                                clientName,
                                                new StreamSubscriber()));
        if (rejection == null) {
            return;
        }
        if (!retriesSubscriptions) {
            throw new FrameRejectedException(Status.RESOURCE_EXHAUSTED, rejection);
        }
        send(RegistryFrameMapper.subscriptionRejected(service, rejection));
    }

    private static String upper(String service) {
        return service.toUpperCase(Locale.ROOT);
    }

    private void handleHello(ClientFrame frame) {
        if (frame.getFrameCase() != ClientFrame.FrameCase.HELLO) {
            close(Status.INVALID_ARGUMENT.withDescription("The first frame must be Hello."));
            return;
        }
        // A compressed frame may be larger than it was on the wire.
        if (frame.getSerializedSize() > GrpcLimits.MAX_HELLO_BYTES) {
            rejectLargeHello();
            return;
        }
        Hello hello = frame.getHello();
        Runnable release = account.hold();
        // No further frame is requested until authentication completes.
        authorizer.authenticate(
                verdict -> {
                    release.run();
                    onAuthenticated(hello, verdict);
                });
    }

    /// Runs on the event loop or on the thread that hashed the password. Nothing else runs for this
    /// stream at that time.
    private void onAuthenticated(Hello hello, AuthResult verdict) {
        switch (verdict) {
            case AuthResult.Granted(Principal principal) -> {
                try {
                    openSession(hello, principal);
                    call.request(1);
                } catch (FrameRejectedException rejected) {
                    close(rejected.status());
                }
            }
            case AuthResult.Denied denied ->
                    close(
                            Status.UNAUTHENTICATED.withDescription(
                                    "Authentication required: send valid credentials in the 'authorization' metadata."));
            case AuthResult.NeedsFullCheck unsure -> closeAsBusy();
            case AuthResult.Unavailable unavailable -> closeAsBusy();
        }
    }

    private void closeAsBusy() {
        close(
                Status.UNAVAILABLE.withDescription(
                        "Too many password checks are pending; try again."));
    }

    private void openSession(Hello hello, Principal principal) throws FrameRejectedException {
        ValidatedHello validated = ValidatedHello.of(hello, principal.home());
        isInHome = hello.getNamespace().isEmpty();
        String denial = RegistryStreamAuthorizer.findDenial(principal, validated.namespace());
        if (denial != null) {
            throw new FrameRejectedException(Status.PERMISSION_DENIED, denial);
        }
        mayRegister = RegistryStreamAuthorizer.mayRegister(principal, validated.namespace());
        userName = principal.name();
        sameCluster = hello.getClusterId().equals(context.config().clusterId());
        clientName = validated.displayName();
        retriesSubscriptions = hello.getRetriesSubscriptions();
        RegistrySession resumed =
                // A user that may no longer register must not resume a session, which would renew
                // its instances.
                hello.hasResume() && mayRegister
                        ? context.sessions()
                                .resume(
                                        hello.getResume().getId(),
                                        hello.getResume().getSecret(),
                                        principal.name(),
                                        validated.namespace(),
                                        this)
                                .orElse(null)
                        : null;
        RegistrySession opened =
                resumed != null
                        ? resumed
                        : context.sessions()
                                .open(
                                        validated.clientId(),
                                        validated.namespace(),
                                        principal.name(),
                                        validated.terms(),
                                        this);
        if (opened == null) {
            throw new FrameRejectedException(
                    Status.RESOURCE_EXHAUSTED,
                    "Session rejected: this node has reached its limit of %d clients."
                            .formatted(context.sessions().count()));
        }
        session = opened;
        account.onLogin();
        account.traffic()
                .identify(new ClientIdentity(userName, validated.namespace(), "", clientName, ""));
        List<InstanceKey> lost = opened.renew();
        context.pendingHellos().remove(this);
        context.openStreams().add(this);
        if (isClosed()) {
            // The client disconnected while its password was being hashed, so the cleanup ran
            // before the session existed.
            cleanUp();
            return;
        }
        send(
                ServerFrame.newBuilder()
                        .setWelcome(
                                Welcome.newBuilder()
                                        .setSession(
                                                SessionKey.newBuilder()
                                                        .setId(opened.id())
                                                        .setSecret(opened.secret()))
                                        .setResumed(resumed != null)
                                        .setClusterId(context.config().clusterId())
                                        .setNodeId(context.config().nodeId())
                                        .setNodeNumber(context.nodeNumber())
                                        .setBeatIntervalMs(opened.terms().lease().intervalMs())
                                        .setLeaseMs(opened.terms().lease().durationMs())
                                        .setGraceMs(opened.terms().graceMs()))
                        .build()
                        .toByteArray());
        followsRedirects = hello.getFollowsRedirects();
        // The client reconnected within the grace period, but the lease had already expired.
        if (!lost.isEmpty()) {
            send(RegistryFrameMapper.lost(lost));
        }
    }

    /// Returns the number of its instances and subscriptions. Any thread, where it may be stale.
    int size() {
        return subscriptions.size()
                + (session instanceof RegistrySession current ? current.instanceCount() : 0);
    }

    String clientId() {
        return session instanceof RegistrySession current ? current.clientId() : "";
    }

    void closeAsIsolated() {
        close(
                Status.UNAVAILABLE.withDescription(
                        "This node cannot reach a majority of its cluster; try another node."));
    }

    /// Sends a Redirect frame, and returns `false` if the client cannot move now.
    boolean redirect(byte[] frame) {
        RegistrySession current = followsRedirects ? session : null;
        if (current == null || !current.isMovable()) {
            return false;
        }
        send(frame);
        return true;
    }

    /// Closes the stream if its user has lost access or the permission to register. Called by the
    /// head's ticker.
    void reauthenticate() {
        authorizer.reauthenticateIfChanged(
                verdict -> {
                    switch (verdict) {
                        case AuthResult.Granted(Principal principal) ->
                                recheckPermissions(principal);
                        case AuthResult.Denied denied ->
                                close(
                                        Status.UNAUTHENTICATED.withDescription(
                                                "The credentials of this stream are no longer valid."));
                        // The next tick retries.
                        case AuthResult.NeedsFullCheck unsure -> {}
                        case AuthResult.Unavailable unavailable -> {}
                    }
                });
    }

    private void recheckPermissions(Principal principal) {
        RegistrySession current = session;
        if (current == null) {
            return;
        }
        boolean mayRegisterNow =
                RegistryStreamAuthorizer.mayRegister(principal, current.namespace());
        String denial = RegistryStreamAuthorizer.findDenial(principal, current.namespace());
        if (denial != null) {
            close(Status.PERMISSION_DENIED.withDescription(denial));
        } else if (isInHome && !principal.home().equals(current.namespace())) {
            close(
                    Status.PERMISSION_DENIED.withDescription(
                            "The home namespace of user '%s' has changed."
                                    .formatted(principal.displayName())));
        } else if (mayRegister && !mayRegisterNow) {
            close(
                    Status.PERMISSION_DENIED.withDescription(
                            "User '%s' now has read-only access."
                                    .formatted(principal.displayName())));
        } else {
            mayRegister = mayRegisterNow;
        }
    }

    @Override
    public void onReady() {
        subscriptions.onReady();
        if (endThrottling()) {
            call.request(1);
        }
    }

    /// The client has finished sending and is disconnecting.
    @Override
    public void onHalfClose() {
        close(Status.OK);
        cleanUp();
    }

    @Override
    public void onCancel() {
        cleanUp();
    }

    @Override
    public void onComplete() {
        cleanUp();
    }

    private void cleanUp() {
        synchronized (this) {
            closed = true;
        }
        context.pendingHellos().remove(this);
        context.openStreams().remove(this);
        subscriptions.clear();
        RegistrySession current = session;
        if (current != null) {
            current.onDisconnected(this);
        }
    }

    @Override
    public void onReplaced() {
        close(
                Status.ABORTED.withDescription(
                        "The client resumed its session on another connection."));
    }

    /// Closes a stream that did not send Hello in time.
    void onHelloTimeout() {
        close(
                Status.DEADLINE_EXCEEDED.withDescription(
                        "No Hello frame received within %d s."
                                .formatted(GrpcLimits.HELLO_TIMEOUT_MS / 1_000)));
    }

    void rejectLargeHello() {
        close(
                Status.RESOURCE_EXHAUSTED.withDescription(
                        "The first frame has more than %d bytes."
                                .formatted(GrpcLimits.MAX_HELLO_BYTES)));
    }

    private synchronized void close(Status status) {
        if (closed) {
            return;
        }
        closed = true;
        if (!status.isOk()) {
            LOG.info("Closed the gRPC stream of {}: {}", clientName, status.getDescription());
        }
        call.close(status, new Metadata());
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized void send(byte[] frame) {
        write(frame);
        if (!call.isReady()) {
            unreadResponseBytes += frame.length;
        }
    }

    private synchronized void write(byte[] frame) {
        if (!closed) {
            call.sendMessage(frame);
        }
    }

    /// Adapts this stream as a subscriber of one service.
    private final class StreamSubscriber implements PushSubscriber {
        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public int push(ServiceDelta delta) {
            byte[] frame = delta.encoded(RegistryFrameMapper::update);
            write(frame);
            return frame.length;
        }
    }
}

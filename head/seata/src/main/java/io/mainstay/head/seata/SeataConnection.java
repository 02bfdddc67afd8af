package io.mainstay.head.seata;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.transactions.api.ClientRelay;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One connection of a Seata client: handles its requests, and sends it branch commits and
/// rollbacks. Confined to its event loop, except for [#sendBranchRequest].
final class SeataConnection extends LengthFieldBasedFrameDecoder
        implements TcpConnection, ResourceManager {

    private static final Logger LOG = LoggerFactory.getLogger(SeataConnection.class);

    /// The limit of Seata's own codec. Also applies to a body after decompression.
    private static final int MAX_FRAME_BYTES = 8 << 20;

    private static final String REVOKED =
            "its user was deleted, is no longer authorized or has another home, or an application in another namespace has the same host, id and group";

    /// The limit for a registration after decompression, before its credentials are verified.
    private static final int MAX_LOGIN_BYTES = 256 << 10;

    /// Decoding pauses while requests of this size, after decompression, have no response.
    private static final int MAX_IN_FLIGHT_BYTES = 8 << 20;

    /// The heap that a request in flight uses beyond its bytes.
    private static final int REQUEST_OVERHEAD_BYTES = 512;

    /// Seata's clients always read, so they can be throttled early.
    private static final int MAX_UNREAD_BYTES = 1 << 20;

    private static final int MAX_RESOURCES = 10_000;

    /// The entries of a resource in this connection and in the [SeataResourceRegistry].
    private static final int RESOURCE_BYTES = 160;

    private static final int MAX_LOGGED_CHARS = 300;

    private static final int INITIAL_WRITE_BUFFER_BYTES = 4 << 10;

    /// The length field starts at the frame's fourth byte, and its value includes the first seven
    /// bytes.
    private static final int LENGTH_AT = 3;

    private static final int LENGTH_BYTES = 4;

    /// A request without a response this long after its timeout counts as lost, so the next retry
    /// sends it again.
    private static final int LOST_AFTER_SECONDS = 60;

    private final SeataNamespaces namespaces;
    private final SeataLogin login;
    private final RmProbation probation;
    private final Map<Integer, PendingBranchRequest> pendingRequests = new HashMap<>();
    private final @Nullable SeataAddress advertised;
    private final Set<String> ownResources = ConcurrentHashMap.newKeySet();

    /// That of the client's namespace once it has registered.
    private SeataNamespaces.Scope scope;

    private ClientTraffic traffic = ClientTraffic.UNTRACKED;
    private int lastId;
    private long inFlightBytes;

    /// `null` until the client has registered.
    private volatile @Nullable SeataClient client;

    /// Frames to flush at the end of this event loop iteration.
    private @Nullable ByteBuf writeBuffer;

    private volatile @Nullable ChannelHandlerContext context;

    /// @param advertised `null` if clients know this node by the address that they connected to
    SeataConnection(
            SeataNamespaces namespaces,
            SeataLogin login,
            RmProbation probation,
            @Nullable SeataAddress advertised) {
        super(MAX_FRAME_BYTES, LENGTH_AT, LENGTH_BYTES, -(LENGTH_AT + LENGTH_BYTES), 0);
        this.namespaces = namespaces;
        this.login = login;
        this.probation = probation;
        this.scope = namespaces.in(NamespaceName.DEFAULT);
        this.advertised = advertised;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        traffic = TcpServer.trafficOf(pipeline.channel());
        pipeline.addLast(new SeataKeepAlive(() -> inFlightBytes > 0), this);
    }

    @Override
    public boolean isAuthenticated() {
        return client != null || !login.isRequired();
    }

    @Override
    public long incompleteInputBytes() {
        return actualReadableBytes();
    }

    @Override
    public long maxUnreadBytes() {
        return MAX_UNREAD_BYTES;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        scope.calls().enableEventLoopBatching(added.executor());
    }

    @Override
    public void onShutdown() {
        ChannelHandlerContext current = context;
        if (current != null) {
            flush();
            current.close();
        }
    }

    boolean isOnProbation() {
        return probation.isActive();
    }

    /// Returns the client's application id, once it has registered.
    @Override
    public String application() {
        SeataClient registeredClient = client;
        return registeredClient == null ? "" : registeredClient.application();
    }

    /// Returns `host:port` of the client, once it has registered.
    @Override
    public String address() {
        SeataClient registeredClient = client;
        return registeredClient == null ? "" : registeredClient.address();
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext channel, ByteBuf in) throws Exception {
        if (isSaturated() || SeataFrame.isTooShort(in)) {
            return null;
        }
        if (SeataFrame.isTorn(in)) {
            failPending(
                    SeataFrame.skipTorn(in),
                    "the application failed to encode its response; see its log");
            return null;
        }
        Object decoded = super.decode(channel, in);
        if (decoded instanceof ByteBuf bytes) {
            try {
                onFrame(channel, SeataFrame.read(bytes));
            } finally {
                bytes.release();
            }
        }
        return null;
    }

    private void onFrame(ChannelHandlerContext channel, SeataFrame frame) {
        if (login.isRevoked()) {
            throw new IllegalArgumentException(REVOKED);
        }
        switch (frame.type()) {
            case SeataFrame.HEARTBEAT_REQUEST ->
                    write(
                            new SeataFrame(
                                    SeataFrame.HEARTBEAT_RESPONSE,
                                    frame.serializer(),
                                    (byte) 0,
                                    frame.id(),
                                    new byte[0]));
            case SeataFrame.HEARTBEAT_RESPONSE -> {
                // The client is alive; nothing to do.
            }
            case SeataFrame.RESPONSE -> onResponse(frame);
            case SeataFrame.REQUEST, SeataFrame.ONE_WAY -> onRequest(channel, frame);
            default -> throw new IllegalArgumentException("unknown frame type " + frame.type());
        }
    }

    private void onRequest(ChannelHandlerContext channel, SeataFrame frame) {
        if (frame.serializer() != SeataFrame.SEATA) {
            throw new IllegalArgumentException(
                    "serializer %d is not supported: set seata.transport.serialization=seata"
                            .formatted(frame.serializer()));
        }
        byte[] body = body(frame);
        SeataRequest request = SeataRequest.read(ByteBuffer.wrap(body));
        SeataClient registeredClient = client;
        if (request instanceof SeataRequest.Register register) {
            traffic.onRequest();
            login.check(
                    register,
                    (InetSocketAddress) channel.channel().remoteAddress(),
                    TcpServer.tlsSession(channel.channel()),
                    this::runOnLoop,
                    rejection -> onLoginResult(frame, register, rejection));
        } else if (registeredClient == null) {
            throw new IllegalArgumentException("the client sent a request before it registered");
        } else if (!login.allows(request)) {
            throw new IllegalArgumentException(
                    "an RM without a token sent a request that only a TM may send");
        } else {
            int count = request instanceof SeataRequest.Merged merged ? merged.all().size() : 1;
            int bytes = body.length + count * REQUEST_OVERHEAD_BYTES;
            inFlightBytes += bytes;
            scope.calls()
                    .handle(
                            request,
                            registeredClient,
                            response -> runOnLoop(() -> respond(channel, frame, bytes, response)));
            if (isSaturated()) {
                channel.channel().config().setAutoRead(false);
            }
        }
    }

    private boolean isSaturated() {
        return inFlightBytes > MAX_IN_FLIGHT_BYTES;
    }

    private void respond(
            ChannelHandlerContext channel, SeataFrame request, int bytes, byte[] response) {
        write(request.toResponse(response));
        boolean wasSaturated = isSaturated();
        inFlightBytes -= bytes;
        if (wasSaturated && !isSaturated()) {
            // In a task of its own, because the decoder may be running now.
            channel.executor().execute(() -> resume(channel));
        }
    }

    /// Decodes the frames that are already buffered, and then reads again.
    private void resume(ChannelHandlerContext channel) {
        if (!channel.channel().isActive()) {
            return;
        }
        try {
            channelRead(channel, Unpooled.EMPTY_BUFFER);
            channel.channel().config().setAutoRead(!isSaturated());
        } catch (Exception e) {
            exceptionCaught(channel, e);
        }
    }

    /// The superclass would trigger another read, because this decoder emits no messages.
    @Override
    public void channelReadComplete(ChannelHandlerContext channel) throws Exception {
        if (!isSaturated()) {
            super.channelReadComplete(channel);
        }
    }

    private byte[] body(SeataFrame frame) {
        return SeataDecompressor.decompress(
                frame.compressor(),
                frame.body(),
                isAuthenticated() ? MAX_FRAME_BYTES : MAX_LOGIN_BYTES);
    }

    private static SeataAddress remoteAddress(ChannelHandlerContext channel) {
        InetSocketAddress remote = (InetSocketAddress) channel.channel().remoteAddress();
        return SeataAddress.of(remote.getAddress(), remote.getPort());
    }

    /// @param rejection empty if the client is admitted
    private void onLoginResult(SeataFrame frame, SeataRequest.Register register, String rejection) {
        ChannelHandlerContext current = context;
        if (current == null || !current.channel().isActive()) {
            return;
        }
        boolean isAccepted = rejection.isEmpty();
        if (!isAccepted) {
            traffic.onError();
            LOG.info(
                    "Rejected the Seata {} of {} from {}: {}",
                    register.isRm() ? "RM" : "TM",
                    printable(register.application()),
                    remoteAddress(current),
                    rejection);
        } else {
            scope = namespaces.in(login.namespace());
            if (client == null && login.isInferredRm()) {
                probation.start(register.version());
            }
            traffic.identify(
                    new ClientIdentity(
                            login.userName(), login.namespace(), "", register.application(), ""));
            InetSocketAddress local = (InetSocketAddress) current.channel().localAddress();
            SeataAddress address =
                    advertised == null
                            ? SeataAddress.of(local.getAddress(), local.getPort())
                            : advertised.withDefaultPort(local.getPort());
            client =
                    new SeataClient(
                            register.version(),
                            register.application(),
                            register.group(),
                            remoteAddress(current).toString(),
                            address.toString(),
                            ownResources,
                            login.isRestricted(),
                            current.executor(),
                            () -> runOnLoop(this::onShutdown),
                            probation::end,
                            traffic);
            for (String resource : register.resources().split(",", MAX_RESOURCES + 1)) {
                if (!resource.isBlank() && ownResources.add(resource)) {
                    scope.resources().add(resource, this);
                    if (!traffic.tryChargeMore(RESOURCE_BYTES + (int) HeapSize.of(resource))) {
                        exceptionCaught(
                                current,
                                new IllegalArgumentException(
                                        "the node has no memory for more of the client's resources"));
                        return;
                    }
                }
            }
            if (ownResources.size() > MAX_RESOURCES) {
                exceptionCaught(
                        current,
                        new IllegalArgumentException(
                                "the client registered more than " + MAX_RESOURCES + " resources"));
                return;
            }
        }
        write(
                frame.toResponse(
                        SeataResponses.registerResult(
                                register.isRm(), isAccepted, SeataHeadFactory.VERSION)));
        if (!isAccepted) {
            onShutdown();
        }
    }

    private void onResponse(SeataFrame frame) {
        PendingBranchRequest request = pendingRequests.get(frame.id());
        if (request != null) {
            request.onResponse(body(frame));
            if (request.isComplete()) {
                pendingRequests.remove(frame.id());
            }
        }
    }

    private void failPending(int id, String reason) {
        PendingBranchRequest request = pendingRequests.remove(id);
        if (request != null) {
            request.complete(SeataBranchResponse.none(reason));
        }
    }

    /// Sends a request that has no response. Any thread.
    void sendOneWay(byte[] body) {
        runOnLoop(
                () ->
                        write(
                                new SeataFrame(
                                        SeataFrame.ONE_WAY,
                                        SeataFrame.SEATA,
                                        (byte) 0,
                                        ++lastId,
                                        body)));
    }

    /// Sends a branch commit or rollback to the application. Any thread.
    ///
    /// @param body the encoded request
    @Override
    public void sendBranchRequest(ClientRelay.Request call, Consumer<SeataBranchResponse> done) {
        ChannelHandlerContext current = context;
        if (current == null || current.executor().isShuttingDown()) {
            done.accept(SeataBranchResponse.none("the connection is closed"));
        } else {
            current.executor().execute(() -> sendBranchRequest(current, call, done));
        }
    }

    private void sendBranchRequest(
            ChannelHandlerContext current,
            ClientRelay.Request call,
            Consumer<SeataBranchResponse> done) {
        boolean isRevoked = current.channel().isActive() && login.isRevoked();
        if (isRevoked) {
            exceptionCaught(current, new IllegalArgumentException(REVOKED));
        }
        if (isRevoked || !current.channel().isActive()) {
            done.accept(SeataBranchResponse.none("the connection is closed"));
            return;
        }
        String key = call.key();
        int id = call.attempt() == 1 ? 0 : findPendingId(key);
        PendingBranchRequest request = pendingRequests.get(id);
        if (request == null) {
            id = ++lastId;
            request = new PendingBranchRequest(key);
            pendingRequests.put(id, request);
            write(new SeataFrame(SeataFrame.REQUEST, SeataFrame.SEATA, (byte) 0, id, call.body()));
        }
        request.awaitResponse(call.attempt(), done);
        if (request.isComplete()) {
            pendingRequests.remove(id);
        } else {
            int pending = id;
            request.setTimer(
                    current.executor()
                            .schedule(
                                    () -> onTimeout(current, pending, call.attempt()),
                                    call.timeoutMs(),
                                    TimeUnit.MILLISECONDS));
        }
    }

    private void onTimeout(ChannelHandlerContext current, int id, int attempt) {
        PendingBranchRequest request = pendingRequests.get(id);
        if (request != null && request.onTimeout(attempt)) {
            current.executor()
                    .schedule(
                            () -> failPending(id, "timed out waiting for the response"),
                            LOST_AFTER_SECONDS,
                            TimeUnit.SECONDS);
        }
    }

    /// Returns the id of a request whose response is outstanding or not yet delivered; 0 if there
    /// is none.
    private int findPendingId(String key) {
        return pendingRequests.entrySet().stream()
                .filter(each -> each.getValue().hasKey(key))
                .findFirst()
                .map(Map.Entry::getKey)
                .orElse(0);
    }

    private void runOnLoop(Runnable task) {
        ChannelHandlerContext current = context;
        if (current == null || current.executor().isShuttingDown()) {
            return;
        }
        if (current.executor().inEventLoop()) {
            task.run();
        } else {
            current.executor().execute(task);
        }
    }

    private void write(SeataFrame frame) {
        ChannelHandlerContext current = context;
        if (current != null) {
            ByteBuf out = writeBuffer;
            if (out == null) {
                current.executor().execute(this::flush);
                out = current.alloc().buffer(INITIAL_WRITE_BUFFER_BYTES);
                writeBuffer = out;
            }
            frame.write(out);
        }
    }

    private void flush() {
        ByteBuf out = writeBuffer;
        writeBuffer = null;
        ChannelHandlerContext current = context;
        if (current != null && out != null) {
            current.writeAndFlush(out);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) throws Exception {
        login.close();
        ownResources.forEach(resource -> scope.resources().remove(resource, this));
        Map<Integer, PendingBranchRequest> pending = new HashMap<>(pendingRequests);
        pendingRequests.clear();
        pending.values()
                .forEach(
                        each -> each.complete(SeataBranchResponse.none("the connection was lost")));
        super.channelInactive(channel);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        if (!(cause instanceof IOException)) {
            traffic.onError();
        }
        Throwable root = cause.getCause() == null ? cause : cause.getCause();
        LOG.info(
                "Closed the connection of {} from {}: {}",
                application().isEmpty() ? "an unregistered client" : printable(application()),
                channel.channel().remoteAddress(),
                printable(String.valueOf(root.getMessage())));
        channel.close();
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARS))
                .replaceAll("\\p{Cntrl}", "?");
    }
}

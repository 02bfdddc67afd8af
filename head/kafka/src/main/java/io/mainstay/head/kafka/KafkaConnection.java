package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Principal;
import io.mainstay.common.memory.JvmMemory;
import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.ReservationQueue.Reservation;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpServer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.ReferenceCountUtil;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Serves one Kafka client connection. As on a Kafka broker, responses are sent in request order,
/// and a request starts only when the earlier ones have completed. Consecutive produce requests are
/// pipelined instead, so that they reach the raft log together. Confined to the event loop.
///
/// The end of the client's input does not discard requests, because a producer with `acks=0` closes
/// as soon as it has written. The socket stays open for the responses, and closes after the last
/// one. If it closes earlier (a reset, a timeout), the requests already read still run, except for
/// long polls. Requests are discarded only when the node closes the connection: on a malformed
/// request, a failed `acks=0` produce, or shutdown.
final class KafkaConnection extends ChannelInboundHandlerAdapter implements TcpConnection {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

    /// Limit on requests that are read but have no response yet. Reading pauses at this limit.
    private static final int MAX_PENDING_REQUESTS = 16;

    /// Limit on the bytes of produce requests in flight. A request that would exceed it waits.
    private static final int MAX_IN_FLIGHT_PRODUCE_BYTES = 1 << 20;

    /// Send buffer size for loopback connections. Over a network the operating system tunes it
    /// well. On loopback it would grow to megabytes, which slows a consumer by a quarter.
    private static final int LOOPBACK_SEND_BYTES = 100 << 10;

    /// Time that a socket stays open for responses after the client's input has ended.
    private static final long HALF_CLOSED_SECONDS = 30;

    private static final String LOGIN_BUSY =
            "too many pending password checks or failed logins from its address";

    private static final long HEAP_BYTES = JvmMemory.current().heapBytes();

    /// A smaller parsed request is not counted, so ordinary clients work while memory is short.
    private static final int PARSED_ALLOWANCE_BYTES = 64 << 10;

    /// Requests that may wait for a long time, and are useless without their response.
    private static final Set<Short> LONG_POLLS =
            Set.of(
                    ApiKeys.FETCH.id,
                    ApiKeys.SHARE_FETCH.id,
                    ApiKeys.JOIN_GROUP.id,
                    ApiKeys.SYNC_GROUP.id);

    private final KafkaRequestDispatcher dispatcher;
    private final SaslHandler sasl;
    private final KafkaRoleAuthorizer roleAuthorizer;
    private final QuotaThrottle throttle;
    private final ProduceAdmission admission;
    private final MemoryAccount parsedMemory;
    private final KafkaListenerConfig listener;
    private final ListenerName listenerName;
    private @Nullable KafkaRequestDecoder decoder;

    /// Started requests, in order.
    private final ArrayDeque<InFlightRequest> inFlight = new ArrayDeque<>();

    /// Requests that wait for the started ones.
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();

    private @Nullable KafkaClientState caller;
    private int inFlightBytes;

    /// Whether no further requests may start.
    private boolean closing;

    /// The input is malformed from here on, so later frames are ignored.
    private boolean inputBroken;

    /// The socket is closed; pending requests run without responses.
    private boolean disconnected;

    /// Guards [#startNext] against recursion through requests that complete at once.
    private boolean starting;

    /// Set when the client's input has ended.
    private @Nullable Future<?> halfClosedTimeout;

    /// A started request and its response.
    private static final class InFlightRequest {
        private final ApiKeys key;
        private final int bytes;

        /// A produce request with `acks=0`.
        private final boolean oneWay;

        private boolean completed;

        /// The error of a failed one-way request. The connection closes instead of responding.
        private @Nullable Errors failure;

        private @Nullable Object response;

        InFlightRequest(ApiKeys key, int bytes, boolean oneWay) {
            this.oneWay = oneWay;
            this.key = key;
            this.bytes = bytes;
        }
    }

    KafkaConnection(
            KafkaRequestDispatcher dispatcher,
            Authenticator authenticator,
            AccessControl access,
            @Nullable OAuthBearerLogin oauth,
            KafkaListenerConfig listener) {
        this.dispatcher = dispatcher;
        this.sasl =
                new SaslHandler(
                        authenticator,
                        access,
                        oauth,
                        listener.authentication() != KafkaListenerConfig.Authentication.NONE);
        this.roleAuthorizer = new KafkaRoleAuthorizer(authenticator);
        this.throttle = new QuotaThrottle(dispatcher.meter());
        this.admission = new ProduceAdmission(dispatcher.produceMemory());
        this.parsedMemory = new MemoryAccount(dispatcher.parsedMemory());
        this.listener = listener;
        this.listenerName = new ListenerName(listener.name());
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        decoder =
                new KafkaRequestDecoder(
                        dispatcher.config().maxRequestBytes(),
                        dispatcher.requestMemory(),
                        dispatcher.socketBuffers(),
                        this::isAuthenticated,
                        () -> resume(pipeline.context(this)));
        pipeline.addLast(decoder);
        pipeline.addLast(new ChunkedWriteHandler());
        pipeline.addLast(this);
    }

    @Override
    public boolean isAuthenticated() {
        return caller != null
                && (roleAuthorizer.currentUser(caller) != null || sasl.hasImplicitUser(caller));
    }

    @Override
    public long incompleteInputBytes() {
        long bytes = decoder == null ? 0 : decoder.bufferedBytes();
        if (!waiting.isEmpty() && inFlight.isEmpty() && !admission.isPending()) {
            // These wait for the client to read earlier responses.
            for (ByteBuf request : waiting) {
                bytes += request.readableBytes();
            }
        }
        return bytes;
    }

    /// The protocol has no shutdown notice. Clients reconnect to this or another node.
    @Override
    public void onShutdown() {
        closing = true;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        InetSocketAddress local = (InetSocketAddress) context.channel().localAddress();
        if (local.getAddress().isLoopbackAddress()) {
            context.channel().config().setOption(ChannelOption.SO_SNDBUF, LOOPBACK_SEND_BYTES);
        }
        caller =
                new KafkaClientState(
                        local.getAddress().getHostAddress(),
                        local.getPort(),
                        context.channel().remoteAddress(),
                        () -> TcpServer.tlsSession(context.channel()),
                        TcpServer.trafficOf(context.channel()));
        caller.traffic().countMemory(() -> inFlightBytes + parsedMemory.heldBytes());
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (closing || inputBroken) {
            ReferenceCountUtil.release(message);
            return;
        }
        waiting.add((ByteBuf) message);
        startNext(context);
        if (!hasCapacity()) {
            context.channel().config().setAutoRead(false);
        }
    }

    private boolean hasCapacity() {
        return waiting.size() + inFlight.size() < MAX_PENDING_REQUESTS
                && !throttle.isThrottled()
                && (decoder == null || !decoder.isPaused());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        boolean inputEnded =
                event instanceof ChannelInputShutdownEvent
                        || (event instanceof SslCloseCompletionEvent notify && notify.isSuccess());
        if (inputEnded && halfClosedTimeout == null && !disconnected) {
            Runnable close = context::close;
            halfClosedTimeout =
                    context.executor().schedule(close, HALF_CLOSED_SECONDS, TimeUnit.SECONDS);
            startNext(context);
        }
        context.fireUserEventTriggered(event);
    }

    private void startNext(ChannelHandlerContext context) {
        if (starting) {
            return;
        }
        starting = true;
        while (!closing && !waiting.isEmpty() && isAdmitted(context, waiting.getFirst())) {
            ByteBuf frame = waiting.removeFirst();
            Reservation memory = admission.take();
            try {
                if (!disconnected || !LONG_POLLS.contains(apiKey(frame))) {
                    startRequest(context, frame.nioBuffer(), memory);
                }
            } catch (IOException | RuntimeException e) {
                // Kafka's parsers throw arbitrary exceptions for malformed requests.
                admission.release(memory);
                closeOnError(context, e);
            } finally {
                throttle.stopTiming();
                frame.release();
            }
        }
        starting = false;
        if (closing) {
            discardWaiting();
        }
        if (halfClosedTimeout != null && !disconnected && waiting.isEmpty() && inFlight.isEmpty()) {
            closeAfterResponses(context);
        }
    }

    /// A request whose memory is granted always starts, so that a client that does not read its
    /// responses holds no memory.
    private boolean isAdmitted(ChannelHandlerContext context, ByteBuf frame) {
        if (admission.isPending()) {
            return admission.isGranted();
        }
        boolean ready = disconnected || (!throttle.isThrottled() && context.channel().isWritable());
        if (!ready || !canStart(frame)) {
            return false;
        }
        return apiKey(frame) != ApiKeys.PRODUCE.id
                || frame.readableBytes() > KafkaRequestDecoder.LARGE_BYTES
                || admission.request(
                        frame.readableBytes(), context.executor(), () -> resume(context));
    }

    private void discardWaiting() {
        admission.release(admission.take());
        waiting.forEach(ByteBuf::release);
        waiting.clear();
    }

    private static void closeAfterResponses(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /// Only produce requests overlap, so checking the last started request is enough.
    private boolean canStart(ByteBuf frame) {
        return inFlight.isEmpty()
                || (apiKey(frame) == ApiKeys.PRODUCE.id
                        && inFlightBytes + frame.readableBytes() <= MAX_IN_FLIGHT_PRODUCE_BYTES
                        && inFlight.getLast().key == ApiKeys.PRODUCE);
    }

    private static short apiKey(ByteBuf frame) {
        return frame.readableBytes() < Short.BYTES ? -1 : frame.getShort(frame.readerIndex());
    }

    private void startRequest(
            ChannelHandlerContext context, ByteBuffer bytes, @Nullable Reservation memory)
            throws IOException {
        caller().traffic().onRequest();
        int size = bytes.remaining();
        if (sasl.expectsRawToken()) {
            admission.release(memory);
            sasl.onRawToken(context, bytes, caller());
            return;
        }
        RequestHeader header = BoundedRequestReader.parseHeader(bytes);
        ApiKeys key = header.apiKey();
        if (!dispatcher.supports(key, header.apiVersion())) {
            throw new IOException(
                    "%s version %d is not supported".formatted(key.name, header.apiVersion()));
        }
        sasl.beforeRequest(key, caller());
        RequestContext requestContext = requestContext(context, header);
        throttle.startTiming(requestContext);
        BoundedRequestReader reader = new BoundedRequestReader(bytes, HEAP_BYTES);
        AbstractRequest request = reader.parse(requestContext);
        if (key != ApiKeys.PRODUCE) {
            // Produce requests wait for their memory instead, because a close may lose records.
            reserveParsed(reader.parsedBytes());
        }
        InFlightRequest pending =
                new InFlightRequest(
                        key,
                        size,
                        request instanceof ProduceRequest produce && produce.acks() == 0);
        inFlight.add(pending);
        inFlightBytes += size;
        KafkaCall call =
                new KafkaCall(
                        requestContext,
                        request,
                        requestContext.apiVersion(),
                        caller(),
                        context.executor(),
                        message -> {
                            admission.release(memory);
                            onResponse(context, requestContext, pending, message);
                        });
        if (sasl.handles(key)) {
            sasl.handle(call, () -> closeOnError(context, new IOException(LOGIN_BUSY)));
            return;
        }
        Principal user = roleAuthorizer.currentUser(caller());
        if (user == null && key != ApiKeys.API_VERSIONS) {
            throw new IOException("%s request before authentication".formatted(key.name));
        }
        if (user != null && key != ApiKeys.API_VERSIONS) {
            roleAuthorizer.checkSameNamespace(user);
            caller().traffic().identify(user, header.clientId());
            if (!KafkaRoleAuthorizer.authorize(user, key)) {
                call.reject(Errors.CLUSTER_AUTHORIZATION_FAILED.exception());
                return;
            }
        }
        ApiException reserved =
                reader.hasReservedString()
                        ? AclRequirements.findReservedName(request.data())
                        : null;
        if (reserved != null) {
            call.reject(reserved);
            return;
        }
        if (request.data() instanceof FetchRequestData fetch) {
            throttle.capFetchSize(requestContext, fetch);
        }
        dispatcher.dispatch(call, user == null ? Principal.ANONYMOUS : user);
    }

    private KafkaClientState caller() {
        KafkaClientState known = caller;
        if (known == null) {
            throw new IllegalStateException("Request received before the connection became active");
        }
        return known;
    }

    private RequestContext requestContext(ChannelHandlerContext context, RequestHeader header) {
        InetSocketAddress remote = (InetSocketAddress) caller().remote();
        Principal known = caller().principal();
        String name = known == null ? "" : known.name();
        return new RequestContext(
                header,
                context.channel().id().asShortText(),
                remote.getAddress(),
                name.isEmpty()
                        ? KafkaPrincipal.ANONYMOUS
                        : new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name),
                listenerName,
                listener.protocol(),
                ClientInformation.EMPTY,
                false);
    }

    /// May be called on any thread.
    private void onResponse(
            ChannelHandlerContext context,
            RequestContext requestContext,
            InFlightRequest pending,
            @Nullable ApiMessage message) {
        if (context.executor().inEventLoop()) {
            completeRequest(context, requestContext, pending, message);
        } else {
            context.executor()
                    .execute(() -> completeRequest(context, requestContext, pending, message));
        }
    }

    private void completeRequest(
            ChannelHandlerContext context,
            RequestContext requestContext,
            InFlightRequest pending,
            @Nullable ApiMessage message) {
        if (inFlight.isEmpty() || (disconnected && LONG_POLLS.contains(pending.key.id))) {
            // The request was abandoned.
            return;
        }
        pending.completed = true;
        if (ResponseErrorScanner.hasError(message)) {
            caller().traffic().onError();
        }
        parsedMemory.releaseAll();
        inFlightBytes -= pending.bytes;
        int throttleMs = throttle.recordUsage(requestContext, pending.bytes, message);
        if (throttleMs > 0 && !disconnected) {
            throttle.throttle(context.executor(), throttleMs, () -> resume(context));
        }
        if (pending.oneWay) {
            pending.failure = ProduceCall.firstError(message);
            closing |= pending.failure != null;
        } else if (message != null && !disconnected) {
            try {
                pending.response =
                        KafkaResponseEncoder.write(
                                context.alloc(),
                                requestContext.header,
                                requestContext.apiVersion(),
                                message);
            } catch (RuntimeException e) {
                LOG.error("Cannot serialize the response to {}", requestContext.header, e);
                closing = true;
                context.close();
                return;
            }
        }
        boolean written = false;
        while (!inFlight.isEmpty() && inFlight.getFirst().completed) {
            InFlightRequest first = inFlight.removeFirst();
            if (first.response != null) {
                send(context, first.response);
                written = true;
            } else if (first.failure != null) {
                // Only a disconnect makes such a producer refresh its metadata.
                LOG.info(
                        "Disconnecting Kafka client {}: a produce request with acks=0 failed with {}",
                        caller().remote(),
                        first.failure);
                inFlight.forEach(later -> ReferenceCountUtil.release(later.response));
                inFlight.clear();
                closeAfterResponses(context);
            }
        }
        if (written) {
            context.flush();
        }
        resume(context);
    }

    private void send(ChannelHandlerContext context, Object response) {
        ChannelFuture sent = context.write(response);
        if (response instanceof ChunkedFetchResponse large) {
            // Part of it may be sent, so nothing else must follow.
            sent.addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            dispatcher.responseMemory().add(large.length());
            sent.addListener(_ -> dispatcher.responseMemory().release(large.length()));
        }
    }

    private void resume(ChannelHandlerContext context) {
        startNext(context);
        if (decoder != null && waiting.isEmpty() && inFlight.isEmpty()) {
            decoder.onIdle();
        }
        // Netty's epoll transport throws if reading is resumed after the end of the input.
        if (!disconnected && halfClosedTimeout == null) {
            context.channel().config().setAutoRead(hasCapacity());
        }
    }

    /// A client that does not read its responses gets no more until it does.
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            resume(context);
        }
        context.fireChannelWritabilityChanged();
    }

    private void closeOnError(ChannelHandlerContext context, Exception cause) {
        closing = true;
        caller().traffic().onError();
        parsedMemory.releaseAll();
        LOG.info(
                "Disconnecting Kafka client {}: {}",
                context.channel().remoteAddress(),
                cause.getMessage() == null ? cause.toString() : cause.getMessage());
        context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        inputBroken |= !(cause instanceof IOException);
        if (cause instanceof IOException || cause instanceof UncheckedIOException) {
            LOG.debug(
                    "Connection to Kafka client {} lost", context.channel().remoteAddress(), cause);
        } else if (cause.getCause() instanceof javax.net.ssl.SSLException
                || cause instanceof TooLongFrameException) {
            LOG.info(
                    "Disconnecting Kafka client {}: {}",
                    context.channel().remoteAddress(),
                    cause.getMessage());
        } else {
            LOG.warn(
                    "Unexpected error on the connection of Kafka client {}",
                    context.channel().remoteAddress(),
                    cause);
        }
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        disconnected = true;
        throttle.cancel();
        parsedMemory.releaseAll();
        if (halfClosedTimeout != null) {
            halfClosedTimeout.cancel(false);
        }
        for (InFlightRequest pending : inFlight) {
            ReferenceCountUtil.release(pending.response);
            pending.response = null;
        }
        if (inFlight.removeIf(pending -> LONG_POLLS.contains(pending.key.id))) {
            inFlightBytes = 0;
        }
        if (caller != null) {
            caller.onDisconnected();
        }
        startNext(context);
        context.fireChannelInactive();
    }

    /// A request that is already parsed cannot wait for room. Its client reconnects and retries.
    private void reserveParsed(long bytes) throws IOException {
        if (bytes > PARSED_ALLOWANCE_BYTES && !parsedMemory.tryAddOrBeAlone(bytes)) {
            throw new IOException(
                    "its request needs %d bytes of heap, and the pending requests of all clients may take %d; give the node a larger heap"
                            .formatted(bytes, parsedMemory.pool().limitBytes()));
        }
    }
}

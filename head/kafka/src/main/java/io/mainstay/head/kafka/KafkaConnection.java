package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Principal;
import io.mainstay.head.kafka.RequestMemory.Reservation;
import io.mainstay.head.tcp.TcpConnection;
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

/// One client. Requests are answered in their order, and a request begins when those before it are answered, as on Kafka's brokers; but produce requests follow
/// each other without waiting, so that they go to the log together. Event loop only.
///
/// The end of the client's input does not discard requests, because a producer with `acks=0` closes
/// as soon as it has written. The socket stays open for the responses, and closes after the last
/// one. If it closes earlier (a reset, a timeout), the requests already read still run, except
/// those that only wait for something to return. Requests are discarded only when the node ends the
/// connection: on a malformed request, a failed `acks=0` produce, or shutdown.
final class KafkaConnection extends ChannelInboundHandlerAdapter implements TcpConnection {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

    /// Requests that are read and not answered; then the client has to wait.
    private static final int MOST_REQUESTS = 16;

    /// Bytes of produce requests that are on their way to the log: one more has to wait.
    private static final int MOST_BYTES = 1 << 20;

    /// Over a network the operating system finds the size of a socket's buffer. On one machine it would grow to megabytes, with which a consumer reads a quarter slower.
    private static final int LOOPBACK_SEND_BYTES = 100 << 10;

    /// Time that a socket stays open for responses after the client's input has ended.
    private static final long HALF_CLOSED_SECONDS = 30;

    /// Requests that may wait for a long time, and are useless without their response.
    private static final Set<Short> LONG_POLLS =
            Set.of(
                    ApiKeys.FETCH.id,
                    ApiKeys.SHARE_FETCH.id,
                    ApiKeys.JOIN_GROUP.id,
                    ApiKeys.SYNC_GROUP.id);

    private final Calls calls;
    private final Sasl sasl;
    private final Rights rights;
    private final Throttle throttle;
    private final ProduceAdmission admission;
    private final Listener listener;
    private final ListenerName listenerName;
    private @Nullable RequestDecoder requests;

    /// Requests that were begun, in order.
    private final ArrayDeque<Exchange> begun = new ArrayDeque<>();

    /// Requests that wait for those.
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();

    private @Nullable Caller caller;
    private int begunBytes;

    /// No more requests begin.
    private boolean closing;

    /// The input is malformed from here on, so later frames are ignored.
    private boolean inputBroken;

    /// The socket is closed; pending requests run without responses.
    private boolean disconnected;

    /// Guards [#beginNext] against recursion through requests that complete at once.
    private boolean beginning;

    /// Set when the client's input has ended.
    private @Nullable Future<?> halfClosedTimeout;

    /// A request and its answer.
    private static final class Exchange {
        private final ApiKeys key;
        private final int bytes;

        /// A produce request with `acks=0`.
        private final boolean oneWay;

        private boolean answered;

        /// Why a one-way request failed; the connection closes in place of a response.
        private @Nullable Errors failure;

        private @Nullable Object answer;

        Exchange(ApiKeys key, int bytes, boolean oneWay) {
            this.oneWay = oneWay;
            this.key = key;
            this.bytes = bytes;
        }
    }

    KafkaConnection(Calls calls, Authenticator authenticator, AccessControl access, Listener listener) {
        this.calls = calls;
        this.sasl =
                new Sasl(
                        authenticator,
                        access,
                        listener.authentication() != Listener.Authentication.NONE);
        this.rights = new Rights(authenticator);
        this.throttle = new Throttle(calls.meter());
        this.admission = new ProduceAdmission(calls.produceMemory());
        this.listener = listener;
        this.listenerName = new ListenerName(listener.name());
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        requests =
                new RequestDecoder(
                        calls.config().maxRequestBytes(),
                        calls.requestMemory(),
                        () -> rights.user(caller()) != null,
                        () -> goOn(pipeline.context(this)));
        pipeline.addLast(requests);
        pipeline.addLast(new ChunkedWriteHandler());
        pipeline.addLast(this);
    }

    /// The protocol has no word for it: clients ask another node, or this one again.
    @Override
    public void onShutdown() {
        closing = true;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        InetSocketAddress here = (InetSocketAddress) context.channel().localAddress();
        if (here.getAddress().isLoopbackAddress()) {
            context.channel().config().setOption(ChannelOption.SO_SNDBUF, LOOPBACK_SEND_BYTES);
        }
        caller =
                new Caller(
                        here.getAddress().getHostAddress(),
                        here.getPort(),
                        context.channel().remoteAddress());
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (closing || inputBroken) {
            ReferenceCountUtil.release(message);
            return;
        }
        waiting.add((ByteBuf) message);
        beginNext(context);
        if (!hasRoom()) {
            context.channel().config().setAutoRead(false);
        }
    }

    private boolean hasRoom() {
        return waiting.size() + begun.size() < MOST_REQUESTS
                && !throttle.isOn()
                && (requests == null || !requests.isPaused());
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
            beginNext(context);
        }
        context.fireUserEventTriggered(event);
    }

    private void beginNext(ChannelHandlerContext context) {
        if (beginning) {
            return;
        }
        beginning = true;
        while (!closing && !waiting.isEmpty() && isAdmitted(context, waiting.getFirst())) {
            ByteBuf frame = waiting.removeFirst();
            Reservation memory = admission.take();
            try {
                if (!disconnected || !LONG_POLLS.contains(apiKey(frame))) {
                    begin(context, frame.nioBuffer(), memory);
                }
            } catch (IOException | RuntimeException e) {
                // Kafka's classes throw anything for bytes that are no request.
                admission.release(memory);
                broken(context, e);
            } finally {
                throttle.worked();
                frame.release();
            }
        }
        beginning = false;
        if (closing) {
            discardWaiting();
        }
        if (halfClosedTimeout != null && !disconnected && waiting.isEmpty() && begun.isEmpty()) {
            closeAfterResponses(context);
        }
    }

    /// A request whose memory is granted begins in any case, so that a client that does not read
    /// its responses holds none.
    private boolean isAdmitted(ChannelHandlerContext context, ByteBuf frame) {
        if (admission.isPending()) {
            return admission.isGranted();
        }
        boolean ready = disconnected || (!throttle.isOn() && context.channel().isWritable());
        if (!ready || !mayBegin(frame)) {
            return false;
        }
        return apiKey(frame) != ApiKeys.PRODUCE.id
                || frame.readableBytes() > RequestDecoder.LARGE_BYTES
                || admission.request(
                        frame.readableBytes(), context.executor(), () -> goOn(context));
    }

    private void discardWaiting() {
        admission.release(admission.take());
        waiting.forEach(ByteBuf::release);
        waiting.clear();
    }

    private static void closeAfterResponses(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /// Only produce requests overlap, so the last one begun stands for all of them.
    private boolean mayBegin(ByteBuf frame) {
        return begun.isEmpty()
                || (apiKey(frame) == ApiKeys.PRODUCE.id
                        && begunBytes + frame.readableBytes() <= MOST_BYTES
                        && begun.getLast().key == ApiKeys.PRODUCE);
    }

    private static short apiKey(ByteBuf frame) {
        return frame.readableBytes() < Short.BYTES ? -1 : frame.getShort(frame.readerIndex());
    }

    private void begin(
            ChannelHandlerContext context, ByteBuffer bytes, @Nullable Reservation memory)
            throws IOException {
        int size = bytes.remaining();
        if (sasl.takesTokens()) {
            admission.release(memory);
            sasl.token(context, bytes, caller());
            return;
        }
        RequestHeader header = RequestHeader.parse(bytes);
        ApiKeys key = header.apiKey();
        if (!calls.has(key, header.apiVersion())) {
            throw new IOException(
                    "%s version %d is not served".formatted(key.name, header.apiVersion()));
        }
        RequestContext asked = asked(context, header);
        throttle.works(asked);
        AbstractRequest request = asked.parseRequest(bytes).request;
        Exchange exchange =
                new Exchange(
                        key,
                        size,
                        request instanceof ProduceRequest produce && produce.acks() == 0);
        begun.add(exchange);
        begunBytes += size;
        Call call =
                new Call(
                        asked,
                        request,
                        asked.apiVersion(),
                        caller(),
                        context.executor(),
                        message -> {
                            admission.release(memory);
                            answered(context, asked, exchange, message);
                        });
        if (sasl.takes(key)) {
            sasl.call(call);
            return;
        }
        Principal user = rights.user(caller());
        if (user == null && key != ApiKeys.API_VERSIONS) {
            throw new IOException("%s of somebody who has not signed in".formatted(key.name));
        }
        if (user != null && key != ApiKeys.API_VERSIONS && !Rights.may(user, key)) {
            call.refuse(Errors.CLUSTER_AUTHORIZATION_FAILED.exception());
            return;
        }
        if (request.data() instanceof FetchRequestData fetch) {
            throttle.bound(asked, fetch);
        }
        calls.begin(call, user == null ? Principal.ANONYMOUS : user);
    }

    private Caller caller() {
        Caller known = caller;
        if (known == null) {
            throw new IllegalStateException("a request before its connection");
        }
        return known;
    }

    private RequestContext asked(ChannelHandlerContext context, RequestHeader header) {
        InetSocketAddress there = (InetSocketAddress) caller().remote();
        Principal known = caller().principal();
        String name = known == null ? "" : known.name();
        return new RequestContext(
                header,
                context.channel().id().asShortText(),
                there.getAddress(),
                name.isEmpty()
                        ? KafkaPrincipal.ANONYMOUS
                        : new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name),
                listenerName,
                listener.protocol(),
                ClientInformation.EMPTY,
                false);
    }

    /// Any thread.
    private void answered(
            ChannelHandlerContext context,
            RequestContext asked,
            Exchange exchange,
            @Nullable ApiMessage message) {
        if (context.executor().inEventLoop()) {
            takeAnswer(context, asked, exchange, message);
        } else {
            context.executor().execute(() -> takeAnswer(context, asked, exchange, message));
        }
    }

    private void takeAnswer(
            ChannelHandlerContext context,
            RequestContext asked,
            Exchange exchange,
            @Nullable ApiMessage message) {
        if (begun.isEmpty() || (disconnected && LONG_POLLS.contains(exchange.key.id))) {
            // The exchange was abandoned.
            return;
        }
        exchange.answered = true;
        begunBytes -= exchange.bytes;
        int waitMs = throttle.count(asked, exchange.bytes, message);
        if (waitMs > 0 && !disconnected) {
            throttle.begin(context.executor(), waitMs, () -> goOn(context));
        }
        if (exchange.oneWay) {
            exchange.failure = ProduceCall.firstError(message);
            closing |= exchange.failure != null;
        } else if (message != null && !disconnected) {
            try {
                exchange.answer =
                        Responses.write(context.alloc(), asked.header, asked.apiVersion(), message);
            } catch (RuntimeException e) {
                LOG.error("an answer to {} cannot be written", asked.header, e);
                closing = true;
                context.close();
                return;
            }
        }
        boolean written = false;
        while (!begun.isEmpty() && begun.getFirst().answered) {
            Exchange first = begun.removeFirst();
            if (first.answer != null) {
                send(context, first.answer);
                written = true;
            } else if (first.failure != null) {
                // Only a disconnect makes such a producer refresh its metadata.
                LOG.info(
                        "Kafka client {} is disconnected: a produce request with acks=0 failed with {}",
                        caller().remote(),
                        first.failure);
                begun.forEach(later -> ReferenceCountUtil.release(later.answer));
                begun.clear();
                closeAfterResponses(context);
            }
        }
        if (written) {
            context.flush();
        }
        goOn(context);
    }

    private void send(ChannelHandlerContext context, Object answer) {
        ChannelFuture sent = context.write(answer);
        if (answer instanceof LargeAnswer large) {
            // Part of it may be sent, so nothing else must follow.
            sent.addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            calls.answers().left(large.length());
            sent.addListener(_ -> calls.answers().ended(large.length()));
        }
    }

    private void goOn(ChannelHandlerContext context) {
        beginNext(context);
        if (requests != null && waiting.isEmpty() && begun.isEmpty()) {
            requests.onIdle();
        }
        // Netty's epoll transport throws if reading is resumed after the end of the input.
        if (!disconnected && halfClosedTimeout == null) {
            context.channel().config().setAutoRead(hasRoom());
        }
    }

    /// Who does not read its answers gets no more of them.
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            goOn(context);
        }
        context.fireChannelWritabilityChanged();
    }

    private void broken(ChannelHandlerContext context, Exception why) {
        closing = true;
        LOG.info(
                "Kafka client {} is disconnected: {}",
                context.channel().remoteAddress(),
                why.getMessage() == null ? why.toString() : why.getMessage());
        context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        inputBroken |= !(cause instanceof IOException);
        if (cause instanceof IOException || cause instanceof UncheckedIOException) {
            LOG.debug("Kafka client {} is gone", context.channel().remoteAddress(), cause);
        } else if (cause.getCause() instanceof javax.net.ssl.SSLException
                || cause instanceof TooLongFrameException) {
            LOG.info(
                    "Kafka client {} is disconnected: {}",
                    context.channel().remoteAddress(),
                    cause.getMessage());
        } else {
            LOG.warn("Kafka client {}", context.channel().remoteAddress(), cause);
        }
        context.close();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        disconnected = true;
        throttle.end();
        if (halfClosedTimeout != null) {
            halfClosedTimeout.cancel(false);
        }
        for (Exchange exchange : begun) {
            ReferenceCountUtil.release(exchange.answer);
            exchange.answer = null;
        }
        if (begun.removeIf(exchange -> LONG_POLLS.contains(exchange.key.id))) {
            begunBytes = 0;
        }
        if (caller != null) {
            caller.gone();
        }
        beginNext(context);
        context.fireChannelInactive();
    }
}

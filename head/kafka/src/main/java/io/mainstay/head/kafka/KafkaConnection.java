package io.mainstay.head.kafka;

import io.mainstay.access.api.Access;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.Principal;
import io.mainstay.head.tcp.TcpConnection;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.stream.ChunkedWriteHandler;
import io.netty.util.ReferenceCountUtil;

import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// One client. Requests are answered in their order, and a request begins when those before it are answered, as on Kafka's brokers; but produce requests follow
/// each other without waiting, so that they go to the log together. Event loop only.
final class KafkaConnection extends ChannelInboundHandlerAdapter implements TcpConnection {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);

    /// Requests that are read and not answered; then the client has to wait.
    private static final int MOST_REQUESTS = 16;

    /// Bytes of produce requests that are on their way to the log: one more has to wait.
    private static final int MOST_BYTES = 1 << 20;

    /// Over a network the operating system finds the size of a socket's buffer. On one machine it would grow to megabytes, with which a consumer reads a quarter slower.
    private static final int LOOPBACK_SEND_BYTES = 100 << 10;

    private final Calls calls;
    private final Sasl sasl;
    private final Rights rights;
    private final Throttle throttle;
    private final boolean tls;

    /// Requests that were begun, in order.
    private final ArrayDeque<Exchange> begun = new ArrayDeque<>();

    /// Requests that wait for those.
    private final ArrayDeque<ByteBuf> waiting = new ArrayDeque<>();

    private @Nullable Caller caller;
    private int begunBytes;
    private boolean closing;

    /// A request and its answer.
    private static final class Exchange {
        private final ApiKeys key;
        private final int bytes;
        private boolean answered;
        private @Nullable Object answer;

        Exchange(ApiKeys key, int bytes) {
            this.key = key;
            this.bytes = bytes;
        }
    }

    KafkaConnection(Calls calls, Authenticator authenticator, Access access, boolean tls) {
        this.calls = calls;
        this.sasl = new Sasl(authenticator, access);
        this.rights = new Rights(authenticator);
        this.throttle = new Throttle(calls.meter());
        this.tls = tls;
    }

    @Override
    public void addTo(ChannelPipeline pipeline) {
        pipeline.addLast(
                new LengthFieldBasedFrameDecoder(
                        calls.config().maxRequestBytes(), 0, Integer.BYTES, 0, Integer.BYTES));
        pipeline.addLast(new ChunkedWriteHandler());
        pipeline.addLast(this);
    }

    /// The protocol has no word for it: clients ask another node, or this one again.
    @Override
    public void goodbye() {
        closing = true;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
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
        waiting.add((ByteBuf) message);
        beginNext(context);
        if (!hasRoom()) {
            context.channel().config().setAutoRead(false);
        }
    }

    private boolean hasRoom() {
        return waiting.size() + begun.size() < MOST_REQUESTS && !throttle.isOn();
    }

    private void beginNext(ChannelHandlerContext context) {
        while (!closing
                && !throttle.isOn()
                && context.channel().isWritable()
                && !waiting.isEmpty()
                && mayBegin(waiting.getFirst())) {
            ByteBuf frame = waiting.removeFirst();
            try {
                begin(context, frame.nioBuffer());
            } catch (IOException | RuntimeException e) {
                // Kafka's classes throw anything for bytes that are no request.
                broken(context, e);
            } finally {
                throttle.worked();
                frame.release();
            }
        }
    }

    private boolean mayBegin(ByteBuf frame) {
        return begun.isEmpty()
                || (isProduce(frame)
                        && begunBytes + frame.readableBytes() <= MOST_BYTES
                        && begun.stream().allMatch(other -> other.key == ApiKeys.PRODUCE));
    }

    private static boolean isProduce(ByteBuf frame) {
        return frame.readableBytes() >= Short.BYTES
                && frame.getShort(frame.readerIndex()) == ApiKeys.PRODUCE.id;
    }

    private void begin(ChannelHandlerContext context, ByteBuffer bytes) throws IOException {
        int size = bytes.remaining();
        if (sasl.takesTokens()) {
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
        Exchange exchange = new Exchange(key, size);
        begun.add(exchange);
        begunBytes += size;
        Call call =
                new Call(
                        asked,
                        request,
                        asked.apiVersion(),
                        caller(),
                        context.executor(),
                        message -> answered(context, asked, exchange, message));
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
        InetSocketAddress there = (InetSocketAddress) context.channel().remoteAddress();
        Principal known = caller().principal();
        String name = known == null ? "" : known.name();
        return new RequestContext(
                header,
                context.channel().id().asShortText(),
                there.getAddress(),
                name.isEmpty()
                        ? KafkaPrincipal.ANONYMOUS
                        : new KafkaPrincipal(KafkaPrincipal.USER_TYPE, name),
                new ListenerName(tls ? "TLS" : "PLAIN"),
                tls ? SecurityProtocol.SASL_SSL : SecurityProtocol.SASL_PLAINTEXT,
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
        if (!context.channel().isActive()) {
            return;
        }
        exchange.answered = true;
        begunBytes -= exchange.bytes;
        int waitMs = throttle.count(asked, exchange.bytes, message);
        if (waitMs > 0) {
            throttle.begin(context.executor(), waitMs, () -> goOn(context));
        }
        if (message != null) {
            try {
                exchange.answer =
                        Responses.write(context.alloc(), asked.header, asked.apiVersion(), message);
            } catch (RuntimeException e) {
                LOG.error("an answer to {} cannot be written", asked.header, e);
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
            calls.answers().left(large.length());
            sent.addListener(_ -> calls.answers().ended(large.length()));
        }
    }

    private void goOn(ChannelHandlerContext context) {
        beginNext(context);
        context.channel().config().setAutoRead(hasRoom());
    }

    /// Who does not read its answers gets no more of them.
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            goOn(context);
        }
        context.fireChannelWritabilityChanged();
    }

    private static void broken(ChannelHandlerContext context, Exception why) {
        LOG.info(
                "Kafka client {} is disconnected: {}",
                context.channel().remoteAddress(),
                why.getMessage() == null ? why.toString() : why.getMessage());
        context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException) {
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
        closing = true;
        throttle.end();
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        for (Exchange exchange : begun) {
            ReferenceCountUtil.release(exchange.answer);
        }
        begun.clear();
        if (caller != null) {
            caller.gone();
        }
        context.fireChannelInactive();
    }
}

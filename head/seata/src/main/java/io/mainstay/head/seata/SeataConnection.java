package io.mainstay.head.seata;

import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.transactions.api.BranchCall;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One application's connection: its questions are answered, and it is asked about its branches. On its event loop only, but for [#ask].
final class SeataConnection extends LengthFieldBasedFrameDecoder implements TcpConnection {

    private static final Logger LOG = LoggerFactory.getLogger(SeataConnection.class);

    /// The limit of Seata's own codec. Also that of a body after decompression.
    private static final int MAX_FRAME_BYTES = 8 << 20;

    private static final int MAX_RESOURCES = 10_000;

    private static final int MAX_LOGGED_CHARS = 300;

    private static final int USUAL_TURN_BYTES = 4 << 10;

    /// The length of a frame begins at its fourth byte, and counts the seven bytes up to its end.
    private static final int LENGTH_AT = 3;

    private static final int LENGTH_BYTES = 4;

    /// A question that is late and has no answer for so long is sent again when it is asked again.
    private static final int LOST_AFTER_SECONDS = 60;

    private final SeataCalls calls;
    private final SeataLogin login;
    private final Resources resources;
    private final Map<Integer, Question> asked = new HashMap<>();
    private final @Nullable NodeAddress advertised;
    private final Set<String> ownResources = ConcurrentHashMap.newKeySet();
    private int lastId;

    /// `null` until the client has registered.
    private volatile @Nullable SeataClient client;

    /// Frames that leave with the end of this turn.
    private @Nullable ByteBuf leaving;

    private volatile @Nullable ChannelHandlerContext context;

    /// @param advertised `null`: clients know this node by the address that they connected to
    SeataConnection(
            SeataCalls calls,
            SeataLogin login,
            Resources resources,
            @Nullable NodeAddress advertised) {
        super(MAX_FRAME_BYTES, LENGTH_AT, LENGTH_BYTES, -(LENGTH_AT + LENGTH_BYTES), 0);
        this.calls = calls;
        this.login = login;
        this.resources = resources;
        this.advertised = advertised;
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        pipeline.addLast(this);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        calls.changesInTurns(added.executor());
    }

    @Override
    public void onShutdown() {
        ChannelHandlerContext now = context;
        if (now != null) {
            flush();
            now.close();
        }
    }

    /// Its application's id, once it has said it.
    String application() {
        SeataClient known = client;
        return known == null ? "" : known.application();
    }

    /// Returns `host:port` of the client, once it has registered.
    String address() {
        SeataClient known = client;
        return known == null ? "" : known.address();
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext channel, ByteBuf in) throws Exception {
        if (Frame.isTooShort(in)) {
            return null;
        }
        if (Frame.isTorn(in)) {
            drop(Frame.skipTorn(in), "the application failed at its answer; see its log");
            return null;
        }
        Object whole = super.decode(channel, in);
        if (whole instanceof ByteBuf bytes) {
            try {
                take(channel, Frame.read(bytes));
            } finally {
                bytes.release();
            }
        }
        return null;
    }

    private void take(ChannelHandlerContext channel, Frame frame) {
        switch (frame.type()) {
            case Frame.BEAT ->
                    write(
                            new Frame(
                                    Frame.BEAT_ANSWER,
                                    frame.serializer(),
                                    (byte) 0,
                                    frame.id(),
                                    new byte[0]));
            case Frame.BEAT_ANSWER -> {
                // It lives.
            }
            case Frame.RESPONSE -> answered(frame);
            case Frame.REQUEST, Frame.ONE_WAY -> serve(channel, frame);
            default -> throw new IllegalArgumentException("no message is of type " + frame.type());
        }
    }

    private void serve(ChannelHandlerContext channel, Frame frame) {
        if (frame.serializer() != Frame.SEATA) {
            throw new IllegalArgumentException(
                    "serializer %d is not supported: set seata.transport.serialization=seata"
                            .formatted(frame.serializer()));
        }
        Asked question = Asked.read(ByteBuffer.wrap(body(frame)));
        SeataClient known = client;
        if (question instanceof Asked.Register register) {
            login.check(
                    register,
                    remoteAddress(channel).host(),
                    this::run,
                    rejection -> registered(frame, register, rejection));
        } else if (known == null) {
            throw new IllegalArgumentException("it has not said who it is");
        } else if (!login.allows(question)) {
            throw new IllegalArgumentException("an RM without a token sent a request of a TM");
        } else {
            calls.serve(question, known, answer -> run(() -> write(frame.answer(answer))));
        }
    }

    private static byte[] body(Frame frame) {
        return Decompressor.decompress(frame.compressor(), frame.body(), MAX_FRAME_BYTES);
    }

    private static NodeAddress remoteAddress(ChannelHandlerContext channel) {
        InetSocketAddress remote = (InetSocketAddress) channel.channel().remoteAddress();
        return NodeAddress.of(remote.getAddress(), remote.getPort());
    }

    /// @param rejection empty if the client is admitted
    private void registered(Frame frame, Asked.Register register, String rejection) {
        ChannelHandlerContext now = context;
        if (now == null || !now.channel().isActive()) {
            return;
        }
        boolean let = rejection.isEmpty();
        if (!let) {
            LOG.info(
                    "Rejected the Seata {} of {} from {}: {}",
                    register.isRm() ? "RM" : "TM",
                    printable(register.application()),
                    remoteAddress(now),
                    rejection);
        } else {
            InetSocketAddress local = (InetSocketAddress) now.channel().localAddress();
            NodeAddress address =
                    advertised == null
                            ? NodeAddress.of(local.getAddress(), local.getPort())
                            : advertised.withDefaultPort(local.getPort());
            client =
                    new SeataClient(
                            register.version(),
                            register.application(),
                            register.group(),
                            remoteAddress(now).toString(),
                            address.toString(),
                            ownResources,
                            login.isRestricted(),
                            now.executor(),
                            () -> run(this::onShutdown));
            for (String resource : register.resources().split(",", MAX_RESOURCES + 1)) {
                if (!resource.isBlank() && ownResources.add(resource)) {
                    resources.add(resource, this);
                }
            }
            if (ownResources.size() > MAX_RESOURCES) {
                exceptionCaught(
                        now,
                        new IllegalArgumentException(
                                "it registered more than " + MAX_RESOURCES + " resources"));
                return;
            }
        }
        write(frame.answer(Answers.registered(register.isRm(), let, SeataHeadFactory.VERSION)));
        if (!let) {
            onShutdown();
        }
    }

    private void answered(Frame frame) {
        Question question = asked.get(frame.id());
        if (question != null) {
            question.answered(body(frame));
            if (question.isOver()) {
                asked.remove(frame.id());
            }
        }
    }

    private void drop(int id, String why) {
        Question question = asked.remove(id);
        if (question != null) {
            question.end(BranchAnswer.none(why));
        }
    }

    /// Sends a request that has no response. Any thread.
    void sendOneWay(byte[] body) {
        run(() -> write(new Frame(Frame.ONE_WAY, Frame.SEATA, (byte) 0, ++lastId, body)));
    }

    /// Asks the application to end a branch. Any thread.
    ///
    /// @param body as it is sent
    void ask(byte[] body, BranchCall call, Consumer<BranchAnswer> done) {
        ChannelHandlerContext now = context;
        if (now == null || now.executor().isShuttingDown()) {
            done.accept(BranchAnswer.none("the connection is closed"));
        } else {
            now.executor().execute(() -> ask(now, body, call, done));
        }
    }

    private void ask(
            ChannelHandlerContext now, byte[] body, BranchCall call, Consumer<BranchAnswer> done) {
        if (!now.channel().isActive()) {
            done.accept(BranchAnswer.none("the connection is closed"));
            return;
        }
        String what = call.gid() + " " + call.branch() + " " + call.op();
        int id = call.attempt() == 1 ? 0 : asked(what);
        Question question = asked.get(id);
        if (question == null) {
            id = ++lastId;
            question = new Question(what);
            asked.put(id, question);
            write(new Frame(Frame.REQUEST, Frame.SEATA, (byte) 0, id, body));
        }
        question.ask(call.attempt(), done);
        if (question.isOver()) {
            asked.remove(id);
        } else {
            int open = id;
            question.waitFor(
                    now.executor()
                            .schedule(
                                    () -> late(now, open, call.attempt()),
                                    call.requestMs(),
                                    TimeUnit.MILLISECONDS));
        }
    }

    private void late(ChannelHandlerContext now, int id, int attempt) {
        Question question = asked.get(id);
        if (question != null && question.late(attempt)) {
            now.executor()
                    .schedule(
                            () -> drop(id, "no answer in time"),
                            LOST_AFTER_SECONDS,
                            TimeUnit.SECONDS);
        }
    }

    /// The id of a question that has no answer yet, or one that nobody listened to; 0 if there is none.
    private int asked(String what) {
        return asked.entrySet().stream()
                .filter(each -> each.getValue().isAbout(what))
                .findFirst()
                .map(Map.Entry::getKey)
                .orElse(0);
    }

    private void run(Runnable task) {
        ChannelHandlerContext now = context;
        if (now == null || now.executor().isShuttingDown()) {
            return;
        }
        if (now.executor().inEventLoop()) {
            task.run();
        } else {
            now.executor().execute(task);
        }
    }

    private void write(Frame frame) {
        ChannelHandlerContext now = context;
        if (now != null) {
            ByteBuf out = leaving;
            if (out == null) {
                now.executor().execute(this::flush);
                out = now.alloc().buffer(USUAL_TURN_BYTES);
                leaving = out;
            }
            frame.write(out);
        }
    }

    private void flush() {
        ByteBuf out = leaving;
        leaving = null;
        ChannelHandlerContext now = context;
        if (now != null && out != null) {
            now.writeAndFlush(out);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) throws Exception {
        login.close();
        ownResources.forEach(resource -> resources.remove(resource, this));
        Map<Integer, Question> open = new HashMap<>(asked);
        asked.clear();
        open.values().forEach(each -> each.end(BranchAnswer.none("the connection broke")));
        super.channelInactive(channel);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        Throwable told = cause.getCause() == null ? cause : cause.getCause();
        LOG.info(
                "Closed the connection of {} from {}: {}",
                application().isEmpty() ? "somebody" : printable(application()),
                channel.channel().remoteAddress(),
                printable(String.valueOf(told.getMessage())));
        channel.close();
    }

    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_LOGGED_CHARS))
                .replaceAll("\\p{Cntrl}", "?");
    }
}

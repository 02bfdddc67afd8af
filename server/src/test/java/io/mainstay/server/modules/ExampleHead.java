package io.mainstay.server.modules;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.head.tcp.TcpLimits;
import io.mainstay.head.tcp.TcpPort;
import io.mainstay.head.tcp.TcpServer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// A minimal head: responds to any input with a greeting and the number of visits. The guide to new
/// heads refers to it.
public final class ExampleHead implements HeadFactory {

    private final HeadPort port;

    public ExampleHead() {
        this(4711);
    }

    public ExampleHead(int defaultPort) {
        port = new HeadPort("probe", defaultPort, "greetings");
    }

    @Override
    public List<HeadPort> ports() {
        return List.of(port);
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.of(Setting.Type.TEXT, "probe.greeting", "hello", "What clients are told."));
    }

    @Override
    public List<SettingViolation> check(SettingValues values) {
        return values.text("probe.greeting").isBlank()
                ? List.of(
                        new SettingViolation("probe.greeting", "probe.greeting must not be empty"))
                : List.of();
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        String greeting = context.settings().text("probe.greeting");
        VisitCounter visits = context.services().get(VisitCounter.class);
        TcpServer<Connection> server =
                new TcpServer<>(
                        context.traffic("probe"), new TcpLimits(100, Duration.ofMinutes(1)));
        Endpoint endpoint;
        try {
            endpoint =
                    server.listen(
                            TcpPort.of(context, port, "probe"),
                            () -> new Connection(greeting, visits));
        } catch (IOException taken) {
            server.close();
            throw taken;
        }
        return new Running(server, endpoint);
    }

    private record Running(TcpServer<Connection> server, Endpoint endpoint) implements Head {

        @Override
        public List<Endpoint> endpoints() {
            return List.of(endpoint);
        }

        @Override
        public void close() {
            server.close();
        }
    }

    private static final class Connection extends SimpleChannelInboundHandler<ByteBuf>
            implements TcpConnection {

        private final String greeting;
        private final VisitCounter visits;
        private ChannelPipeline pipeline;

        Connection(String greeting, VisitCounter visits) {
            this.greeting = greeting;
            this.visits = visits;
        }

        @Override
        public void addHandlers(ChannelPipeline to) {
            pipeline = to;
            to.addLast(this);
        }

        @Override
        public void onShutdown() {
            pipeline.close();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf sent) {
            visits.increment(
                    number ->
                            context.writeAndFlush(
                                    Unpooled.copiedBuffer(
                                            greeting + " " + number + "\n",
                                            StandardCharsets.UTF_8)));
        }
    }
}

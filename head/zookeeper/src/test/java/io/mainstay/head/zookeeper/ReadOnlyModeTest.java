package io.mainstay.head.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationLimits;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperErrorCode;
import io.mainstay.platform.sim.SimClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/// Tests a partitioned node, on which calls that need a leader never complete.
class ReadOnlyModeTest {

    private static final int TICKS = 3;

    /// The size of the length, xid and zxid fields of a response.
    private static final int ERROR_POSITION = 2 * Integer.BYTES + Long.BYTES;

    private final WatchManager watches = new WatchManager(MemoryPool.withLimit(Long.MAX_VALUE));
    private boolean serving;

    private final Coordination coordination =
            (Coordination)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {Coordination.class},
                            (self, method, arguments) ->
                                    switch (method.getName()) {
                                        case "tree" -> watches.tree();
                                        case "watches" -> watches;
                                        case "isServing" -> serving;
                                        case "hasFailed" -> false;
                                        case "mode" -> Coordination.Mode.STANDALONE;
                                        case "limits" -> CoordinationLimits.DEFAULT;
                                        default -> null;
                                    });

    private final ZooKeeperConnectionRegistry clients = new ZooKeeperConnectionRegistry(TICKS);
    private final ReadOnlyModeTracker readOnlyMode = new ReadOnlyModeTracker(coordination, clients);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    private void connect(boolean canBeReadOnly) throws Exception {
        ZooKeeperHead head =
                new ZooKeeperHead(
                        coordination,
                        clients,
                        new FourLetterCommands(
                                new ZooKeeperServerStats(
                                        coordination, clients, "", Map.of(), Map::of)),
                        SuperUsers.NONE,
                        SaslUsers.NONE,
                        Authenticator.allowAll(),
                        readOnlyMode,
                        new SimClock(0));
        new ZooKeeperConnection(head).addHandlers(channel.pipeline());
        ByteBuf handshake = Unpooled.buffer().writeInt(0).writeLong(0).writeInt(10_000);
        handshake.writeLong(0).writeInt(16).writeZero(16).writeBoolean(canBeReadOnly);
        send(handshake);
        assertThat(channel.<ByteBuf>readOutbound()).isNull();
        for (int i = 0; i < TICKS; i++) {
            readOnlyMode.tick();
        }
        channel.runPendingTasks();
    }

    private void send(ByteBuf body) {
        channel.writeInbound(Unpooled.buffer().writeInt(body.readableBytes()).writeBytes(body));
    }

    /// Sends a request that consists of a path and four more bytes.
    private ByteBuf request(int type, String path, int more) {
        ByteBuf request = Unpooled.buffer().writeInt(1).writeInt(type).writeInt(path.length());
        request.writeCharSequence(path, StandardCharsets.US_ASCII);
        send(request.writeInt(more));
        return channel.readOutbound();
    }

    @Test
    void readOnlyClientIsServedUntilThePartitionHeals() throws Exception {
        connect(true);
        ByteBuf connectResponse = channel.readOutbound();
        assertThat(connectResponse.getBoolean(connectResponse.writerIndex() - 1)).isTrue();
        ByteBuf read = request(OpCode.GET_CHILDREN, "/", 0);
        assertThat(read.getInt(ERROR_POSITION)).isZero();
        assertThat(read.toString(StandardCharsets.US_ASCII)).contains("zookeeper");
        assertThat(request(OpCode.DELETE, "/a", -1).getInt(ERROR_POSITION))
                .isEqualTo(ZooKeeperErrorCode.NOT_READ_ONLY);
        assertThat(channel.isOpen()).isTrue();
        serving = true;
        readOnlyMode.tick();
        channel.runPendingTasks();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void otherClientsWaitForASession() throws Exception {
        connect(false);
        assertThat(channel.<ByteBuf>readOutbound()).isNull();
    }

    @Test
    void serverStatsDoNotDependOnTheLocale() {
        serving = true;
        FourLetterCommands commands =
                new FourLetterCommands(
                        new ZooKeeperServerStats(coordination, clients, "", Map.of(), Map::of));
        Locale before = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.GERMANY);
        try {
            assertThat(commands.execute("srvr", false)).contains("/0.0000/");
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, before);
        }
    }
}

package io.mainstay.head.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.CoordinationLimits;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperErrorCode;
import io.mainstay.platform.sim.SimClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Consumer;

/// Logs in from a given address. The node is in read-only mode, which needs no raft group.
class ZooKeeperLoginTest {

    private static final int TICKS = 3;

    /// The size of the length, xid and zxid fields of a response.
    private static final int ERROR_POSITION = 2 * Integer.BYTES + Long.BYTES;

    /// Accepts any credentials as an admin.
    private static final class Admins implements Authenticator {
        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return new AuthResult.Granted(
                    new Principal(((AuthCredentials.Basic) credentials).user(), Role.ADMIN));
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            done.accept(checkFast(credentials));
        }
    }

    private static ZooKeeperHead head() {
        WatchManager watches = new WatchManager(MemoryPool.withLimit(Long.MAX_VALUE));
        Coordination coordination =
                (Coordination)
                        Proxy.newProxyInstance(
                                ZooKeeperLoginTest.class.getClassLoader(),
                                new Class<?>[] {Coordination.class},
                                (_, method, _) ->
                                        switch (method.getName()) {
                                            case "tree" -> watches.tree();
                                            case "watches" -> watches;
                                            case "isServing", "hasFailed" -> false;
                                            case "mode" -> Coordination.Mode.STANDALONE;
                                            case "limits" -> CoordinationLimits.DEFAULT;
                                            default -> null;
                                        });
        ZooKeeperConnectionRegistry clients = new ZooKeeperConnectionRegistry(1);
        return new ZooKeeperHead(
                coordination,
                clients,
                new FourLetterCommands(
                        new ZooKeeperServerStats(coordination, clients, "", Map.of(), Map::of)),
                SuperUsers.NONE,
                SaslUsers.NONE,
                new Admins(),
                new ReadOnlyModeTracker(coordination, clients),
                new SimClock(0));
    }

    /// Returns the error code of a read after the login.
    private static int readAs(String user, String address) {
        EmbeddedChannel channel =
                new EmbeddedChannel() {
                    @Override
                    protected SocketAddress remoteAddress0() {
                        return new InetSocketAddress(InetAddress.ofLiteral(address), 40_000);
                    }
                };
        ZooKeeperHead head = head();
        new ZooKeeperConnection(head).addHandlers(channel.pipeline());
        ByteBuf handshake = Unpooled.buffer().writeInt(0).writeLong(0).writeInt(10_000);
        send(channel, handshake.writeLong(0).writeInt(16).writeZero(16).writeBoolean(true));
        for (int i = 0; i < TICKS; i++) {
            head.readOnlyMode().tick();
        }
        channel.runPendingTasks();

        ByteBuf auth = Unpooled.buffer().writeInt(-4).writeInt(OpCode.AUTH).writeInt(0);
        send(channel, string(string(auth, "digest"), user + ":" + user));
        channel.runPendingTasks();
        channel.releaseOutbound();

        ByteBuf read = Unpooled.buffer().writeInt(1).writeInt(OpCode.GET_CHILDREN);
        send(channel, string(read, "/").writeBoolean(false));
        return channel.<ByteBuf>readOutbound().getInt(ERROR_POSITION);
    }

    private static ByteBuf string(ByteBuf out, String text) {
        return out.writeInt(text.length()).writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static void send(EmbeddedChannel channel, ByteBuf body) {
        channel.writeInbound(Unpooled.buffer().writeInt(body.readableBytes()).writeBytes(body));
    }

    @Test
    void guestLogsInOnlyFromThisMachine() {
        assertThat(readAs("guest", "127.0.0.1")).isEqualTo(ZooKeeperErrorCode.OK);
        assertThat(readAs("guest", "203.0.113.7")).isEqualTo(ZooKeeperErrorCode.NO_AUTH);
        assertThat(readAs("ann", "203.0.113.7")).isEqualTo(ZooKeeperErrorCode.OK);
    }
}

package io.mainstay.head.zookeeper;

import static io.mainstay.head.zookeeper.SimulatedZooKeeperServer.MS;
import static io.mainstay.head.zookeeper.SimulatedZooKeeperServer.SESSION_MS;
import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.head.zookeeper.wire.JuteWriter;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A simulated ZooKeeper client that fails over between nodes with its session and its watch, like
/// the Java client. It writes, reads and watches a register that it shares with other clients.
///
/// It checks that its reads never go back in time on any node, and that each watch event arrives
/// before any response that shows the change.
final class SimulatedWireClient {

    private static final String REGISTER = "/register";
    private static final long STEP = 20 * MS;
    private static final long HEARTBEAT = SESSION_MS * MS / 4;
    private static final long READ_TIMEOUT = SESSION_MS * MS * 2 / 3;
    private static final int EVENT_XID = -1;
    private static final int PING_XID = -2;
    private static final int SET_WATCHES_XID = -8;
    private static final int PASSWORD_BYTES = 16;
    private static final int MAX_REQUESTS = 4;

    /// Byte position in a `Stat`.
    private static final int MZXID_AT = Long.BYTES;

    private static final int VERSION_AT = 4 * Long.BYTES;

    private final SharedObservations shared;
    private final Supplier<List<SimulatedZooKeeperServer>> servers;
    private final RandomGenerator random;
    private final boolean canBeReadOnly;

    /// The outstanding requests, in order.
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    private @Nullable SimulatedZooKeeperServer server;
    private @Nullable SimulatedZooKeeperSocket socket;
    private boolean isConnected;

    /// Increases on reconnect, so that frames from an earlier connection are dropped.
    private int attempt;

    private long lastReceivedAt;
    private long nextHeartbeat;
    private long session;
    private byte[] password = new byte[PASSWORD_BYTES];

    /// The zxid of the last response, which the client sends to the next node.
    private long seenZxid;

    /// The zxid of the last register change that the client saw.
    private long registerZxid;

    private int xid;

    /// Whether the client expects an event for the next change after [#watchedZxid].
    private boolean isWatching;

    private long watchedZxid;

    /// The latest version that the client read by following its watch.
    int followedVersion = -1;

    int events;
    int readOnlyConnects;

    /// The state that all clients share.
    static final class SharedObservations {
        /// The highest version that any client has seen.
        int version = -1;

        /// Set when the clients stop writing.
        boolean isQuiet;
    }

    /// @param onResponse receives a successful response, positioned after its header
    private record Request(int xid, Consumer<ByteBuf> onResponse) {}

    SimulatedWireClient(
            SharedObservations shared,
            Supplier<List<SimulatedZooKeeperServer>> servers,
            RandomGenerator random) {
        this.shared = shared;
        this.servers = servers;
        this.random = random;
        this.canBeReadOnly = random.nextBoolean();
    }

    /// Runs one step at the simulated time `now`.
    void step(long now, BiConsumer<Long, Runnable> later) {
        if (socket == null) {
            if (random.nextInt(4) == 0) {
                connect(now);
            }
        } else if (server == null
                || !server.host.isAlive()
                || now - lastReceivedAt > READ_TIMEOUT) {
            disconnect();
        } else if (random.nextInt(200) == 0 && !shared.isQuiet) {
            disconnect();
        } else if (isConnected) {
            if (now >= nextHeartbeat) {
                nextHeartbeat = now + HEARTBEAT;
                send(PING_XID, OpCode.PING, out -> {});
            }
            if (requests.size() < MAX_REQUESTS) {
                sendNextRequest();
            }
        }
        later.accept(STEP, () -> step(now + STEP, later));
    }

    private void disconnect() {
        if (socket != null) {
            socket.drop();
        }
        socket = null;
        isConnected = false;
        attempt++;
        requests.clear();
    }

    private void connect(long now) {
        List<SimulatedZooKeeperServer> all = servers.get();
        SimulatedZooKeeperServer chosen =
                all.isEmpty() ? null : all.get(random.nextInt(all.size()));
        ZooKeeperHead head = chosen == null ? null : chosen.head();
        if (chosen == null || head == null) {
            return;
        }
        int own = ++attempt;
        lastReceivedAt = now;
        server = chosen;
        SimulatedZooKeeperSocket opened =
                new SimulatedZooKeeperSocket(
                        chosen.host,
                        head,
                        frame -> {
                            if (own == attempt) {
                                lastReceivedAt = chosen.host.nanos();
                                onFrame(frame);
                            }
                        },
                        () -> {
                            if (own == attempt) {
                                disconnect();
                            }
                        });
        socket = opened;
        opened.send(
                frame(
                        out ->
                                out.writeInt(0)
                                        .writeLong(seenZxid)
                                        .writeInt(SESSION_MS)
                                        .writeLong(session)
                                        .writeBuffer(password)
                                        .writeBool(canBeReadOnly)));
    }

    private static ByteBuf frame(Consumer<JuteWriter> record) {
        ByteBuf frame = Unpooled.buffer().writeInt(0);
        record.accept(new JuteWriter(frame));
        return frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    }

    private void send(int number, int type, Consumer<JuteWriter> record) {
        if (socket != null) {
            socket.send(
                    frame(
                            out -> {
                                out.writeInt(number).writeInt(type);
                                record.accept(out);
                            }));
        }
    }

    private void request(int type, Consumer<JuteWriter> record, Consumer<ByteBuf> response) {
        requests.add(new Request(++xid, response));
        send(xid, type, record);
    }

    private void onFrame(ByteBuf frame) {
        if (!isConnected) {
            onConnectResponse(frame);
            return;
        }
        int number = frame.readInt();
        long zxid = frame.readLong();
        int error = frame.readInt();
        if (number == EVENT_XID) {
            isWatching = false;
            events++;
        } else if (number != PING_XID) {
            require(zxid >= seenZxid, "an answer shows %x after %x", zxid, seenZxid);
            seenZxid = zxid;
            Request first = requests.remove();
            require(first.xid == number, "answer %d came in the place of %d", number, first.xid);
            if (error == ZooKeeperErrorCode.OK) {
                first.onResponse.accept(frame);
            }
        }
    }

    private void onConnectResponse(ByteBuf frame) {
        frame.skipBytes(Integer.BYTES);
        if (frame.readInt() == 0) {
            // The session has expired. The application starts over without any state.
            session = 0;
            password = new byte[PASSWORD_BYTES];
            seenZxid = 0;
            registerZxid = 0;
            isWatching = false;
            disconnect();
            return;
        }
        long id = frame.readLong();
        byte[] secret = new byte[frame.readInt()];
        frame.readBytes(secret);
        if (frame.readBoolean()) {
            readOnlyConnects++;
        } else {
            session = id;
            password = secret;
        }
        isConnected = true;
        if (isWatching) {
            requests.add(new Request(SET_WATCHES_XID, response -> {}));
            send(
                    SET_WATCHES_XID,
                    OpCode.SET_WATCHES,
                    out ->
                            out.writeLong(seenZxid)
                                    .writeStrings(List.of(REGISTER))
                                    .writeStrings(List.of())
                                    .writeStrings(List.of()));
        }
    }

    private void sendNextRequest() {
        if (!isWatching) {
            read(true, 0);
        }
        if (shared.isQuiet) {
            return;
        }
        switch (random.nextInt(8)) {
            case 0 -> write();
            case 1 -> read(false, 0);
            case 2 -> {
                int before = shared.version;
                // Sync fails on a partitioned node, and the read after it may then be stale.
                boolean[] synced = {false};
                request(
                        OpCode.SYNC,
                        out -> out.writeString(REGISTER),
                        response -> synced[0] = true);
                request(
                        OpCode.GET_DATA,
                        out -> out.writeString(REGISTER).writeBool(false),
                        response -> checkStat(stat(response), synced[0] ? before : -1));
            }
            default -> {}
        }
    }

    private void read(boolean watch, int min) {
        request(
                OpCode.GET_DATA,
                out -> out.writeString(REGISTER).writeBool(watch),
                response -> {
                    ByteBuf stat = stat(response);
                    checkStat(stat, min);
                    if (watch) {
                        isWatching = true;
                        watchedZxid = registerZxid;
                        followedVersion = version(stat);
                    }
                });
    }

    private void write() {
        int before = shared.version;
        if (before < 0) {
            request(
                    OpCode.CREATE_2,
                    out ->
                            out.writeString(REGISTER)
                                    .writeBuffer(new byte[1])
                                    .writeAcl(List.of(new Acl(Acl.ALL, AclIdentity.ANYONE)))
                                    .writeInt(0),
                    response -> shared.version = Math.max(0, shared.version));
        } else {
            request(
                    OpCode.SET_DATA,
                    out -> out.writeString(REGISTER).writeBuffer(new byte[1]).writeInt(-1),
                    response -> checkStat(response, before + 1));
        }
    }

    /// Skips the data and returns the stat after it.
    private static ByteBuf stat(ByteBuf response) {
        return response.skipBytes(Math.max(0, response.readInt()));
    }

    private static int version(ByteBuf stat) {
        return stat.getInt(stat.readerIndex() + VERSION_AT);
    }

    private void checkStat(ByteBuf stat, int min) {
        long zxid = stat.getLong(stat.readerIndex() + MZXID_AT);
        int version = version(stat);
        require(zxid >= registerZxid, "it saw %x, and then %x", registerZxid, zxid);
        require(version >= min, "version %d was told after %d", version, min);
        require(
                !isWatching || zxid <= watchedZxid,
                "an answer shows change %x, and the watch from %x on has not told it",
                zxid,
                watchedZxid);
        registerZxid = zxid;
        shared.version = Math.max(shared.version, version);
    }
}

package io.mainstay.head.zookeeper;

import static io.mainstay.head.zookeeper.SimulatedServer.MS;
import static io.mainstay.head.zookeeper.SimulatedServer.SESSION_MS;
import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Identity;
import io.mainstay.head.zookeeper.wire.ErrorCode;
import io.mainstay.head.zookeeper.wire.JuteWriter;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// A client of ZooKeeper that goes from node to node with its session and its watch, as the one in Java does. It changes and reads a register that it shares with others,
/// and follows it.
///
/// What it is shown never goes back in time, whichever node shows it. Of each change that it watches for it is told before any answer shows it.
final class SimulatedWireClient {

    private static final String REGISTER = "/register";
    private static final long STEP = 20 * MS;
    private static final long BEAT = SESSION_MS * MS / 4;
    private static final long SILENCE = SESSION_MS * MS * 2 / 3;
    private static final int EVENT_XID = -1;
    private static final int PING_XID = -2;
    private static final int SET_WATCHES_XID = -8;
    private static final int PASSWORD_BYTES = 16;
    private static final int MOST_REQUESTS = 4;

    /// In a `Stat`.
    private static final int MZXID_AT = Long.BYTES;

    private static final int VERSION_AT = 4 * Long.BYTES;

    private final Shared shared;
    private final Supplier<List<SimulatedServer>> servers;
    private final RandomGenerator random;
    private final boolean canOnlyRead;

    /// Requests without an answer, in order.
    private final ArrayDeque<Request> requests = new ArrayDeque<>();

    private @Nullable SimulatedServer server;
    private @Nullable SimulatedLine line;
    private boolean isConnected;

    /// What comes of an earlier connection is nobody's.
    private int attempt;

    private long heardAt;
    private long nextBeat;
    private long session;
    private byte[] password = new byte[PASSWORD_BYTES];

    /// Of the last answer: it tells the next node so.
    private long seenZxid;

    /// The change of the register that it saw last.
    private long registerZxid;

    private int xid;

    /// It is to be told of the next change after [#watchedZxid].
    private boolean watches;

    private long watchedZxid;

    /// What its watch has led it to.
    int followed = -1;

    int events;
    int onlyRead;

    /// What all clients know together.
    static final class Shared {
        /// The highest version that somebody was told.
        int version = -1;

        /// Nobody changes anything any more.
        boolean isQuiet;
    }

    /// @param answer of a good answer, behind its header
    private record Request(int xid, Consumer<ByteBuf> answer) {}

    SimulatedWireClient(
            Shared shared, Supplier<List<SimulatedServer>> servers, RandomGenerator random) {
        this.shared = shared;
        this.servers = servers;
        this.random = random;
        this.canOnlyRead = random.nextBoolean();
    }

    /// `now` is when it happens.
    void step(long now, BiConsumer<Long, Runnable> later) {
        if (line == null) {
            if (random.nextInt(4) == 0) {
                connect(now);
            }
        } else if (server == null || !server.host.isAlive() || now - heardAt > SILENCE) {
            leave();
        } else if (random.nextInt(200) == 0 && !shared.isQuiet) {
            leave();
        } else if (isConnected) {
            if (now >= nextBeat) {
                nextBeat = now + BEAT;
                send(PING_XID, OpCode.PING, out -> {});
            }
            if (requests.size() < MOST_REQUESTS) {
                ask();
            }
        }
        later.accept(STEP, () -> step(now + STEP, later));
    }

    private void leave() {
        if (line != null) {
            line.drop();
        }
        line = null;
        isConnected = false;
        attempt++;
        requests.clear();
    }

    private void connect(long now) {
        List<SimulatedServer> all = servers.get();
        SimulatedServer chosen = all.isEmpty() ? null : all.get(random.nextInt(all.size()));
        ZooKeeperHead head = chosen == null ? null : chosen.head();
        if (chosen == null || head == null) {
            return;
        }
        int own = ++attempt;
        heardAt = now;
        server = chosen;
        SimulatedLine opened =
                new SimulatedLine(
                        chosen.host,
                        head,
                        frame -> {
                            if (own == attempt) {
                                heardAt = chosen.host.nanos();
                                take(frame);
                            }
                        },
                        () -> {
                            if (own == attempt) {
                                leave();
                            }
                        });
        line = opened;
        opened.send(
                frame(
                        out ->
                                out.number(0)
                                        .longNumber(seenZxid)
                                        .number(SESSION_MS)
                                        .longNumber(session)
                                        .bytes(password)
                                        .flag(canOnlyRead)));
    }

    private static ByteBuf frame(Consumer<JuteWriter> record) {
        ByteBuf frame = Unpooled.buffer().writeInt(0);
        record.accept(new JuteWriter(frame));
        return frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    }

    private void send(int number, int type, Consumer<JuteWriter> record) {
        if (line != null) {
            line.send(
                    frame(
                            out -> {
                                out.number(number).number(type);
                                record.accept(out);
                            }));
        }
    }

    private void request(int type, Consumer<JuteWriter> record, Consumer<ByteBuf> answer) {
        requests.add(new Request(++xid, answer));
        send(xid, type, record);
    }

    private void take(ByteBuf frame) {
        if (!isConnected) {
            welcomed(frame);
            return;
        }
        int number = frame.readInt();
        long zxid = frame.readLong();
        int error = frame.readInt();
        if (number == EVENT_XID) {
            watches = false;
            events++;
        } else if (number != PING_XID) {
            require(zxid >= seenZxid, "an answer shows %x after %x", zxid, seenZxid);
            seenZxid = zxid;
            Request first = requests.remove();
            require(first.xid == number, "answer %d came in the place of %d", number, first.xid);
            if (error == ErrorCode.OK) {
                first.answer.accept(frame);
            }
        }
    }

    private void welcomed(ByteBuf frame) {
        frame.skipBytes(Integer.BYTES);
        if (frame.readInt() == 0) {
            // The session is over. An application begins anew, and knows nothing.
            session = 0;
            password = new byte[PASSWORD_BYTES];
            seenZxid = 0;
            registerZxid = 0;
            watches = false;
            leave();
            return;
        }
        long id = frame.readLong();
        byte[] secret = new byte[frame.readInt()];
        frame.readBytes(secret);
        if (frame.readBoolean()) {
            onlyRead++;
        } else {
            session = id;
            password = secret;
        }
        isConnected = true;
        if (watches) {
            requests.add(new Request(SET_WATCHES_XID, answer -> {}));
            send(
                    SET_WATCHES_XID,
                    OpCode.SET_WATCHES,
                    out ->
                            out.longNumber(seenZxid)
                                    .texts(List.of(REGISTER))
                                    .texts(List.of())
                                    .texts(List.of()));
        }
    }

    private void ask() {
        if (!watches) {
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
                // It fails where the node has lost the others, and the read behind it shows less.
                boolean[] synced = {false};
                request(OpCode.SYNC, out -> out.text(REGISTER), answer -> synced[0] = true);
                request(
                        OpCode.GET_DATA,
                        out -> out.text(REGISTER).flag(false),
                        answer -> shown(stat(answer), synced[0] ? before : -1));
            }
            default -> {}
        }
    }

    private void read(boolean watch, int least) {
        request(
                OpCode.GET_DATA,
                out -> out.text(REGISTER).flag(watch),
                answer -> {
                    ByteBuf stat = stat(answer);
                    shown(stat, least);
                    if (watch) {
                        watches = true;
                        watchedZxid = registerZxid;
                        followed = version(stat);
                    }
                });
    }

    private void write() {
        int before = shared.version;
        if (before < 0) {
            request(
                    OpCode.CREATE_2,
                    out ->
                            out.text(REGISTER)
                                    .bytes(new byte[1])
                                    .access(List.of(new Acl(Acl.ALL, Identity.ANYONE)))
                                    .number(0),
                    answer -> shared.version = Math.max(0, shared.version));
        } else {
            request(
                    OpCode.SET_DATA,
                    out -> out.text(REGISTER).bytes(new byte[1]).number(-1),
                    answer -> shown(answer, before + 1));
        }
    }

    /// Behind the data.
    private static ByteBuf stat(ByteBuf answer) {
        return answer.skipBytes(Math.max(0, answer.readInt()));
    }

    private static int version(ByteBuf stat) {
        return stat.getInt(stat.readerIndex() + VERSION_AT);
    }

    private void shown(ByteBuf stat, int least) {
        long zxid = stat.getLong(stat.readerIndex() + MZXID_AT);
        int version = version(stat);
        require(zxid >= registerZxid, "it saw %x, and then %x", registerZxid, zxid);
        require(version >= least, "version %d was told after %d", version, least);
        require(
                !watches || zxid <= watchedZxid,
                "an answer shows change %x, and the watch from %x on has not told it",
                zxid,
                watchedZxid);
        registerZxid = zxid;
        shared.version = Math.max(shared.version, version);
    }
}

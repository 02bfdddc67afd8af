package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.SessionWriter;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.watch.WatchKind;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.coordination.watch.WatchManager.ResumedWatches;
import io.mainstay.head.zookeeper.ReplyOrder.PendingRequest;
import io.mainstay.head.zookeeper.wire.JuteReader;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperErrorCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperFrameDecoder.OversizedRequest;
import io.netty.buffer.ByteBuf;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Dispatches the requests of a client that has a session. Confined to the connection's event loop.
final class ZooKeeperRequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperRequestHandler.class);

    private final ZooKeeperConnection connection;

    /// Serves the requests about the session, which are the same in every namespace.
    private final Coordination coordination;

    private final NamespaceBinding binding;
    private final ZooKeeperReplyEncoder replies;
    private final ZnodeReadHandler reads;
    private final SubtreeTraffic.Recorder traffic;

    /// Replaced when the connection is bound to a namespace, which is before its first write.
    private SessionWriter writer;

    private boolean isWriterBound;

    /// Wakes the connection, so that it retries its waiting requests.
    private final Runnable onCapacity;

    ZooKeeperRequestHandler(
            ZooKeeperConnection connection, Coordination coordination, SubtreeTraffic subtrees) {
        this.connection = connection;
        this.coordination = coordination;
        this.binding = connection.binding();
        this.replies = connection.replies();
        SessionOutcome.Open session = connection.session();
        this.writer = coordination.writer(session.session(), session.generation());
        this.onCapacity = () -> connection.execute(() -> {});
        this.traffic = subtrees.new Recorder(() -> binding.coordination().namespace());
        this.reads =
                new ZnodeReadHandler(
                        this::watches,
                        connection,
                        replies,
                        () -> connection.authentication().identities(),
                        traffic);
    }

    /// Returns whether the tree accepts a write now. If not, the connection is woken when it does.
    boolean mayWrite(int bytes) {
        return writer.hasCapacity(bytes, onCapacity);
    }

    private long zxid() {
        return binding.coordination().tree().zxid();
    }

    private WatchManager watches() {
        return binding.coordination().watches();
    }

    /// Handles one request. The caller keeps ownership of the frame.
    ///
    /// @throws MalformedRecordException if the request header is malformed
    void handle(ByteBuf frame) throws MalformedRecordException {
        coordination.touchSession(connection.session().session());
        int bytes = frame.readableBytes();
        JuteReader in = new JuteReader(frame);
        int xid = in.readInt();
        int type = in.readInt();
        connection.stats().received(type, xid);
        try {
            handle(xid, type, bytes, in);
        } catch (MalformedRecordException malformed) {
            LOG.info(
                    "Malformed request from {} with opcode {}: {}",
                    connection,
                    type,
                    malformed.getMessage());
            reject(xid, type, ZooKeeperErrorCode.MARSHALLING);
        }
    }

    private void respond(Supplier<ByteBuf> response) {
        connection.order().submitRead(response);
    }

    /// Queues a response that exposes tree state. A client without read permission gets `NO_AUTH`
    /// instead.
    private void respondIfAuthorized(int xid, Supplier<ByteBuf> response) {
        binding.beforeZnodeRequest();
        respond(
                () ->
                        binding.canRead()
                                ? response.get()
                                : replies.headerOnly(xid, zxid(), ZooKeeperErrorCode.NO_AUTH));
    }

    private void handle(int xid, int type, int bytes, JuteReader in)
            throws MalformedRecordException {
        if (connection.isReadOnly() && handleInReadOnlyMode(xid, type)) {
            return;
        }
        if (ZnodeWriteRequest.isSingleWrite(type) || type == OpCode.MULTI) {
            write(xid, bytes, ZnodeWriteRequest.decode(type, in));
            return;
        }
        Supplier<ByteBuf> read = reads.decode(xid, type, in);
        if (read != null) {
            respondIfAuthorized(xid, read);
            return;
        }
        switch (type) {
            case OpCode.PING -> ping(xid);
            case OpCode.CLOSE_SESSION -> closeSession(xid);
            case OpCode.SYNC -> sync(xid, in.readString());
            case OpCode.AUTH -> {
                binding.onLoginRequest();
                connection.authentication().handleAuth(xid, in);
            }
            case OpCode.SASL -> {
                binding.onLoginRequest();
                connection.authentication().handleSasl(xid, in);
            }
            case OpCode.SET_WATCHES, OpCode.SET_WATCHES_2 ->
                    setWatches(xid, type == OpCode.SET_WATCHES_2, in);
            case OpCode.ADD_WATCH -> addWatch(xid, in.readString(), in.readInt());
            case OpCode.CHECK_WATCHES, OpCode.REMOVE_WATCHES ->
                    removeWatch(xid, type == OpCode.REMOVE_WATCHES, in.readString(), in.readInt());
            case OpCode.GET_EPHEMERALS -> ephemerals(xid, in.readString());
            case OpCode.WHO_AM_I -> respond(() -> whoAmI(xid));
            case OpCode.RECONFIG -> {
                LOG.warn(
                        "Rejected reconfig from {}: change the members with 'mainstay cluster invite' and 'mainstay cluster remove'",
                        connection);
                respond(
                        () ->
                                replies.headerOnly(
                                        xid, zxid(), ZooKeeperErrorCode.RECONFIG_DISABLED));
            }
            default -> {
                LOG.info("Disconnecting {}: unknown opcode {}", connection, type);
                connection.sendAndClose(
                        replies.headerOnly(xid, zxid(), ZooKeeperErrorCode.UNIMPLEMENTED));
            }
        }
    }

    /// Handles the requests that behave differently in read-only mode. Returns false for all
    /// others.
    private boolean handleInReadOnlyMode(int xid, int type) {
        if (type == OpCode.PING) {
            connection.send(
                    replies.headerOnly(
                            xid, ZooKeeperReplyEncoder.ZXID_AT_SEND_TIME, ZooKeeperErrorCode.OK),
                    0);
        } else if (type == OpCode.CLOSE_SESSION) {
            connection.sendAndClose(replies.headerOnly(xid, zxid(), ZooKeeperErrorCode.OK));
        } else if (ZnodeWriteRequest.isSingleWrite(type)
                || type == OpCode.MULTI
                || type == OpCode.SYNC) {
            respond(() -> replies.headerOnly(xid, zxid(), ZooKeeperErrorCode.NOT_READ_ONLY));
        } else {
            return false;
        }
        return true;
    }

    void rejectTooLarge(OversizedRequest oversized) {
        LOG.warn(
                "Rejected request from {} with opcode {}: {} bytes, above coordination.max-request-bytes ({})",
                connection,
                oversized.type(),
                oversized.bytes(),
                coordination.limits().requestBytes());
        reject(oversized.xid(), oversized.type(), ZooKeeperErrorCode.BAD_ARGUMENTS);
    }

    /// Responds with an error, or closes the connection if the client would not notice one: clients
    /// ignore the response to `SetWatches` and `auth`, and would carry on without their watches or
    /// their identity.
    private void reject(int xid, int type, int error) {
        if (type == OpCode.SET_WATCHES || type == OpCode.SET_WATCHES_2 || type == OpCode.AUTH) {
            connection.close();
        } else {
            respond(() -> replies.headerOnly(xid, zxid(), error));
        }
    }

    private void write(int xid, int bytes, ZnodeWriteRequest writeRequest) {
        if (writeRequest.changes().isEmpty()) {
            respond(
                    () ->
                            replies.success(
                                    xid,
                                    zxid(),
                                    out -> out.writeInt(-1).writeBool(true).writeInt(-1)));
            return;
        }
        binding.beforeZnodeRequest();
        connection.order().submitWrite(bytes, request -> write(xid, writeRequest, request));
    }

    private void write(int xid, ZnodeWriteRequest writeRequest, PendingRequest request) {
        if (!binding.canWrite()) {
            request.complete(
                    replies.headerOnly(
                            xid,
                            ZooKeeperReplyEncoder.ZXID_AT_SEND_TIME,
                            ZooKeeperErrorCode.NO_AUTH));
            return;
        }
        if (!isWriterBound) {
            isWriterBound = true;
            SessionOutcome.Open session = connection.session();
            writer = binding.coordination().writer(session.session(), session.generation());
        }
        writer.write(
                connection.authentication().identities(),
                writeRequest.changes(),
                outcome ->
                        connection.execute(
                                () -> onWriteOutcome(xid, writeRequest, outcome, request)));
    }

    private void onWriteOutcome(
            int xid, ZnodeWriteRequest writeRequest, WriteOutcome outcome, PendingRequest request) {
        if (ZnodeWriteRequest.closesConnection(outcome)) {
            connection.close();
        } else {
            traffic.onWritten(writeRequest.changes(), outcome.results());
            request.complete(writeRequest.encodeResponse(xid, outcome, replies));
        }
    }

    /// Responds out of order, which is safe because clients match a ping response by its xid alone.
    /// A write that waits for a new leader therefore does not make the client time out. A node that
    /// cannot confirm the session closes the connection.
    private void ping(int xid) {
        if (binding.closeIfHomeChanged()) {
            return;
        }
        coordination.heartbeat(
                connection.session().session(),
                isAlive -> {
                    if (isAlive) {
                        connection.execute(
                                () ->
                                        connection.send(
                                                replies.headerOnly(
                                                        xid,
                                                        ZooKeeperReplyEncoder.ZXID_AT_SEND_TIME,
                                                        ZooKeeperErrorCode.OK),
                                                0));
                    } else {
                        connection.onSessionLost();
                    }
                });
    }

    private void closeSession(int xid) {
        SessionOutcome.Open session = connection.session();
        connection
                .order()
                .submitExclusive(
                        request -> {
                            connection.markClosing();
                            coordination.closeSession(
                                    session.session(),
                                    session.generation(),
                                    outcome ->
                                            connection.execute(
                                                    () -> onSessionClosed(xid, outcome)));
                        });
    }

    private void onSessionClosed(int xid, WriteOutcome outcome) {
        if (ZnodeWriteRequest.closesConnection(outcome)) {
            connection.close();
        } else {
            connection.sendAndClose(replies.headerOnly(xid, outcome.zxid(), ZooKeeperErrorCode.OK));
        }
    }

    private void sync(int xid, String path) {
        connection
                .order()
                .submitAsync(
                        request ->
                                coordination.sync(
                                        () ->
                                                connection.execute(
                                                        () -> onSynced(xid, path, request)),
                                        reason -> connection.onSessionLost()));
    }

    private void onSynced(int xid, String path, PendingRequest request) {
        request.complete(
                replies.success(
                        xid,
                        ZooKeeperReplyEncoder.ZXID_AT_SEND_TIME,
                        out -> out.writeString(path)));
    }

    private void setWatches(int xid, boolean includesPersistent, JuteReader in)
            throws MalformedRecordException {
        long lastSeenZxid = in.readLong();
        List<String> data = in.readStrings();
        List<String> exists = in.readStrings();
        List<String> children = in.readStrings();
        ResumedWatches resumed =
                new ResumedWatches(
                        lastSeenZxid,
                        data,
                        exists,
                        children,
                        includesPersistent ? in.readStrings() : List.of(),
                        includesPersistent ? in.readStrings() : List.of());
        binding.beforeZnodeRequest();
        respond(() -> setWatches(xid, resumed));
    }

    private ByteBuf setWatches(int xid, ResumedWatches resumed) {
        if (!watches().hasRoom(resumed, connection)) {
            LOG.warn(
                    "Disconnecting {}: cannot restore its watches, the memory pool znode-watches is full",
                    connection);
            connection.onSessionLost();
            return replies.headerOnly(xid, zxid(), ZooKeeperErrorCode.BAD_ARGUMENTS);
        }
        if (binding.canRead()) {
            List<AclIdentity> identities = connection.authentication().identities();
            long zxid =
                    watches()
                            .restoreWatches(
                                    resumed,
                                    connection,
                                    node -> node.acl().allows(Acl.READ, identities))
                            .zxid();
            return replies.headerOnly(xid, zxid, ZooKeeperErrorCode.OK);
        }
        // Clients ignore this error, see reject.
        LOG.info(
                "Disconnecting {}: cannot restore its watches without read permission", connection);
        connection.onSessionLost();
        return replies.headerOnly(xid, zxid(), ZooKeeperErrorCode.NO_AUTH);
    }

    private void addWatch(int xid, String path, int mode) {
        if (mode < 0 || mode > 1) {
            respond(() -> replies.headerOnly(xid, zxid(), ZooKeeperErrorCode.BAD_ARGUMENTS));
            return;
        }
        WatchKind kind = mode == 0 ? WatchKind.PERSISTENT : WatchKind.RECURSIVE;
        respondIfAuthorized(
                xid,
                () ->
                        !watches().hasRoom(path, connection)
                                ? reads.rejectWatch(xid, path)
                                : replies.success(
                                        xid,
                                        watches().add(path, kind, connection).zxid(),
                                        // Clients expect an error record with the code OK here.
                                        out -> out.writeInt(ZooKeeperErrorCode.OK)));
    }

    private void removeWatch(int xid, boolean remove, String path, int type) {
        Set<WatchKind> kinds =
                switch (type) {
                    case 1 -> EnumSet.of(WatchKind.CHILDREN);
                    case 2 -> EnumSet.of(WatchKind.DATA);
                    case 3 -> EnumSet.allOf(WatchKind.class);
                    case 4 -> EnumSet.of(WatchKind.PERSISTENT);
                    case 5 -> EnumSet.of(WatchKind.RECURSIVE);
                    default -> EnumSet.noneOf(WatchKind.class);
                };
        respond(
                () -> {
                    boolean found =
                            remove
                                    ? watches().remove(path, kinds, connection)
                                    : watches().has(path, kinds, connection);
                    return replies.headerOnly(
                            xid,
                            zxid(),
                            found ? ZooKeeperErrorCode.OK : ZooKeeperErrorCode.NO_WATCHER);
                });
    }

    private void ephemerals(int xid, String prefix) {
        binding.beforeZnodeRequest();
        connection
                .order()
                .submitAsync(
                        request ->
                                coordination.ephemerals(
                                        connection.session().session(),
                                        paths ->
                                                connection.execute(
                                                        () ->
                                                                request.complete(
                                                                        ephemerals(
                                                                                xid, prefix,
                                                                                paths)))));
    }

    private ByteBuf ephemerals(int xid, String prefix, List<String> paths) {
        if (!binding.canRead()) {
            return replies.headerOnly(
                    xid, ZooKeeperReplyEncoder.ZXID_AT_SEND_TIME, ZooKeeperErrorCode.NO_AUTH);
        }
        List<String> matching = paths.stream().filter(path -> path.startsWith(prefix)).toList();
        return replies.success(
                xid, ZooKeeperReplyEncoder.ZXID_AT_SEND_TIME, out -> out.writeStrings(matching));
    }

    private ByteBuf whoAmI(int xid) {
        List<AclIdentity> identities = connection.authentication().authenticated();
        return replies.success(
                xid,
                zxid(),
                out -> {
                    out.writeInt(identities.size());
                    for (AclIdentity identity : identities) {
                        int colon =
                                identity.scheme().equals("digest")
                                        ? identity.id().indexOf(':')
                                        : -1;
                        out.writeString(identity.scheme())
                                .writeString(
                                        colon < 0
                                                ? identity.id()
                                                : identity.id().substring(0, colon));
                    }
                });
    }
}

package io.mainstay.head.zookeeper;

import io.mainstay.common.memory.HeapLimit;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.coordination.watch.WatchManager;
import io.mainstay.coordination.watch.ZnodeWatcher;
import io.mainstay.head.zookeeper.wire.JuteReader;
import io.mainstay.head.zookeeper.wire.JuteWriter;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperErrorCode;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Handles read requests. Each is decoded immediately and executed later in request order, against
/// one version of the tree.
final class ZnodeReadHandler {

    private static final Logger LOG = LoggerFactory.getLogger(ZnodeReadHandler.class);

    /// Max size of a response, above the largest znode. A small request can name one znode thousands
    /// of times, or one with very many children.
    private static final int MAX_RESPONSE_BYTES = HeapLimit.ZNODE_RESPONSE.intValue();

    private final Supplier<WatchManager> watches;
    private final ZnodeWatcher watcher;
    private final ZooKeeperReplyEncoder replies;
    private final Supplier<List<AclIdentity>> identities;
    private final SubtreeTraffic.Recorder traffic;
    private boolean hasRejectedWatch;

    /// @param watches supplies those of the client's namespace
    /// @param watcher the owner of the watches that reads set
    /// @param identities the client's authenticated identities
    ZnodeReadHandler(
            Supplier<WatchManager> watches,
            ZnodeWatcher watcher,
            ZooKeeperReplyEncoder replies,
            Supplier<List<AclIdentity>> identities,
            SubtreeTraffic.Recorder traffic) {
        this.watches = watches;
        this.watcher = watcher;
        this.replies = replies;
        this.identities = identities;
        this.traffic = traffic;
    }

    /// A read of one znode: the required permissions and the encoder of its result.
    ///
    /// @param listBytes the size of a list of children
    private record ReadOperation(int permissions, long listBytes, Consumer<JuteWriter> encoder) {
        ReadOperation(int permissions, Consumer<JuteWriter> encoder) {
            this(permissions, 0, encoder);
        }
    }

    /// Decodes a read request and returns a supplier that executes it. Returns `null` if `type` is
    /// not a read.
    @Nullable Supplier<ByteBuf> decode(int xid, int type, JuteReader in)
            throws MalformedRecordException {
        return switch (type) {
            case OpCode.EXISTS, OpCode.GET_DATA, OpCode.GET_CHILDREN, OpCode.GET_CHILDREN_2 -> {
                String path = in.readString();
                boolean watch = in.readBool();
                yield () ->
                        watch && !watches.get().hasRoom(path, watcher)
                                ? rejectWatch(xid, path)
                                : respond(xid, type, path, read(type, path, watch));
            }
            case OpCode.GET_ACL, OpCode.GET_ALL_CHILDREN_NUMBER -> {
                String path = in.readString();
                yield () -> respond(xid, type, path, watches.get().tree());
            }
            case OpCode.MULTI_READ -> {
                List<MultiReadOp> ops = decodeMultiRead(in);
                yield () -> respond(xid, ops);
            }
            default -> null;
        };
    }

    /// Returns the error for a watch that has no memory. Logs only a connection's first.
    ByteBuf rejectWatch(int xid, String path) {
        if (!hasRejectedWatch) {
            hasRejectedWatch = true;
            LOG.warn(
                    "Rejected a watch from {} on {}: the memory pool znode-watches is full",
                    watcher,
                    path);
        }
        return replies.headerOnly(
                xid, watches.get().tree().zxid(), ZooKeeperErrorCode.BAD_ARGUMENTS);
    }

    private ZnodeTree read(int type, String path, boolean watch) {
        if (!watch) {
            return watches.get().tree();
        }
        Predicate<Znode> canRead = node -> allows(node, Acl.READ);
        return switch (type) {
            case OpCode.EXISTS -> watches.get().exists(path, watcher, canRead);
            case OpCode.GET_DATA -> watches.get().readData(path, watcher, canRead);
            default -> watches.get().readChildren(path, watcher, canRead);
        };
    }

    private ByteBuf respond(int xid, int type, String path, ZnodeTree tree) {
        Znode node = tree.find(path);
        if (node == null) {
            return replies.headerOnly(xid, tree.zxid(), ZooKeeperErrorCode.NO_NODE);
        }
        ReadOperation operation = operation(type, path, node, tree);
        if (!allows(node, operation.permissions)) {
            return replies.headerOnly(xid, tree.zxid(), ZooKeeperErrorCode.NO_AUTH);
        }
        return operation.listBytes > MAX_RESPONSE_BYTES
                ? rejectLarge(xid, tree, "getChildren", path)
                : replies.success(xid, tree.zxid(), out -> encode(out, path, operation));
    }

    private ByteBuf rejectLarge(int xid, ZnodeTree tree, String request, String target) {
        LOG.warn(
                "Rejected {} from {} for {}: the response exceeds {} bytes",
                request,
                watcher,
                target,
                MAX_RESPONSE_BYTES);
        return replies.headerOnly(xid, tree.zxid(), ZooKeeperErrorCode.BAD_ARGUMENTS);
    }

    private void encode(JuteWriter out, String path, ReadOperation operation) {
        int start = out.bytesWritten();
        out.reserve((int) operation.listBytes);
        operation.encoder.accept(out);
        traffic.onRead(path, out.bytesWritten() - start);
    }

    private boolean allows(Znode node, int permissions) {
        return node.acl().allows(permissions, identities.get());
    }

    private ReadOperation operation(int type, String path, Znode node, ZnodeTree tree) {
        return switch (type) {
            case OpCode.EXISTS -> new ReadOperation(Acl.READ, out -> out.writeStat(node));
            case OpCode.GET_DATA ->
                    new ReadOperation(Acl.READ, out -> out.writeData(node).writeStat(node));
            case OpCode.GET_CHILDREN ->
                    new ReadOperation(
                            Acl.READ,
                            JuteWriter.bytesOf(node.children()),
                            out -> out.writeChildNames(node.children()));
            case OpCode.GET_CHILDREN_2 ->
                    new ReadOperation(
                            Acl.READ,
                            JuteWriter.bytesOf(node.children()),
                            out -> out.writeChildNames(node.children()).writeStat(node));
            case OpCode.GET_ACL ->
                    new ReadOperation(
                            Acl.READ | Acl.ADMIN,
                            out -> out.writeAcl(redactAcl(node.acl())).writeStat(node));
            default -> {
                int[] count = {-1};
                tree.walk(path, (at, below) -> count[0]++);
                yield new ReadOperation(Acl.READ, out -> out.writeInt(count[0]));
            }
        };
    }

    /// Hides the password hashes from clients without the ADMIN permission.
    private List<Acl> redactAcl(ZnodeAcl access) {
        if (access.allows(Acl.ADMIN, identities.get())) {
            return access.entries();
        }
        List<Acl> redacted = new ArrayList<>();
        for (Acl entry : access.entries()) {
            AclIdentity id = entry.identity();
            int colon = id.id().lastIndexOf(':');
            redacted.add(
                    id.scheme().equals("digest") && colon >= 0
                            ? new Acl(
                                    entry.permissions(),
                                    new AclIdentity("digest", id.id().substring(0, colon) + ":x"))
                            : entry);
        }
        return redacted;
    }

    /// One operation of a multi-read, which reads several znodes atomically.
    private record MultiReadOp(int type, String path) {}

    private static List<MultiReadOp> decodeMultiRead(JuteReader in)
            throws MalformedRecordException {
        List<MultiReadOp> ops = new ArrayList<>();
        while (true) {
            int type = in.readInt();
            boolean done = in.readBool();
            in.readInt();
            if (done) {
                return ops;
            }
            if (type != OpCode.GET_DATA && type != OpCode.GET_CHILDREN) {
                throw new MalformedRecordException(
                        "opcode " + type + " is not allowed in a multiRead");
            }
            ops.add(new MultiReadOp(type, in.readString()));
            in.readBool();
        }
    }

    private ByteBuf respond(int xid, List<MultiReadOp> ops) {
        ZnodeTree tree = watches.get().tree();
        boolean[] fits = {true};
        ByteBuf response =
                replies.success(
                        xid,
                        tree.zxid(),
                        out -> {
                            for (MultiReadOp op : ops) {
                                fits[0] =
                                        fits[0]
                                                && respond(out, op, tree)
                                                && out.bytesWritten() <= MAX_RESPONSE_BYTES;
                            }
                            out.writeInt(-1).writeBool(true).writeInt(-1);
                        });
        if (fits[0]) {
            return response;
        }
        response.release();
        return rejectLarge(xid, tree, "multiRead", ops.size() + " znodes");
    }

    /// Returns false if a list of children would exceed the limit.
    private boolean respond(JuteWriter out, MultiReadOp op, ZnodeTree tree) {
        Znode node = tree.find(op.path);
        if (node == null || !allows(node, Acl.READ)) {
            int error = node == null ? ZooKeeperErrorCode.NO_NODE : ZooKeeperErrorCode.NO_AUTH;
            out.writeInt(OpCode.ERROR).writeBool(false).writeInt(error).writeInt(error);
            return true;
        }
        ReadOperation operation = operation(op.type, op.path, node, tree);
        if (out.bytesWritten() + operation.listBytes > MAX_RESPONSE_BYTES) {
            return false;
        }
        out.writeInt(op.type).writeBool(false).writeInt(0);
        encode(out, op.path, operation);
        return true;
    }
}

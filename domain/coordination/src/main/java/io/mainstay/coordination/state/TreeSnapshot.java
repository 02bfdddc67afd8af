package io.mainstay.coordination.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.TreeBuilder;
import io.mainstay.coordination.tree.TreeChange;
import io.mainstay.coordination.tree.TreeCursor;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeAcl;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.kernel.group.StateMachine.FrozenState;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Encodes and decodes the snapshot of a tree and its sessions.
///
/// ```
/// zxid · session count · sessions · locks and counters · filters · znode count
///      · znodes, parents first, siblings by name
///      · namespace count · other namespaces
/// namespace: name · session count · session ids · locks and counters · filters
///      · znode count · znodes
/// znode: depth · name · data · ACL · owner · zxids · times · versions
/// ```
/// An ACL is written in full at its first occurrence, and referenced by its 1-based index after
/// that. The tree is immutable, so it can be written while the machine applies further commands.
/// Version 1 has no locks; version 2 has no filters; version 3 has only `default`.
final class TreeSnapshot {

    static final int VERSION = 4;
    private static final int WITHOUT_NAMESPACES = 3;
    private static final int WITHOUT_FILTERS = 2;

    private static final int CHUNK_BYTES = 64 << 10;

    private TreeSnapshot() {}

    /// Serializes the mutable state now and the immutable tree later. Sessions and locks are small
    /// compared with the tree.
    static FrozenState freeze(
            Collection<SessionState> sessions,
            NamespaceState base,
            Collection<NamespaceState> others) {
        FieldWriter out = new FieldWriter(CHUNK_BYTES);
        out.number(base.tree.zxid()).number(sessions.size());
        for (SessionState session : sessions) {
            out.number(session.id)
                    .bytes(session.password)
                    .number(session.timeoutMs)
                    .number(session.generation);
        }
        List<FrozenState> parts = new ArrayList<>();
        parts.add(freeze(out, base));
        ByteBuffer count = new FieldWriter(8).number(others.size()).finish();
        parts.add(sink -> sink.write(count.duplicate()));
        Map<String, List<SessionState>> byNamespace =
                sessions.stream().collect(Collectors.groupingBy(session -> session.namespace));
        for (NamespaceState state : others) {
            List<SessionState> own = byNamespace.getOrDefault(state.name(), List.of());
            FieldWriter header = new FieldWriter(256).text(state.name()).number(own.size());
            own.forEach(session -> header.number(session.id));
            parts.add(freeze(header, state));
        }
        return sink -> parts.forEach(part -> part.snapshot(sink));
    }

    /// Appends the contents of one namespace to `out`.
    private static FrozenState freeze(FieldWriter out, NamespaceState state) {
        state.locks.write(out);
        state.filters.write(out);
        ZnodeTree tree = state.tree;
        ByteBuffer header = out.number(tree.count()).finish();
        return sink -> {
            sink.write(header.duplicate());
            FieldWriter znodes = new FieldWriter(CHUNK_BYTES + 1024);
            Map<ZnodeAcl, Integer> acls = new HashMap<>();
            TreeCursor cursor = new TreeCursor(ZnodePath.ROOT, tree.root());
            for (Znode node = cursor.next(); node != null; node = cursor.next()) {
                write(node, cursor.depth(), znodes, acls, sink);
            }
            sink.write(znodes.finish());
        };
    }

    private static void write(
            Znode node,
            int depth,
            FieldWriter out,
            Map<ZnodeAcl, Integer> acls,
            SnapshotSink sink) {
        out.number(depth).text(node.name());
        if (node.hasData()) {
            node.readData(out::presentBytes);
        } else {
            out.bytesOrNull(null);
        }
        Integer aclIndex = acls.get(node.acl());
        out.number(aclIndex == null ? 0 : aclIndex);
        if (aclIndex == null) {
            acls.put(node.acl(), acls.size() + 1);
            Acl.CODEC.writeAll(out, node.acl().entries());
        }
        // A negative owner takes ten bytes, but few znodes have one.
        out.number(node.owner())
                .number(node.czxid())
                .number(node.mzxid())
                .number(node.pzxid())
                .number(node.ctimeMs())
                .number(node.mtimeMs())
                .number(node.version())
                .number(node.aclVersion())
                .number(node.createdChildren());
        if (out.bytesWritten() >= CHUNK_BYTES) {
            sink.write(out.take());
        }
    }

    /// Fills `sessions` and the namespaces, which must be empty.
    ///
    /// @param others returns the namespace with a given name
    static void read(
            int version,
            StoredInput section,
            Map<Long, SessionState> sessions,
            NamespaceState base,
            Function<String, NamespaceState> others) {
        Check.that(
                version >= 1 && version <= VERSION,
                "Unsupported coordination snapshot version %d",
                version);
        FieldReader in = new FieldReader(section);
        long zxid = in.number();
        int sessionCount = in.count(4);
        for (int i = 0; i < sessionCount; i++) {
            long id = in.number();
            byte[] password = in.bytes();
            int timeoutMs = (int) in.number();
            sessions.put(id, new SessionState(id, password, timeoutMs, (int) in.number()));
        }
        readNamespace(version, in, zxid, sessions, base);
        for (int left = version > WITHOUT_NAMESPACES ? in.count(5) : 0; left > 0; left--) {
            NamespaceState state = others.apply(in.text());
            for (int ids = in.count(1); ids > 0; ids--) {
                Check.present(sessions.get(in.number()), "A namespace has an unknown session")
                                .namespace =
                        state.name();
            }
            readNamespace(version, in, zxid, sessions, state);
        }
    }

    private static void readNamespace(
            int version,
            FieldReader in,
            long zxid,
            Map<Long, SessionState> sessions,
            NamespaceState state) {
        if (version > 1) {
            state.locks.read(in);
        }
        if (version > WITHOUT_FILTERS) {
            state.filters.read(in);
        }
        TreeBuilder tree = new TreeBuilder();
        List<ZnodeAcl> acls = new ArrayList<>();
        int count = in.count(13);
        for (int i = 0; i < count; i++) {
            int depth = (int) in.number();
            Znode node = readNode(in.text(), in, acls);
            state.index(
                    new TreeChange(TreeChange.Kind.CREATED, tree.add(depth, node), node, 0),
                    sessions);
        }
        state.tree = tree.build(zxid);
    }

    private static Znode readNode(String name, FieldReader in, List<ZnodeAcl> acls) {
        byte[] data = in.bytesOrNull();
        int aclIndex = (int) in.number();
        if (aclIndex == 0) {
            ZnodeAcl acl = new ZnodeAcl(Acl.CODEC.readAll(in));
            acls.add(acl.equals(ZnodeAcl.OPEN) ? ZnodeAcl.OPEN : acl);
            aclIndex = acls.size();
        }
        long owner = in.number();
        Znode.Stamps stamps =
                new Znode.Stamps(in.number(), in.number(), in.number(), in.number(), in.number());
        Znode.Versions versions =
                new Znode.Versions((int) in.number(), (int) in.number(), (int) in.number());
        return Znode.restored(name, data, acls.get(aclIndex - 1), owner, stamps, versions);
    }
}

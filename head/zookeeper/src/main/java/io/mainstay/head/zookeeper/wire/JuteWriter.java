package io.mainstay.head.zookeeper.wire;

import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeChildren;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;

/// Writes the fields of a jute record in order; see [JuteReader].
public final class JuteWriter {

    private final ByteBuf out;

    public JuteWriter(ByteBuf out) {
        this.out = out;
    }

    public int bytesWritten() {
        return out.readableBytes();
    }

    public JuteWriter writeInt(int value) {
        out.writeInt(value);
        return this;
    }

    public JuteWriter writeLong(long value) {
        out.writeLong(value);
        return this;
    }

    public JuteWriter writeBool(boolean value) {
        out.writeByte(value ? 1 : 0);
        return this;
    }

    public JuteWriter writeString(String value) {
        int length = out.writerIndex();
        out.writeInt(0);
        out.setInt(length, ByteBufUtil.writeUtf8(out, value));
        return this;
    }

    public JuteWriter writeBuffer(byte @Nullable [] value) {
        if (value == null) {
            return writeInt(-1);
        }
        out.writeInt(value.length).writeBytes(value);
        return this;
    }

    /// Writes a znode's data.
    public JuteWriter writeData(Znode node) {
        return node.hasData() ? node.readData(this::writeBuffer) : writeInt(-1);
    }

    private JuteWriter writeBuffer(byte[] value, int from, int length) {
        out.writeInt(length).writeBytes(value, from, length);
        return this;
    }

    public JuteWriter writeStrings(Collection<String> values) {
        writeInt(values.size());
        values.forEach(this::writeString);
        return this;
    }

    /// Returns the size of [#writeChildNames].
    public static long bytesOf(ZnodeChildren children) {
        long[] bytes = {Integer.BYTES};
        children.forEach(child -> bytes[0] += Integer.BYTES + ByteBufUtil.utf8Bytes(child.name()));
        return bytes[0];
    }

    /// Grows the buffer once, instead of copying it every 4 MiB.
    public void reserve(int bytes) {
        out.ensureWritable(bytes);
    }

    public JuteWriter writeChildNames(ZnodeChildren children) {
        writeInt(children.size());
        children.forEach(child -> writeString(child.name()));
        return this;
    }

    public JuteWriter writeAcl(List<Acl> entries) {
        writeInt(entries.size());
        for (Acl entry : entries) {
            writeInt(entry.permissions())
                    .writeString(entry.identity().scheme())
                    .writeString(entry.identity().id());
        }
        return this;
    }

    /// Writes ZooKeeper's `Stat`: 68 bytes.
    public JuteWriter writeStat(Znode node) {
        out.writeLong(node.czxid())
                .writeLong(node.mzxid())
                .writeLong(node.ctimeMs())
                .writeLong(node.mtimeMs())
                .writeInt(node.version())
                .writeInt(node.childVersion())
                .writeInt(node.aclVersion())
                .writeLong(node.session())
                .writeInt(node.dataLength())
                .writeInt(node.children().size())
                .writeLong(node.pzxid());
        return this;
    }
}

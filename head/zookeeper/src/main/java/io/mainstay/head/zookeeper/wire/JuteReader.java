package io.mainstay.head.zookeeper.wire;

import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Reads the fields of a jute record in order. Declared lengths are checked against the available
/// bytes.
///
/// Integers are big-endian. Strings and buffers have a 4-byte length prefix, where -1 means null.
/// Lists have a 4-byte count.
public final class JuteReader {

    private final ByteBuf in;

    /// @param in the caller keeps ownership of this buffer
    public JuteReader(ByteBuf in) {
        this.in = in;
    }

    private void require(int bytes) throws MalformedRecordException {
        if (in.readableBytes() < bytes) {
            throw new MalformedRecordException(
                    "the record is truncated by %d bytes".formatted(bytes - in.readableBytes()));
        }
    }

    public int readInt() throws MalformedRecordException {
        require(Integer.BYTES);
        return in.readInt();
    }

    public long readLong() throws MalformedRecordException {
        require(Long.BYTES);
        return in.readLong();
    }

    public boolean readBool() throws MalformedRecordException {
        require(1);
        return in.readByte() != 0;
    }

    public boolean hasMore() {
        return in.isReadable();
    }

    /// Reads a string. A null string is returned as empty.
    public String readString() throws MalformedRecordException {
        int length = readLength(1);
        if (length <= 0) {
            return "";
        }
        return in.readCharSequence(length, StandardCharsets.UTF_8).toString();
    }

    public byte @Nullable [] readBuffer() throws MalformedRecordException {
        int length = readLength(1);
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return bytes;
    }

    private int readLength(int minElementBytes) throws MalformedRecordException {
        int length = readInt();
        if (length < -1 || length > in.readableBytes() / minElementBytes) {
            throw new MalformedRecordException("invalid length " + length);
        }
        return length;
    }

    public List<String> readStrings() throws MalformedRecordException {
        int count = Math.max(0, readLength(Integer.BYTES));
        List<String> strings = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            strings.add(readString());
        }
        return strings;
    }

    public List<Acl> readAcl() throws MalformedRecordException {
        int count = Math.max(0, readLength(3 * Integer.BYTES));
        List<Acl> acl = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int permissions = readInt();
            String scheme = readString();
            acl.add(new Acl(permissions, new AclIdentity(scheme, readString())));
        }
        return acl;
    }
}

package io.mainstay.cli.coordination;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Reads the compound fields of Jute, ZooKeeper's encoding on the wire and in its files. Memory is
/// allocated as bytes arrive, never from a declared length.
final class JuteInput extends DataInputStream {

    JuteInput(InputStream in) {
        super(in);
    }

    JuteInput(byte[] bytes) {
        this(new ByteArrayInputStream(bytes));
    }

    byte @Nullable [] readBuffer() throws IOException {
        int length = readInt();
        return length == -1 ? null : readExactly(length);
    }

    byte[] readExactly(int length) throws IOException {
        if (length < 0) {
            throw new IOException("a field has the invalid length " + length);
        }
        byte[] bytes = readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("a field is truncated");
        }
        return bytes;
    }

    /// An absent string is empty.
    String readString() throws IOException {
        byte[] bytes = readBuffer();
        return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
    }

    List<String> readStrings() throws IOException {
        List<String> strings = new ArrayList<>();
        for (int left = readInt(); left > 0; left--) {
            strings.add(readString());
        }
        return strings;
    }

    List<ZnodeRecord.Acl> readAcl() throws IOException {
        List<ZnodeRecord.Acl> acl = new ArrayList<>();
        for (int left = readInt(); left > 0; left--) {
            acl.add(new ZnodeRecord.Acl(readInt(), readString(), readString()));
        }
        return acl.equals(ZnodeRecord.OPEN) ? ZnodeRecord.OPEN : acl;
    }
}

package io.mainstay.server.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The content of a file frame, as [BackupFileCopier#writeChunk] writes it.
record BackupFileChunk(String name, long position, ByteBuffer bytes) {

    static BackupFileChunk decode(ByteBuffer payload) {
        byte[] name = new byte[payload.getShort()];
        payload.get(name);
        return new BackupFileChunk(
                new String(name, StandardCharsets.UTF_8), payload.getLong(), payload);
    }
}

package io.mainstay.access.command;

import io.mainstay.common.FieldReader;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Reads the output of [AccessFieldWriter].
public final class AccessFieldReader extends FieldReader {

    public AccessFieldReader(ByteBuffer buffer) {
        super(buffer);
    }

    @Override
    public String text() {
        ByteBuffer encoded = raw(raw(Short.BYTES).getShort() & 0xffff);
        return StandardCharsets.UTF_8.decode(encoded).toString();
    }

    @Override
    public int count(int minBytesEach) {
        return raw(1).get() & 0xff;
    }
}

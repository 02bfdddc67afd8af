package io.mainstay.access.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldWriter;

import java.nio.charset.StandardCharsets;

/// Writes the fields of access commands and snapshots. A string has a 2-byte length, and a list a 1-byte count.
public final class AccessFieldWriter extends FieldWriter {

    public AccessFieldWriter(int expectedBytes) {
        super(expectedBytes);
    }

    @Override
    public FieldWriter text(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        Check.that(
                bytes.length <= 0xffff,
                "String of %d bytes exceeds the limit of 65535",
                bytes.length);
        return raw(new byte[] {(byte) (bytes.length >>> 8), (byte) bytes.length}).raw(bytes);
    }

    @Override
    public FieldWriter count(int elements) {
        Check.that(elements <= 0xff, "List of %d elements exceeds the limit of 255", elements);
        return raw(new byte[] {(byte) elements});
    }
}

package io.mainstay.access.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;

/// Sets the key that signs login tokens, unless the cluster has one.
public record SigningKeyCommand(String key) {
    public static final int LEVEL = FormatLevel.V0_3;

    public ByteBuffer encode() {
        return new FieldWriter(64).text(key).finish();
    }

    public static SigningKeyCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        return new SigningKeyCommand(new FieldReader(bytes).text());
    }

    /// Omits the key.
    @Override
    public String toString() {
        return "SigningKeyCommand";
    }
}

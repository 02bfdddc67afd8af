package io.mainstay.access.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

/// Sets the key that signs login tokens, unless the cluster has one.
@Encoded
@Since(SigningKeyCommand.LEVEL)
public record SigningKeyCommand(String key) {
    public static final int LEVEL = FormatLevel.V0_3;

    public static final FieldCodec<SigningKeyCommand> CODEC =
            FieldCodec.of(SigningKeyCommand.class);

    /// Omits the key.
    @Override
    public String toString() {
        return "SigningKeyCommand";
    }
}

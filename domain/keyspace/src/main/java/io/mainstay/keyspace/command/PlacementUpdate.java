package io.mainstay.keyspace.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

/// Replaces a row of the directory if it still has the expected version, which is 0 for no row.
@Encoded
@Since(FormatLevel.V0_4)
public record PlacementUpdate(long expectedVersion, NamespacePlacement placement) {
    public static final FieldCodec<PlacementUpdate> CODEC = FieldCodec.of(PlacementUpdate.class);
}

package io.mainstay.kernel.placement;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

import java.util.Map;

/// The decision to create the keyspace's raft group.
///
/// @param cluster the id of the cluster that decided; a restored cluster has another one
/// @param voters the data directory id of each initial voter, by node
@Encoded
@Since(KeyspaceGroupSeed.LEVEL)
public record KeyspaceGroupSeed(String cluster, Map<Integer, String> voters) {
    public static final int LEVEL = FormatLevel.V0_3;

    public static final FieldCodec<KeyspaceGroupSeed> CODEC =
            FieldCodec.of(KeyspaceGroupSeed.class);
}

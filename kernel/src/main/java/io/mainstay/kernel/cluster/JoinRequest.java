package io.mainstay.kernel.cluster;

import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// A node's request to join a cluster. The response is a [JoinResponse].
///
/// @param token the secret of a [JoinToken]
/// @param heapBytes the node's max heap; 0 before release 0.4.0, and earlier releases ignore it
@Encoded
record JoinRequest(byte[] token, ClusterMember member, @Appended long heapBytes) {

    static final FieldCodec<JoinRequest> CODEC = FieldCodec.of(JoinRequest.class);
}

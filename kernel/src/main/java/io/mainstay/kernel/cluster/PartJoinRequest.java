package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;

/// Like [JoinRequest], from a node that holds a part of a restore.
///
/// It is a request type of its own, because an earlier release would ignore an appended field, and
/// admit a node that leads foreign raft groups.
@Encoded
@Since(FormatLevel.V0_4)
record PartJoinRequest(byte[] token, ClusterMember member, long heapBytes, RestorePart part) {
    static final FieldCodec<PartJoinRequest> CODEC = FieldCodec.of(PartJoinRequest.class);

    /// See [MembershipCheck#REQUEST_TYPE].
    static final int REQUEST_TYPE = 3;

    /// Encodes the request for the [BootstrapEndpoint].
    ByteBuffer encodeWithType() {
        FieldWriter out = new FieldWriter(512).bytes(new byte[0]).number(REQUEST_TYPE);
        CODEC.write(out, this);
        return out.finish();
    }
}

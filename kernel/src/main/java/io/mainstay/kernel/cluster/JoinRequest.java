package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import java.nio.ByteBuffer;

/// A node's request to join a cluster. The response is a [JoinResponse].
///
/// @param token the secret of a [JoinToken]
/// @param heapBytes the node's max heap; 0 before release 0.4.0, and earlier releases ignore it
record JoinRequest(byte[] token, ClusterMember member, long heapBytes) {

    ByteBuffer encode() {
        FieldWriter out = new FieldWriter(1_000).bytes(token);
        member.write(out);
        if (heapBytes != 0) {
            out.number(heapBytes);
        }
        return out.finish();
    }

    static JoinRequest decode(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        return new JoinRequest(in.bytes(), ClusterMember.read(in), in.hasMore() ? in.number() : 0);
    }
}

package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import java.nio.ByteBuffer;

/// A node's request to join a cluster. The response is a [JoinResponse].
///
/// @param token the secret of a [JoinToken]
record JoinRequest(byte[] token, ClusterMember member) {

    ByteBuffer encode() {
        FieldWriter out = new FieldWriter(1_000).bytes(token);
        member.write(out);
        return out.finish();
    }

    static JoinRequest decode(ByteBuffer bytes) {
        FieldReader in = new FieldReader(bytes);
        return new JoinRequest(in.bytes(), ClusterMember.read(in));
    }
}

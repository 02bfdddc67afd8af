package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/// The response of one of the [SeedNodes] to a discovery request.
///
/// @param cluster the cluster id; empty unless the node accepts joins or is its cluster's only member
/// @param nodes the node's configured seed list
record SeedStatus(State state, String cluster, List<String> nodes) {

    enum State implements NumberedEnum {
        /// The node's data directory is empty.
        NEW(0),
        /// The node has a cluster, but does not accept joins yet.
        STARTING(1),
        /// The node accepts joins.
        MEMBER(2);

        private final int number;

        State(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// The type of the discovery request. [BootstrapEndpoint] dispatches on it.
    static final int REQUEST_TYPE = 1;

    static final int NONCE_BYTES = 32;
    private static final int MAX_NODES = 1_000;

    /// Encodes a discovery request. It starts with an empty token, which distinguishes it from a
    /// join request.
    static ByteBuffer encodeRequest(byte[] nonce) {
        return new FieldWriter(64).bytes(new byte[0]).number(REQUEST_TYPE).bytes(nonce).finish();
    }

    private byte[] encode() {
        FieldWriter out =
                new FieldWriter(256).number(state.number()).text(cluster).number(nodes.size());
        nodes.forEach(out::text);
        ByteBuffer buffer = out.finish();
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    /// Encodes this status with a proof that the sender knows the secret.
    ///
    /// @param fingerprint identifies the CA that issued this side's certificate on the connection
    ByteBuffer encodeResponse(SharedSecret secret, byte[] nonce, byte[] fingerprint) {
        byte[] payload = encode();
        return new FieldWriter(payload.length + 64)
                .bytes(secret.proof(nonce, fingerprint, payload))
                .bytes(payload)
                .finish();
    }

    /// @param fingerprint identifies the CA that the remote side presented
    /// @throws IOException with a user-facing message if the remote side has a different secret
    static SeedStatus decodeResponse(
            ByteBuffer response, SharedSecret secret, byte[] nonce, byte[] fingerprint)
            throws IOException {
        FieldReader in = new FieldReader(response);
        byte[] proof = in.bytes();
        byte[] payload = in.bytes();
        if (!MessageDigest.isEqual(proof, secret.proof(nonce, fingerprint, payload))) {
            throw new IOException("the node has a different cluster.secret");
        }
        FieldReader fields = new FieldReader(ByteBuffer.wrap(payload));
        State state = NumberedEnum.of(State.class, fields.number());
        String cluster = fields.text();
        List<String> nodes = new ArrayList<>();
        for (int left = Math.min(MAX_NODES, fields.count(1)); left > 0; left--) {
            nodes.add(fields.text());
        }
        return new SeedStatus(state, cluster, nodes);
    }
}

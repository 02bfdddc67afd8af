package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/// What one of the [SeedNodes] answers another that asks how far it is.
///
/// @param cluster its id; empty while it has none
/// @param nodes the list that it was told
record SeedStatus(State state, String cluster, List<String> nodes) {

    enum State implements NumberedEnum {
        /// Its directory is empty.
        NEW(0),
        /// It has a cluster, and can let nobody in yet.
        STARTING(1),
        /// It lets others in.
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

    /// Of the question, see [MembershipCheck#REQUEST_TYPE] for another one.
    static final int REQUEST_TYPE = 1;

    static final int NONCE_BYTES = 32;
    private static final int MAX_NODES = 1_000;

    /// Begins with an empty token, as no invitation does.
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

    /// With a proof that the secret is known.
    ///
    /// @param fingerprint of the authority that certifies this side of the connection
    ByteBuffer encodeResponse(SharedSecret secret, byte[] nonce, byte[] fingerprint) {
        byte[] payload = encode();
        return new FieldWriter(payload.length + 64)
                .bytes(secret.proof(nonce, fingerprint, payload))
                .bytes(payload)
                .finish();
    }

    /// @param fingerprint of the authority that the other side showed
    /// @throws IOException with a sentence for people if the other side has another secret
    static SeedStatus decodeResponse(ByteBuffer response, SharedSecret secret, byte[] nonce, byte[] fingerprint)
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

package io.mainstay.kernel.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The secret with which seed nodes authenticate each other before there are certificates. It is
/// never sent over the network.
///
/// Any client that connects can test guesses offline against a node's proof, so the secret must be
/// unguessable.
final class SharedSecret {

    /// The min length of the secret, in characters.
    static final int MIN_LENGTH = 20;

    private static final String MAC = "HmacSHA256";

    private final SecretKeySpec key;

    private SharedSecret(String text) {
        this.key = new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), MAC);
    }

    /// @throws IOException with a user-facing message if the secret is too short
    static SharedSecret of(String text) throws IOException {
        String stripped = text.strip();
        if (stripped.length() < MIN_LENGTH) {
            throw new IOException(
                    "cluster.nodes requires a cluster.secret of at least %d characters, the same on every node: generate one with 'openssl rand -hex 16'"
                            .formatted(MIN_LENGTH));
        }
        return new SharedSecret(stripped);
    }

    /// Returns the join token derived from the secret. It is sent only to a node that has presented
    /// a valid [#proof].
    byte[] token() {
        return Arrays.copyOf(
                mac("join", new byte[0], new byte[0], new byte[0]), JoinToken.SECRET_BYTES);
    }

    /// Returns an HMAC that proves that the sender of `message` knows the secret.
    ///
    /// @param nonce chosen by the requester
    /// @param fingerprint identifies the CA of the connection, so that a man in the middle cannot
    ///     relay the proof
    byte[] proof(byte[] nonce, byte[] fingerprint, byte[] message) {
        return mac("proof", nonce, fingerprint, message);
    }

    private byte[] mac(String purpose, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance(MAC);
            mac.init(key);
            mac.update(purpose.getBytes(StandardCharsets.US_ASCII));
            for (byte[] part : parts) {
                mac.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).flip());
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}

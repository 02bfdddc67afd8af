package io.mainstay.kernel.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// One text that the first nodes of a cluster were given, by which they know each other before there is a certificate. It never crosses the network.
///
/// Whoever connects can try secrets against what a node proves with it, so it must be one that nobody guesses.
final class SharedSecret {

    /// Of the text, in characters.
    static final int MIN_LENGTH = 20;

    private static final String MAC = "HmacSHA256";

    private final SecretKeySpec key;

    private SharedSecret(String text) {
        this.key = new SecretKeySpec(text.getBytes(StandardCharsets.UTF_8), MAC);
    }

    /// @throws IOException with a sentence for people if it is too short
    static SharedSecret of(String text) throws IOException {
        String stripped = text.strip();
        if (stripped.length() < MIN_LENGTH) {
            throw new IOException(
                    "cluster.nodes requires a cluster.secret of at least %d characters, the same on every node: generate one with 'openssl rand -hex 16'"
                            .formatted(MIN_LENGTH));
        }
        return new SharedSecret(stripped);
    }

    /// With what somebody is let in who has shown nothing else. It is told only to who has given a [#proof].
    byte[] token() {
        return Arrays.copyOf(
                mac("join", new byte[0], new byte[0], new byte[0]), JoinToken.SECRET_BYTES);
    }

    /// That the secret is known to who said something.
    ///
    /// @param nonce of who asked
    /// @param fingerprint of the authority that the connection is certified by: nobody in between can pass the proof on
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

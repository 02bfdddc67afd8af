package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Barrier;

import org.springframework.jdbc.core.JdbcOperations;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;

/// Ties a compensation to the step that ran. The step's transaction stores a digest of its name,
/// its payload and a random token, which only the URL registered with the node contains.
///
/// The digest is a row of the barrier table, so it needs no migration and expires with the step's
/// other rows.
record StepProof(String step, String token, String payload) {

    /// Fits the column `reason`.
    private static final int DIGEST_BYTES = 20;

    /// Call in the step's transaction.
    void store(JdbcOperations jdbc, Barrier.Call call) {
        jdbc.update(
                "insert into barrier (trans_type, gid, branch_id, op, barrier_id, reason) values (?, ?, ?, 'proof', '01', ?)",
                call.type(),
                call.gid(),
                call.branch(),
                digest());
    }

    /// Returns whether this is the proof that the step stored; empty if it stored none.
    Optional<Boolean> matchesStored(JdbcOperations jdbc, Barrier.Call call) {
        return jdbc
                .queryForList(
                        "select reason from barrier where gid = ? and branch_id = ? and op = 'proof'",
                        String.class,
                        call.gid(),
                        call.branch())
                .stream()
                .findFirst()
                .map(digest()::equals);
    }

    private String digest() {
        // The lengths keep characters from moving between the parts.
        String text = step.length() + " " + token.length() + " " + step + token + payload;
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }
}

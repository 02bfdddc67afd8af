package io.mainstay.head.zookeeper;

import io.mainstay.coordination.tree.AclIdentity;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// Who a connection proved to be. On its event loop; the list itself is immutable.
final class ClientIdentities {

    /// Proofs of one connection: more are refused.
    private static final int MAX_IDENTITIES = 64;

    private final SuperUsers superUsers;
    private List<AclIdentity> authenticated = List.of();
    private List<AclIdentity> all = List.of();

    /// @param address of the client
    ClientIdentities(String address, SuperUsers superUsers) {
        this.superUsers = superUsers;
        add(new AclIdentity("ip", address));
    }

    /// The identities that ACLs are checked against.
    List<AclIdentity> all() {
        return all;
    }

    List<AclIdentity> authenticated() {
        return authenticated;
    }

    void add(AclIdentity identity) {
        authenticated = with(authenticated, identity);
        all = superUsers.skipAcl() ? with(authenticated, AclIdentity.SUPER) : authenticated;
    }

    void addSasl(String user) {
        add(new AclIdentity("sasl", user));
        if (superUsers.sasl().contains(user)) {
            add(AclIdentity.SUPER);
        }
    }

    private static List<AclIdentity> with(List<AclIdentity> identities, AclIdentity one) {
        if (identities.contains(one)) {
            return identities;
        }
        List<AclIdentity> more = new ArrayList<>(identities);
        more.add(one);
        return List.copyOf(more);
    }

    /// Takes what a client sent to say who it is; false if the scheme is unknown or the proof is none.
    boolean authenticate(String scheme, byte[] credentials) {
        String text = new String(credentials, StandardCharsets.UTF_8);
        int colon = text.indexOf(':');
        if (!scheme.equals("digest") || all.size() >= MAX_IDENTITIES) {
            // An address is seen, not told; saying it again does no harm.
            return scheme.equals("ip");
        }
        String user = colon < 0 ? text : text.substring(0, colon);
        String digest = user + ":" + hash(credentials);
        String superDigest = superUsers.digest();
        if (!superDigest.isEmpty()
                && MessageDigest.isEqual(
                        digest.getBytes(StandardCharsets.UTF_8),
                        superDigest.getBytes(StandardCharsets.UTF_8))) {
            add(AclIdentity.SUPER);
        }
        add(new AclIdentity("digest", digest));
        return true;
    }

    private static String hash(byte[] credentials) {
        try {
            // What ZooKeeper's access lists hold; passwords of this node's users are kept
            // otherwise.
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1").digest(credentials));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("Every JVM must support SHA-1", impossible);
        }
    }
}

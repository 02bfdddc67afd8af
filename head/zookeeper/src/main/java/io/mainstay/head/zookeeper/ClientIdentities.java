package io.mainstay.head.zookeeper;

import io.mainstay.coordination.tree.AclIdentity;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// The authenticated identities of a connection. Confined to its event loop; the returned lists are
/// immutable.
final class ClientIdentities {

    /// Further credentials are rejected once a connection has this many identities.
    private static final int MAX_IDENTITIES = 64;

    private final SuperUsers superUsers;
    private List<AclIdentity> authenticated = List.of();
    private List<AclIdentity> all = List.of();

    /// @param address the client's IP address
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

    /// Adds the identity for the credentials of an `auth` request. Returns false if the scheme is
    /// unknown or the credentials are rejected.
    boolean authenticate(String scheme, byte[] credentials) {

        if (!scheme.equals("digest") || all.size() >= MAX_IDENTITIES) {
            // The ip identity comes from the socket, so an auth request for it is a harmless no-op.
            return scheme.equals("ip");
        }

        if (isSuperUser(credentials)) {
            add(AclIdentity.SUPER);
        }
        add(new AclIdentity("digest", digest(credentials)));
        return true;
    }

    boolean isSuperUser(byte[] credentials) {
        String superDigest = superUsers.digest();
        return !superDigest.isEmpty()
                && MessageDigest.isEqual(
                        digest(credentials).getBytes(StandardCharsets.UTF_8),
                        superDigest.getBytes(StandardCharsets.UTF_8));
    }

    private static String digest(byte[] credentials) {
        String text = new String(credentials, StandardCharsets.UTF_8);
        int colon = text.indexOf(':');
        return (colon < 0 ? text : text.substring(0, colon)) + ":" + hash(credentials);
    }

    private static String hash(byte[] credentials) {
        try {
            // ZooKeeper's digest ACLs require SHA-1. The passwords of this node's users are stored
            // differently.
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-1").digest(credentials));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("Every JVM must support SHA-1", impossible);
        }
    }
}

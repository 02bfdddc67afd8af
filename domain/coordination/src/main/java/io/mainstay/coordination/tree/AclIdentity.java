package io.mainstay.coordination.tree;

/// An identity that an ACL can name or a connection can authenticate as, like ZooKeeper's `Id`.
///
/// @param scheme `world`, `auth`, `digest`, `ip`, `x509`, `sasl`, or `super` for the super user
/// @param id in the scheme's format, for example `user:hash`
public record AclIdentity(String scheme, String id) {

    /// Matches every client.
    public static final AclIdentity ANYONE = new AclIdentity("world", "anyone");

    /// The super user, who bypasses all ACLs.
    public static final AclIdentity SUPER = new AclIdentity("super", "");
}

package io.mainstay.coordination.tree;

/// Somebody whom an access list can name, or who a connection proved to be.
///
/// @param scheme `world`, `auth`, `digest`, `ip`, `x509`, `sasl`, or `super` for who may do everything
/// @param id as the scheme writes it, for example `user:hash`
public record AclIdentity(String scheme, String id) {

    /// Everybody.
    public static final AclIdentity ANYONE = new AclIdentity("world", "anyone");

    /// Who may do everything.
    public static final AclIdentity SUPER = new AclIdentity("super", "");
}

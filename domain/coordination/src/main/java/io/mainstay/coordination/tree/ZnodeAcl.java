package io.mainstay.coordination.tree;

import java.util.List;

/// The access control list (ACL) of a znode. Immutable and compared by content, so that znodes can
/// share an instance.
public record ZnodeAcl(List<Acl> entries) {

    /// Grants all permissions to all clients. Most znodes have this ACL.
    public static final ZnodeAcl OPEN = new ZnodeAcl(List.of(new Acl(Acl.ALL, AclIdentity.ANYONE)));

    public ZnodeAcl {
        entries = List.copyOf(entries);
    }

    /// Returns whether the ACL grants `permission` to one of the identities.
    ///
    /// @param identities the authenticated identities of a connection
    /// @param permission a permission of [Acl]; if several bits are set, any one of them suffices
    public boolean allows(int permission, List<AclIdentity> identities) {
        if (this == OPEN || entries.isEmpty() || identities.contains(AclIdentity.SUPER)) {
            return true;
        }
        for (Acl entry : entries) {
            if ((entry.permissions() & permission) != 0
                    && (entry.identity().equals(AclIdentity.ANYONE)
                            || matches(entry.identity(), identities))) {
                return true;
            }
        }
        return false;
    }

    private static boolean matches(AclIdentity required, List<AclIdentity> identities) {
        for (AclIdentity identity : identities) {
            if (identity.scheme().equals(required.scheme())
                    && (required.scheme().equals("ip")
                            ? IpRange.contains(required.id(), identity.id())
                            : identity.id().equals(required.id()))) {
                return true;
            }
        }
        return false;
    }
}

package io.mainstay.coordination.tree;

import java.util.List;

/// Who may do what with a znode. Immutable and compared by content, so that znodes can share one.
public record ZnodeAcl(List<Acl> entries) {

    /// Everybody may do everything; what most znodes have.
    public static final ZnodeAcl OPEN =
            new ZnodeAcl(List.of(new Acl(Acl.ALL, AclIdentity.ANYONE)));

    public ZnodeAcl {
        entries = List.copyOf(entries);
    }

    /// Whether one of `identities` may do all of what `permission` names.
    ///
    /// @param identities what a connection proved to be
    /// @param permission one of [Acl]'s
    public boolean allows(int permission, List<AclIdentity> identities) {
        if (this == OPEN || entries.isEmpty() || identities.contains(AclIdentity.SUPER)) {
            return true;
        }
        for (Acl entry : entries) {
            if ((entry.permissions() & permission) != 0
                    && (entry.identity().equals(AclIdentity.ANYONE) || matches(entry.identity(), identities))) {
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

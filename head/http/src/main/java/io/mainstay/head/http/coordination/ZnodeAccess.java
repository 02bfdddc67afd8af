package io.mainstay.head.http.coordination;

import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.head.http.router.AdminRequest;

import java.util.List;

/// Applies znode ACLs to the caller of an admin API request. A caller that is subject to ACLs has
/// no ZooKeeper identity, so it gets what an ACL grants to `world:anyone`.
record ZnodeAccess(List<AclIdentity> identities) {

    static ZnodeAccess of(AdminRequest request) {
        return new ZnodeAccess(request.isSubjectToAcls() ? List.of() : List.of(AclIdentity.SUPER));
    }

    boolean canRead(Znode node) {
        return node.acl().allows(Acl.READ, identities);
    }

    /// An export is complete or fails, because a masked ACL would lock its owner out after import.
    boolean canExport(Znode node) {
        return canRead(node) && visibleAcl(node).equals(node.acl().entries());
    }

    /// Returns the ACL. Like ZooKeeper, masks digest hashes for a caller that may not change it.
    List<Acl> visibleAcl(Znode node) {
        List<Acl> entries = node.acl().entries();
        return node.acl().allows(Acl.ADMIN, identities)
                ? entries
                : entries.stream().map(ZnodeAccess::mask).toList();
    }

    private static Acl mask(Acl entry) {
        AclIdentity identity = entry.identity();
        if (!identity.scheme().equals("digest")) {
            return entry;
        }
        String user = identity.id().substring(0, identity.id().indexOf(':') + 1);
        return new Acl(entry.permissions(), new AclIdentity("digest", user + "x"));
    }
}

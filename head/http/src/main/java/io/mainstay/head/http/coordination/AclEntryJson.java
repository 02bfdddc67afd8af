package io.mainstay.head.http.coordination;

import io.mainstay.coordination.tree.Acl;

/// An entry of a znode's ACL.
record AclEntryJson(int permissions, String scheme, String id) {

    static AclEntryJson of(Acl acl) {

        return new AclEntryJson(acl.permissions(), acl.identity().scheme(), acl.identity().id());
    }
}

package io.mainstay.coordination.tree;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import java.util.ArrayList;
import java.util.List;

/// Encodes ACLs and identities in commands and snapshots.
public final class ZnodeAclCodec {

    private ZnodeAclCodec() {}

    public static void write(FieldWriter out, List<Acl> entries) {
        out.number(entries.size());
        for (Acl entry : entries) {
            out.number(entry.permissions());
            write(out, entry.identity());
        }
    }

    public static List<Acl> read(FieldReader in) {
        int count = in.count(3);
        List<Acl> entries = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int permissions = (int) in.number();
            entries.add(new Acl(permissions, readIdentity(in)));
        }
        return entries;
    }

    public static void write(FieldWriter out, AclIdentity identity) {
        out.text(identity.scheme()).text(identity.id());
    }

    public static AclIdentity readIdentity(FieldReader in) {
        String scheme = in.text();
        return new AclIdentity(scheme, in.text());
    }
}

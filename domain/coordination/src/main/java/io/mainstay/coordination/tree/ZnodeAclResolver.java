package io.mainstay.coordination.tree;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Validates the ACL that a client sent and converts it into the ACL that is stored.
public final class ZnodeAclResolver {

    /// The schemes that authenticate a client. `ip` only gives its location, so `auth` does not
    /// expand to it.
    private static final Set<String> AUTHENTICATED_SCHEMES = Set.of("digest", "x509", "sasl");

    private ZnodeAclResolver() {}

    /// Removes duplicates and replaces `auth` with the client's authenticated identities. Returns
    /// `null` if the ACL is invalid.
    ///
    /// @param who the authenticated identities of the connection
    public static @Nullable ZnodeAcl resolve(List<Acl> requested, List<AclIdentity> who) {
        if (requested.size() == 1
                && requested.getFirst().permissions() == Acl.ALL
                && requested.getFirst().identity().equals(AclIdentity.ANYONE)) {
            return ZnodeAcl.OPEN;
        }
        List<Acl> resolved = new ArrayList<>();
        for (Acl entry : new LinkedHashSet<>(requested)) {
            if (entry.identity().scheme().equals("auth")) {
                int before = resolved.size();
                for (AclIdentity identity : who) {
                    if (AUTHENTICATED_SCHEMES.contains(identity.scheme())) {
                        resolved.add(new Acl(entry.permissions(), identity));
                    }
                }
                if (resolved.size() == before) {
                    return null;
                }
            } else if (isValid(entry.identity())) {
                resolved.add(entry);
            } else {
                return null;
            }
        }
        ZnodeAcl list = new ZnodeAcl(resolved);
        return resolved.isEmpty() ? null : list.equals(ZnodeAcl.OPEN) ? ZnodeAcl.OPEN : list;
    }

    private static boolean isValid(AclIdentity who) {
        String id = who.id();
        return switch (who.scheme()) {
            case "world" -> who.equals(AclIdentity.ANYONE);
            case "digest" -> {
                int colon = id.indexOf(':');
                yield colon >= 0 && colon < id.length() - 1 && id.indexOf(':', colon + 1) < 0;
            }
            case "ip" -> IpRange.isValid(id);
            case "x509", "sasl" -> !id.isEmpty();
            default -> false;
        };
    }
}

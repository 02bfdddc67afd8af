package io.mainstay.topics.api;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// An immutable snapshot of all [KafkaAcl]s.
public final class AclSet {

    public static final AclSet NONE = new AclSet(new TreeSet<>());

    private final SortedSet<KafkaAcl> all;

    /// @param all copied
    public AclSet(Collection<KafkaAcl> all) {
        this.all = Collections.unmodifiableSortedSet(new TreeSet<>(all));
    }

    public SortedSet<KafkaAcl> all() {
        return all;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /// Authorizes an operation on a resource. A resource without ACLs is open to all users, within
    /// the limits of their role. A resource with ACLs is open only to the users that they allow.
    /// DENY takes precedence over ALLOW.
    ///
    /// @param principal in the format of [KafkaAcl#principal]
    /// @param host the client's address
    public boolean isAllowed(
            String principal, String host, byte operation, byte resource, String name) {
        boolean hasNoAcls = true;
        boolean isAllowed = false;
        for (KafkaAcl acl : all) {
            if (acl.matchesResource(resource, name)) {
                hasNoAcls = false;
                if (acl.matchesClient(principal, host)) {
                    if (acl.permission() == KafkaAcl.DENY
                            && (acl.operation() == KafkaAcl.ALL || acl.operation() == operation)) {
                        return false;
                    }
                    isAllowed |= acl.permission() == KafkaAcl.ALLOW && acl.grants(operation);
                }
            }
        }
        return hasNoAcls || isAllowed;
    }
}

package io.mainstay.log.api;

import java.util.Collection;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/// All [KafkaAcl]s at a moment. Immutable.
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

    /// Whether somebody may do something. What no ACL is about is open to everybody, as far as
    /// their role goes; what one is about is closed to all but those who are allowed. A denial
    /// counts more than any permission.
    ///
    /// @param principal as [KafkaAcl#principal]
    /// @param host the client's address
    public boolean isAllowed(String principal, String host, byte operation, byte resource, String name) {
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

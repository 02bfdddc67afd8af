package io.mainstay.topics.api;

import io.mainstay.common.QualifiedName;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// An immutable snapshot of [KafkaAcl]s: those of the cluster, with [qualified][QualifiedName]
/// resource names, or those [of one namespace][#in].
public final class AclSet {

    public static final AclSet NONE = new AclSet(new TreeSet<>());

    private final SortedSet<KafkaAcl> all;

    /// The ACLs for exactly one resource name, so that a check need not visit those of others.
    private final Map<String, List<KafkaAcl>> literal = new HashMap<>();

    /// The ACLs with a prefix or a wildcard.
    private final List<KafkaAcl> patterns = new ArrayList<>();

    private final Map<String, AclSet> byNamespace = new HashMap<>();

    /// @param all copied
    public AclSet(Collection<KafkaAcl> all) {
        this.all = Collections.unmodifiableSortedSet(new TreeSet<>(all));
        for (KafkaAcl acl : this.all) {
            if (acl.pattern() == KafkaAcl.PREFIXED || acl.name().equals(KafkaAcl.ANY)) {
                patterns.add(acl);
            } else {
                literal.computeIfAbsent(acl.name(), _ -> new ArrayList<>()).add(acl);
            }
        }
    }

    /// Creates the set of the cluster.
    public static AclSet ofCluster(Collection<KafkaAcl> stored) {
        Map<String, List<KafkaAcl>> grouped = new HashMap<>();
        for (KafkaAcl acl : stored) {
            grouped.computeIfAbsent(QualifiedName.namespaceOf(acl.name()), _ -> new ArrayList<>())
                    .add(acl.withName(QualifiedName.nameOf(acl.name())));
        }
        AclSet cluster = new AclSet(stored);
        grouped.forEach((namespace, acls) -> cluster.byNamespace.put(namespace, new AclSet(acls)));
        return cluster;
    }

    /// Returns the ACLs of one namespace, from the set [of the cluster][#ofCluster]. A wildcard or
    /// a prefix thus never applies in another namespace. Allocates nothing.
    public AclSet in(String namespace) {
        return byNamespace.getOrDefault(namespace, NONE);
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
        List<KafkaAcl> named = literal.getOrDefault(name, List.of());
        for (int i = 0; i < named.size() + patterns.size(); i++) {
            KafkaAcl acl = i < named.size() ? named.get(i) : patterns.get(i - named.size());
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

    /// Returns whether an ALLOW entry for exactly this principal grants the operation. Ignores hosts
    /// and DENY entries, so [#isAllowed] must hold as well.
    public boolean isAllowedByName(String principal, byte operation, byte resource, String name) {
        return !isEmpty()
                && Stream.concat(literal.getOrDefault(name, List.of()).stream(), patterns.stream())
                        .anyMatch(
                                acl ->
                                        acl.permission() == KafkaAcl.ALLOW
                                                && acl.principal().equals(principal)
                                                && acl.grants(operation)
                                                && acl.matchesResource(resource, name));
    }
}

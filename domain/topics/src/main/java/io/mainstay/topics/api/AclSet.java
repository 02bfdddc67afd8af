package io.mainstay.topics.api;

import io.mainstay.common.QualifiedName;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// An immutable snapshot of [KafkaAcl]s: those of the cluster, with [qualified][QualifiedName]
/// resource names, or those [of one namespace][#in].
///
/// A resource is open to all users, within the limits of their role, unless it has ACLs or is
/// *closed*: it has lost its last ALLOW, and no admin has opened it since. A topic that holds data of
/// other resources is also as protected as they are:
///
/// | topic | also needs |
/// |---|---|
/// | one with [copies][TopicCopy] | READ on each source, unless an ALLOW covers the topic but not that source |
/// | a RocketMQ group's retries or dead letters, without ACLs | READ on the group |
/// | the coordinators' own, without ACLs | that no group, or no transactional id, is protected |
public final class AclSet {

    public static final AclSet NONE = new AclSet(List.of());

    private final SortedSet<KafkaAcl> all;
    private final SortedSet<AclPattern> closed;
    private final SortedSet<TopicCopy> copies;

    /// The ACLs for exactly one resource name, so that a check need not visit those of others.
    private final Map<String, List<KafkaAcl>> literal = new HashMap<>();

    /// The ACLs with a prefix or a wildcard.
    private final List<KafkaAcl> patterns = new ArrayList<>();

    private final Set<Byte> protectedTypes = new HashSet<>();
    private final Map<String, List<String>> sourcesByTopic = new HashMap<>();
    private final Map<String, AclSet> byNamespace = new HashMap<>();

    private enum Verdict {
        OPEN,
        ALLOWED,
        DENIED
    }

    public AclSet(Collection<KafkaAcl> all) {
        this(all, List.of(), List.of());
    }

    /// Copies its arguments.
    public AclSet(
            Collection<KafkaAcl> all, Collection<AclPattern> closed, Collection<TopicCopy> copies) {
        this.all = Collections.unmodifiableSortedSet(new TreeSet<>(all));
        this.closed = Collections.unmodifiableSortedSet(new TreeSet<>(closed));
        this.copies = Collections.unmodifiableSortedSet(new TreeSet<>(copies));
        this.all.forEach(this::index);
        this.closed.forEach(pattern -> index(pattern.toPlaceholder()));
        this.copies.forEach(copy -> listOf(sourcesByTopic, copy.topic()).add(copy.source()));
    }

    private void index(KafkaAcl acl) {
        protectedTypes.add(acl.resource());
        if (acl.pattern() == KafkaAcl.PREFIXED || acl.name().equals(KafkaAcl.ANY)) {
            patterns.add(acl);
        } else {
            listOf(literal, acl.name()).add(acl);
        }
    }

    private static <T> List<T> listOf(Map<String, List<T>> lists, String key) {
        return lists.computeIfAbsent(key, _ -> new ArrayList<>());
    }

    /// Creates the set of the cluster.
    public static AclSet ofCluster(
            Collection<KafkaAcl> stored,
            Collection<AclPattern> closed,
            Collection<TopicCopy> copies) {
        Map<String, List<KafkaAcl>> aclsIn = new HashMap<>();
        Map<String, List<AclPattern>> closedIn = new HashMap<>();
        Map<String, List<TopicCopy>> copiesIn = new HashMap<>();
        for (KafkaAcl acl : stored) {
            listOf(aclsIn, QualifiedName.namespaceOf(acl.name()))
                    .add(acl.withName(QualifiedName.nameOf(acl.name())));
        }
        for (AclPattern pattern : closed) {
            listOf(closedIn, QualifiedName.namespaceOf(pattern.name()))
                    .add(pattern.withName(QualifiedName.nameOf(pattern.name())));
        }
        for (TopicCopy copy : copies) {
            listOf(copiesIn, QualifiedName.namespaceOf(copy.topic()))
                    .add(
                            new TopicCopy(
                                    QualifiedName.nameOf(copy.topic()),
                                    copy.number(),
                                    copy.source()));
        }
        AclSet cluster = new AclSet(stored, closed, copies);
        // Copies have no effect in a namespace that protects nothing.
        Stream.concat(aclsIn.keySet().stream(), closedIn.keySet().stream())
                .distinct()
                .forEach(
                        namespace ->
                                cluster.byNamespace.put(
                                        namespace,
                                        new AclSet(
                                                aclsIn.getOrDefault(namespace, List.of()),
                                                closedIn.getOrDefault(namespace, List.of()),
                                                copiesIn.getOrDefault(namespace, List.of()))));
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

    /// Returns the patterns that have lost their last ALLOW.
    public SortedSet<AclPattern> closed() {
        return closed;
    }

    /// Returns the copies, from the set of the cluster.
    public SortedSet<TopicCopy> copies() {
        return copies;
    }

    /// Returns whether every resource is open.
    public boolean isEmpty() {
        return protectedTypes.isEmpty();
    }

    /// Returns whether ACLs decide who may read a topic: its own, or those of a resource whose data it holds.
    public boolean isProtected(String topic) {
        return !isEmpty()
                && (decide("", "", KafkaAcl.READ, KafkaAcl.TOPIC, topic) != Verdict.OPEN
                        || !isOpenToGroupReader(
                                topic,
                                group ->
                                        decide("", "", KafkaAcl.READ, KafkaAcl.GROUP, group)
                                                == Verdict.OPEN)
                        || !allSources(
                                topic,
                                (_, _) -> false,
                                source ->
                                        decide("", "", KafkaAcl.READ, KafkaAcl.TOPIC, source)
                                                == Verdict.OPEN));
    }

    /// Authorizes an operation on a resource. A resource with ACLs is open only to the users that they allow.
    /// DENY takes precedence over ALLOW.
    ///
    /// @param principal in the format of [KafkaAcl#principal]
    /// @param host the client's address
    public boolean isAllowed(
            String principal, String host, byte operation, byte resource, String name) {
        if (resource != KafkaAcl.TOPIC
                || operation == KafkaAcl.DESCRIBE
                || operation == KafkaAcl.DESCRIBE_CONFIGS) {
            return decide(principal, host, operation, resource, name) != Verdict.DENIED;
        }
        return allowsTopicItself(principal, host, operation, name)
                && allSources(
                        name,
                        (topic, source) ->
                                isAllowedApart(
                                        principal,
                                        host,
                                        topic.equals(name) ? operation : KafkaAcl.READ,
                                        topic,
                                        source),
                        source -> allowsTopicItself(principal, host, KafkaAcl.READ, source));
    }

    private boolean allowsTopicItself(String principal, String host, byte operation, String topic) {
        return switch (decide(principal, host, operation, KafkaAcl.TOPIC, topic)) {
            case ALLOWED -> true;
            case DENIED -> false;
            case OPEN ->
                    isOpenToGroupReader(
                            topic,
                            group ->
                                    decide(principal, host, KafkaAcl.READ, KafkaAcl.GROUP, group)
                                            != Verdict.DENIED);
        };
    }

    /// Decides on a topic without ACLs, by the groups or transactional ids whose data it holds.
    private boolean isOpenToGroupReader(String topic, Predicate<String> mayReadGroup) {
        return switch (topic) {
            case "__consumer_offsets" -> !protectedTypes.contains(KafkaAcl.GROUP);
            case "__transaction_state" -> !protectedTypes.contains(KafkaAcl.TRANSACTIONAL_ID);
            default -> {
                String group = TopicCopy.groupOf(topic);
                yield group.isEmpty() || mayReadGroup.test(group);
            }
        };
    }

    /// Tests the sources of a topic, and their sources in turn.
    ///
    /// @param isWaived takes a topic and one of its sources, which is then not visited
    private boolean allSources(
            String topic, BiPredicate<String, String> isWaived, Predicate<String> test) {
        if (!sourcesByTopic.containsKey(topic)) {
            return true;
        }
        Set<String> visited = new HashSet<>(Set.of(topic));
        Queue<String> pending = new ArrayDeque<>(visited);
        while (pending.poll() instanceof String copy) {
            for (String source : sourcesByTopic.getOrDefault(copy, List.of())) {
                if (!isWaived.test(copy, source) && visited.add(source)) {
                    if (!test.test(source)) {
                        return false;
                    }
                    pending.add(source);
                }
            }
        }
        return true;
    }

    /// Whether an admin has granted the topic apart from its source. A wildcard does not, because it
    /// would undo a DENY on the source.
    private boolean isAllowedApart(
            String principal, String host, byte operation, String topic, String source) {
        return allowing(operation, KafkaAcl.TOPIC, topic)
                .anyMatch(
                        acl ->
                                acl.matchesClient(principal, host)
                                        && !acl.matchesResource(KafkaAcl.TOPIC, source));
    }

    private Verdict decide(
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
                        return Verdict.DENIED;
                    }
                    isAllowed |= acl.permission() == KafkaAcl.ALLOW && acl.grants(operation);
                }
            }
        }
        return hasNoAcls ? Verdict.OPEN : isAllowed ? Verdict.ALLOWED : Verdict.DENIED;
    }

    /// Returns whether an ALLOW entry for exactly this principal grants the operation. Ignores hosts
    /// and DENY entries, so [#isAllowed] must hold as well.
    public boolean isAllowedByName(String principal, byte operation, byte resource, String name) {
        return !isEmpty()
                && allowing(operation, resource, name)
                        .anyMatch(acl -> acl.principal().equals(principal));
    }

    private Stream<KafkaAcl> allowing(byte operation, byte resource, String name) {
        return Stream.concat(literal.getOrDefault(name, List.of()).stream(), patterns.stream())
                .filter(
                        acl ->
                                acl.permission() == KafkaAcl.ALLOW
                                        && acl.grants(operation)
                                        && acl.matchesResource(resource, name));
    }
}

package io.mainstay.topics.api;

import io.mainstay.common.QualifiedName;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.Set;

/// An access control entry for topics, consumer groups or transactional ids. The numeric codes are
/// those of Kafka's protocol.
///
/// @param resource [#TOPIC], [#GROUP] or [#TRANSACTIONAL_ID]
/// @param pattern [#LITERAL]: `name` is the whole name, or `*` for any; [#PREFIXED]: `name` is a
///     prefix
/// @param principal `User:ann`, or `User:*` for all users
/// @param host the client's address, or `*`
/// @param operation [#ALL] or a single operation
/// @param permission [#ALLOW] or [#DENY]
@Encoded
public record KafkaAcl(
        byte resource,
        byte pattern,
        String name,
        String principal,
        String host,
        byte operation,
        byte permission)
        implements Comparable<KafkaAcl> {

    public static final FieldCodec<KafkaAcl> CODEC = FieldCodec.of(KafkaAcl.class);

    public static final byte TOPIC = 2;
    public static final byte GROUP = 3;

    public static final byte TRANSACTIONAL_ID = 5;

    public static final byte LITERAL = 3;
    public static final byte PREFIXED = 4;

    public static final byte DENY = 2;
    public static final byte ALLOW = 3;

    public static final byte ALL = 2;
    public static final byte READ = 3;
    public static final byte WRITE = 4;
    public static final byte CREATE = 5;
    public static final byte DELETE = 6;
    public static final byte ALTER = 7;
    public static final byte DESCRIBE = 8;
    public static final byte DESCRIBE_CONFIGS = 10;
    public static final byte ALTER_CONFIGS = 11;

    public static final String ANY = "*";
    public static final String ALL_USERS = "User:*";

    /// TWO_PHASE_COMMIT, the highest operation code of Kafka 4.
    private static final byte LAST_OPERATION = 15;

    private static final int MAX_CHARACTERS = 1_024;
    private static final Set<Byte> RESOURCES = Set.of(TOPIC, GROUP, TRANSACTIONAL_ID);

    private static final Comparator<KafkaAcl> ORDER =
            Comparator.comparing(KafkaAcl::resource)
                    .thenComparing(KafkaAcl::name)
                    .thenComparing(KafkaAcl::pattern)
                    .thenComparing(KafkaAcl::principal)
                    .thenComparing(KafkaAcl::host)
                    .thenComparing(KafkaAcl::operation)
                    .thenComparing(KafkaAcl::permission);

    @Override
    public int compareTo(KafkaAcl other) {
        return ORDER.compare(this, other);
    }

    public KafkaAcl withName(String newName) {
        return new KafkaAcl(resource, pattern, newName, principal, host, operation, permission);
    }

    /// Whether this ACL applies to the given resource.
    public boolean matchesResource(byte requested, String resourceName) {
        return resource == requested
                && (pattern == PREFIXED
                        ? resourceName.startsWith(name)
                        : name.equals(ANY) || name.equals(resourceName));
    }

    boolean matchesClient(String clientPrincipal, String clientHost) {
        return (principal.equals(ALL_USERS) || principal.equals(clientPrincipal))
                && (host.equals(ANY) || host.equals(clientHost));
    }

    /// READ, WRITE, DELETE and ALTER imply DESCRIBE; ALTER_CONFIGS implies DESCRIBE_CONFIGS.
    boolean grants(byte requested) {
        return operation == ALL
                || operation == requested
                || (requested == DESCRIBE
                        && (operation == READ
                                || operation == WRITE
                                || operation == DELETE
                                || operation == ALTER))
                || (requested == DESCRIBE_CONFIGS && operation == ALTER_CONFIGS);
    }

    /// Returns an error message, or `null` if the ACL is valid. Rejects ACLs that could never take
    /// effect, so that no operator relies on them.
    public @Nullable String validate() {
        if (!RESOURCES.contains(resource)) {
            return "ACLs apply to topics, groups and transactional ids only; cluster-wide permissions come from user roles";
        }
        if (pattern != LITERAL && pattern != PREFIXED) {
            return "Pattern type must be LITERAL or PREFIXED";
        }
        if (name.isEmpty() || name.length() > MAX_CHARACTERS) {
            return "Resource name must have 1 to 1024 characters";
        }
        if (QualifiedName.isReserved(name)) {
            return "Resource name must not start with U+0001";
        }
        if (!principal.matches("User:.{1,1024}")
                || host.isEmpty()
                || host.length() > MAX_CHARACTERS) {
            return "Principal must be User:NAME or User:*, and host must be an address or *";
        }
        if (operation < ALL || operation > LAST_OPERATION) {
            return "Operation must not be ANY or UNKNOWN";
        }
        return permission == ALLOW || permission == DENY
                ? null
                : "Permission type must be ALLOW or DENY";
    }
}

package io.mainstay.head.kafka;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientPrincipal;

import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

import java.util.Set;

/// Authorizes requests by the user's role. Checked for each request, so that a role change takes
/// effect at once. Confined to the event loop.
final class KafkaRoleAuthorizer {

    /// Requests that change nothing except a group's consumed position.
    private static final Set<ApiKeys> VIEWER_KEYS =
            Set.of(
                    ApiKeys.METADATA,
                    ApiKeys.DESCRIBE_CLUSTER,
                    ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
                    ApiKeys.DESCRIBE_QUORUM,
                    ApiKeys.FETCH,
                    ApiKeys.LIST_OFFSETS,
                    ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                    ApiKeys.DESCRIBE_CONFIGS,
                    ApiKeys.FIND_COORDINATOR,
                    ApiKeys.JOIN_GROUP,
                    ApiKeys.SYNC_GROUP,
                    ApiKeys.HEARTBEAT,
                    ApiKeys.LEAVE_GROUP,
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    ApiKeys.CONSUMER_GROUP_DESCRIBE,
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    ApiKeys.SHARE_GROUP_DESCRIBE,
                    ApiKeys.SHARE_FETCH,
                    ApiKeys.SHARE_ACKNOWLEDGE,
                    ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                    ApiKeys.OFFSET_COMMIT,
                    ApiKeys.OFFSET_FETCH,
                    ApiKeys.LIST_GROUPS,
                    ApiKeys.LIST_TRANSACTIONS,
                    ApiKeys.DESCRIBE_TRANSACTIONS,
                    ApiKeys.DESCRIBE_GROUPS,
                    ApiKeys.DESCRIBE_PRODUCERS,
                    ApiKeys.DESCRIBE_LOG_DIRS,
                    ApiKeys.LIST_PARTITION_REASSIGNMENTS);

    /// Requests that abort other clients' transactions, or move leaders or replicas.
    private static final Set<ApiKeys> OPERATOR_KEYS =
            Set.of(
                    ApiKeys.WRITE_TXN_MARKERS,
                    ApiKeys.ELECT_LEADERS,
                    ApiKeys.ALTER_PARTITION_REASSIGNMENTS);

    /// The namespace of all topics, as of transactions.
    private static final String NAMESPACE = "default";

    /// Only an admin may view or change users and their permissions, as in every other protocol.
    private static final Set<ApiKeys> ADMIN_KEYS =
            Set.of(
                    ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                    ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                    ApiKeys.CREATE_ACLS,
                    ApiKeys.DESCRIBE_ACLS,
                    ApiKeys.DELETE_ACLS,
                    ApiKeys.ALTER_CLIENT_QUOTAS,
                    ApiKeys.DESCRIBE_CLIENT_QUOTAS);

    private final Authenticator authenticator;
    private long revision = -1;
    private @Nullable ClientPrincipal lastPrincipal;
    private @Nullable ClientPrincipal user;

    KafkaRoleAuthorizer(Authenticator authenticator) {
        this.authenticator = authenticator;
    }

    /// Returns the caller's current principal, or `null` if the caller is unauthenticated or no
    /// longer valid.
    @Nullable ClientPrincipal currentUser(KafkaClientState caller) {
        long currentRevision = authenticator.revision();
        ClientPrincipal authenticated = caller.principal();
        if (authenticated == null && !authenticator.isRequired()) {
            authenticated = ClientPrincipal.ANONYMOUS;
            caller.setPrincipal(authenticated);
        }
        if (currentRevision != revision || authenticated != lastPrincipal) {
            revision = currentRevision;
            lastPrincipal = authenticated;
            user = authenticated == null ? null : authenticator.refresh(authenticated);
        }
        return user;
    }

    static boolean isAllowed(ClientPrincipal user, ApiKeys key) {
        if (!user.canAccess(NAMESPACE)) {
            return false;
        }
        if (ADMIN_KEYS.contains(key)) {
            return user.role() == Role.ADMIN;
        }
        return switch (user.role()) {
            case ADMIN, OPERATOR -> true;
            case SERVICE -> !OPERATOR_KEYS.contains(key);
            case VIEWER -> VIEWER_KEYS.contains(key);
            case CLIENT -> false;
        };
    }

    /// Whether the user may use the Kafka listeners at all.
    static boolean canAuthenticate(ClientPrincipal user) {
        return user.role() != Role.CLIENT && user.canAccess(NAMESPACE);
    }

    /// Returns the reason why the user may not.
    static String rejectionReason(ClientPrincipal user) {
        return user.canAccess(NAMESPACE)
                ? "This user is not authorized to use topics"
                : "User %s is restricted to %s, but topics are in namespace '%s'"
                        .formatted(user.displayName(), user.namespaces(), NAMESPACE);
    }
}

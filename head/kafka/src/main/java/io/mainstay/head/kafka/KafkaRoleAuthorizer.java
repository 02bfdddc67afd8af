package io.mainstay.head.kafka;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.base.Authenticator;

import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;

/// Maps requests to actions of the [Authorizer]. Checked for each request, so that a role change
/// takes effect at once. Confined to the event loop.
final class KafkaRoleAuthorizer {

    /// Requests that change nothing except a group's consumed position.
    private static final Set<ApiKeys> READ_KEYS =
            EnumSet.of(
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
    private static final Set<ApiKeys> OPERATE_KEYS =
            EnumSet.of(
                    ApiKeys.WRITE_TXN_MARKERS,
                    ApiKeys.ELECT_LEADERS,
                    ApiKeys.ALTER_PARTITION_REASSIGNMENTS);

    /// Requests about the replicas and leaders that all namespaces share.
    private static final Set<ApiKeys> CLUSTER_WIDE_KEYS =
            EnumSet.of(ApiKeys.ELECT_LEADERS, ApiKeys.ALTER_PARTITION_REASSIGNMENTS);

    private static final Resource DEFAULT_TOPICS = Resource.inDefault(ResourceType.TOPIC, "");

    /// Only an admin may view or change users and their permissions, as in every other protocol.
    private static final Set<ApiKeys> ADMINISTER_KEYS =
            EnumSet.of(
                    ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
                    ApiKeys.ALTER_USER_SCRAM_CREDENTIALS,
                    ApiKeys.CREATE_ACLS,
                    ApiKeys.DESCRIBE_ACLS,
                    ApiKeys.DELETE_ACLS,
                    ApiKeys.ALTER_CLIENT_QUOTAS,
                    ApiKeys.DESCRIBE_CLIENT_QUOTAS);

    private final Authenticator authenticator;
    private long revision = -1;
    private @Nullable Principal lastPrincipal;
    private @Nullable Principal user;

    /// The namespace of the connection's first request after authentication.
    private @Nullable String namespace;

    KafkaRoleAuthorizer(Authenticator authenticator) {
        this.authenticator = authenticator;
    }

    /// Returns the caller's current principal, or `null` if the caller is unauthenticated or no
    /// longer valid.
    @Nullable Principal currentUser(KafkaClientState caller) {
        long currentRevision = authenticator.revision();
        Principal authenticated = caller.principal();
        if (authenticated == null && !authenticator.isRequired()) {
            authenticated = Principal.ANONYMOUS;
            caller.setPrincipal(authenticated);
        }
        if (currentRevision != revision || authenticated != lastPrincipal) {
            revision = currentRevision;
            lastPrincipal = authenticated;
            user = authenticated == null ? null : authenticator.refresh(authenticated);
        }
        return user;
    }

    /// Fails if the user's home differs from that of the connection's earlier requests. The client
    /// has metadata, sessions and producer ids of that namespace.
    void checkSameNamespace(Principal current) throws IOException {
        if (namespace == null) {
            namespace = current.home();
        } else if (!namespace.equals(current.home())) {
            throw new IOException(
                    "the home namespace of user '%s' changed from '%s' to '%s'"
                            .formatted(current.displayName(), namespace, current.home()));
        }
    }

    /// Returns the resource that stands for the topics, groups and transactional ids in the user's
    /// home namespace.
    static Resource topics(Principal user) {
        return user.home().equals(Resource.DEFAULT_NAMESPACE)
                ? DEFAULT_TOPICS
                : new Resource(ResourceType.TOPIC, user.home(), "");
    }

    static Action action(ApiKeys key) {
        if (READ_KEYS.contains(key)) {
            return Action.READ;
        }
        if (OPERATE_KEYS.contains(key)) {
            return Action.OPERATE;
        }
        return ADMINISTER_KEYS.contains(key) ? Action.ADMINISTER : Action.WRITE;
    }

    /// Decides on a request, and writes a denial to the audit log.
    static boolean authorize(Principal user, ApiKeys key) {
        if (!Authorizer.authorize(user, action(key), topics(user)).isAllowed()) {
            return false;
        }
        if (CLUSTER_WIDE_KEYS.contains(key) && !Authorizer.isClusterOperator(user)) {
            AuditLog.denied(
                    user.name(), key.name, "not allowed for a user that is bound to namespaces");
            return false;
        }
        return true;
    }

    /// Whether the user may use the Kafka listeners at all.
    static boolean canAuthenticate(Principal user) {
        return Authorizer.isAllowed(user, Action.READ, topics(user));
    }

    /// Returns the reason why the user may not.
    static String rejectionReason(Principal user) {
        return user.canAccess(user.home())
                ? "This user is not authorized to use topics"
                : "User %s is restricted to %s, but its home namespace is '%s'"
                        .formatted(user.displayName(), user.namespaces(), user.home());
    }
}

package io.mainstay.head.kafka;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.KafkaAcl;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;

import java.util.Map;
import java.util.function.Predicate;

/// Decides what the sender of a request may do, by role and by ACLs.
///
/// @param host the client's address
record KafkaPermissions(Principal user, AclSet acls, String host) {

    /// Maps each operation on a resource type to a request that the user's role must allow.
    private static final Map<AclOperation, ApiKeys> ON_TOPICS =
            Map.of(
                    AclOperation.READ, ApiKeys.FETCH,
                    AclOperation.WRITE, ApiKeys.PRODUCE,
                    AclOperation.CREATE, ApiKeys.CREATE_TOPICS,
                    AclOperation.DELETE, ApiKeys.DELETE_TOPICS,
                    AclOperation.ALTER, ApiKeys.CREATE_PARTITIONS,
                    AclOperation.DESCRIBE, ApiKeys.METADATA,
                    AclOperation.DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS,
                    AclOperation.ALTER_CONFIGS, ApiKeys.ALTER_CONFIGS);

    private static final Map<AclOperation, ApiKeys> ON_GROUPS =
            Map.of(
                    AclOperation.READ, ApiKeys.JOIN_GROUP,
                    AclOperation.DELETE, ApiKeys.DELETE_GROUPS,
                    AclOperation.DESCRIBE, ApiKeys.DESCRIBE_GROUPS,
                    AclOperation.DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS,
                    AclOperation.ALTER_CONFIGS, ApiKeys.ALTER_CONFIGS);

    private static final Map<AclOperation, ApiKeys> ON_CLUSTER =
            Map.of(
                    AclOperation.CREATE, ApiKeys.CREATE_TOPICS,
                    AclOperation.ALTER, ApiKeys.CREATE_ACLS,
                    AclOperation.DESCRIBE, ApiKeys.DESCRIBE_CLUSTER,
                    AclOperation.CLUSTER_ACTION, ApiKeys.WRITE_TXN_MARKERS,
                    AclOperation.DESCRIBE_CONFIGS, ApiKeys.DESCRIBE_CONFIGS,
                    AclOperation.ALTER_CONFIGS, ApiKeys.ALTER_CLIENT_QUOTAS,
                    AclOperation.IDEMPOTENT_WRITE, ApiKeys.INIT_PRODUCER_ID);

    /// Whether ACLs allow an operation. They do not apply to an admin.
    boolean allows(byte operation, byte resource, String name) {
        return isExemptFromAcls()
                || acls.isAllowed("User:" + user.name(), host, operation, resource, name);
    }

    /// Checks the ACLs, and writes a denial to the audit log.
    boolean authorize(byte operation, byte resource, String name) {
        if (allows(operation, resource, name)) {
            return true;
        }
        String type =
                switch (resource) {
                    case KafkaAcl.GROUP -> "consumer group";
                    case KafkaAcl.TRANSACTIONAL_ID -> "transactional id";
                    default -> "topic";
                };
        AuditLog.denied(
                user.name(),
                "%s on %s '%s'".formatted(AclOperation.fromCode(operation), type, name),
                "not allowed by the ACLs");
        return false;
    }

    boolean mayDescribeTopic(String topic) {
        return allows(KafkaAcl.DESCRIBE, KafkaAcl.TOPIC, topic);
    }

    /// Whether an ACL that names this user, not `User:*`, allows an operation.
    boolean isAllowedByName(byte operation, byte resource, String name) {
        return acls.isAllowedByName("User:" + user.name(), operation, resource, name);
    }

    boolean isExemptFromAcls() {
        return acls.isEmpty()
                || Authorizer.isAllowed(user, Action.BYPASS_ACLS, KafkaRoleAuthorizer.topics(user));
    }

    /// Whether the user's role allows a request.
    boolean allows(ApiKeys request) {
        return Authorizer.isAllowed(
                user, KafkaRoleAuthorizer.action(request), KafkaRoleAuthorizer.topics(user));
    }

    /// Returns the authorized operations on a topic, as the protocol's bit field.
    int topicOperations(String topic) {
        return bits(ON_TOPICS, operation -> allows(operation.code(), KafkaAcl.TOPIC, topic));
    }

    /// Returns the authorized operations on a consumer group or share group.
    int groupOperations(String group) {
        return bits(ON_GROUPS, operation -> allows(operation.code(), KafkaAcl.GROUP, group));
    }

    /// Returns the authorized operations on the cluster, which has no ACLs.
    int clusterOperations() {
        return bits(ON_CLUSTER, _ -> true);
    }

    private int bits(Map<AclOperation, ApiKeys> operations, Predicate<AclOperation> byAcls) {
        int bits = 0;
        for (Map.Entry<AclOperation, ApiKeys> one : operations.entrySet()) {
            if (allows(one.getValue()) && byAcls.test(one.getKey())) {
                bits |= 1 << one.getKey().code();
            }
        }
        return bits;
    }
}

package io.mainstay.rocketmq.broker;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.namespace.TopicNamespace;

/// Authorizes a user's requests in its home namespace: by role, and then by the ACLs that Kafka clients are subject to. Operations are those of [KafkaAcl].
///
/// @param host the client's address
public record BrokerPermissions(Principal user, String host, AclStore acls) {
    public void checkRole(Action action) {
        checkRole(action, new Resource(ResourceType.TOPIC, user.home(), ""));
    }

    private void checkRole(Action action, Resource resource) {
        if (!Authorizer.authorize(user, action, resource).isAllowed()) {
            throw BrokerException.denied(
                    "User '%s' is not authorized for %s on %s"
                            .formatted(user.displayName(), action, resource));
        }
    }

    public boolean hasRole(Action action) {
        return Authorizer.isAllowed(
                user, action, new Resource(ResourceType.TOPIC, user.home(), ""));
    }

    /// A retry or dead letter topic also needs the permission to consume in its group.
    public void checkTopic(byte operation, String topic) {
        String stored = RocketMqNames.storedTopic(topic);
        if (TopicNamespace.isInternal(stored)) {
            throw BrokerException.denied("Topic '" + topic + "' is internal");
        }
        check(operation, KafkaAcl.TOPIC, new Resource(ResourceType.TOPIC, user.home(), stored));
        if (RocketMqNames.groupOf(topic) instanceof String group) {
            checkGroup(groupOperation(operation), group);
        }
    }

    public void checkGroup(byte operation, String group) {
        RocketMqNames.checkGroup(group);
        check(
                operation,
                KafkaAcl.GROUP,
                new Resource(ResourceType.CONSUMER_GROUP, user.home(), group));
    }

    /// Like [#checkTopic], but without the audit log.
    public boolean allowsTopic(byte operation, String topic) {
        String stored = RocketMqNames.storedTopic(topic);
        String group = RocketMqNames.groupOf(topic);
        return !TopicNamespace.isInternal(stored)
                && hasRole(actionOf(operation))
                && aclsAllow(operation, KafkaAcl.TOPIC, stored)
                && (group == null || allowsGroup(groupOperation(operation), group));
    }

    public boolean allowsGroup(byte operation, String group) {
        return hasRole(actionOf(operation)) && aclsAllow(operation, KafkaAcl.GROUP, group);
    }

    /// Whether an ACL that names this user lets it consume in a group of other users.
    boolean isInvitedTo(String group) {
        return acls.current()
                .isAllowedByName("User:" + user.name(), KafkaAcl.READ, KafkaAcl.GROUP, group);
    }

    private static byte groupOperation(byte onTopic) {
        return onTopic == KafkaAcl.DESCRIBE ? KafkaAcl.DESCRIBE : KafkaAcl.READ;
    }

    private void check(byte operation, byte type, Resource resource) {
        Action action = actionOf(operation);
        checkRole(action, resource);
        if (!aclsAllow(operation, type, resource.name())) {
            AuditLog.denied(user.name(), action + " on " + resource, "not allowed by the ACLs");
            throw BrokerException.denied(
                    "The ACLs do not allow user '%s' this request on %s"
                            .formatted(user.displayName(), resource));
        }
    }

    private boolean aclsAllow(byte operation, byte type, String name) {
        AclSet current = acls.current();
        return current.isEmpty()
                || hasRole(Action.BYPASS_ACLS)
                || current.isAllowed("User:" + user.name(), host, operation, type, name);
    }

    private static Action actionOf(byte operation) {
        return switch (operation) {
            case KafkaAcl.READ, KafkaAcl.DESCRIBE, KafkaAcl.DESCRIBE_CONFIGS -> Action.READ;
            default -> Action.WRITE;
        };
    }
}

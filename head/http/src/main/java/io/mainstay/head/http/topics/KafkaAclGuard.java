package io.mainstay.head.http.topics;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;

/// Applies Kafka ACLs to the admin API callers that are subject to them. Each method responds with
/// 403 and returns false if the ACLs deny the operation.
///
/// @param store the ACLs of the request's namespace
record KafkaAclGuard(AclStore store) {

    /// @param operation an operation code of [KafkaAcl]
    /// @param verb the operation in the error message
    boolean authorizeTopic(AdminRequest request, byte operation, String verb, String topic) {
        return authorize(request, operation, KafkaAcl.TOPIC, topic, verb + " topic");
    }

    /// Requires any of the operations that a topic's PUT may need. Its body decides which ones it does.
    boolean authorizeAnyTopicChange(AdminRequest request, String verb, String topic) {
        return isAllowed(request, KafkaAcl.ALTER, KafkaAcl.TOPIC, topic)
                || isAllowed(request, KafkaAcl.ALTER_CONFIGS, KafkaAcl.TOPIC, topic)
                || authorizeTopic(request, KafkaAcl.CREATE, verb, topic);
    }

    /// Requires what a Kafka client needs to commit offsets.
    boolean authorizeCommit(AdminRequest request, String group, String topic) {
        return authorize(request, KafkaAcl.READ, KafkaAcl.GROUP, group, "use consumer group")
                && authorizeTopic(request, KafkaAcl.READ, "read", topic);
    }

    boolean authorizeGroupDeletion(AdminRequest request, String group) {
        return authorize(request, KafkaAcl.DELETE, KafkaAcl.GROUP, group, "delete consumer group");
    }

    private boolean authorize(
            AdminRequest request, byte operation, byte type, String name, String description) {
        if (isAllowed(request, operation, type, name)) {
            return true;
        }
        request.denyByAcl(description + " '" + name + "'");
        return false;
    }

    private boolean isAllowed(AdminRequest request, byte operation, byte type, String name) {
        String user = "User:" + request.principal().name();
        return !request.isSubjectToAcls()
                || store.current().isAllowed(user, request.clientHost(), operation, type, name);
    }
}

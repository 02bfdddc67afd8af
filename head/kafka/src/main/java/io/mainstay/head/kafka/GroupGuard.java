package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserInfo;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.namespace.GroupAdmission;
import io.mainstay.topics.namespace.GroupOwnership;
import io.mainstay.topics.namespace.GroupQuota;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Decides whether a client may consume in a group, after its role and the ACLs have allowed the
/// request. Applies [GroupOwnership] and [GroupQuota]. A request waits only when a group is new or
/// changes its owner.
record GroupGuard(
        String namespace, GroupOwnership ownership, GroupQuota quota, AccessControl access) {

    /// Wraps the handler of a request that changes a group's members or offsets.
    BiConsumer<KafkaCall, KafkaPermissions> wrap(BiConsumer<KafkaCall, KafkaPermissions> handler) {
        Supplier<OptionalLong> newestViewerMs = this::newestViewerMs;
        return (call, permissions) -> {
            ownership.markLegacyGroups(newestViewerMs);
            CompletableFuture<GroupAdmission> pending = check(call.request().data(), permissions);
            if (pending == null) {
                handler.accept(call, permissions);
            } else {
                pending.whenCompleteAsync(
                        (admission, failure) ->
                                KafkaRequestDispatcher.run(
                                        call,
                                        () -> {
                                            if (admission instanceof GroupAdmission.Admitted) {
                                                handler.accept(call, permissions);
                                            } else {
                                                reject(
                                                        call,
                                                        permissions,
                                                        failure == null
                                                                ? admission
                                                                : new GroupAdmission.Unavailable());
                                            }
                                        }),
                        call.loop());
            }
        };
    }

    private OptionalLong newestViewerMs() {
        return access.users().stream()
                .filter(user -> user.role() == Role.VIEWER)
                .mapToLong(UserInfo::createdMs)
                .max();
    }

    /// Returns `null` if the request is admitted at once.
    private @Nullable CompletableFuture<GroupAdmission> check(
            ApiMessage request, KafkaPermissions permissions) {
        String group = groupOf(request);
        if (group == null || (group.isEmpty() && !mayHaveEmptyGroupId(request))) {
            // The handler rejects it.
            return null;
        }
        if (mayCreateGroup(request) && quota.needsCheck(group)) {
            return quota.admit(group)
                    .thenCompose(
                            admission -> {
                                CompletableFuture<GroupAdmission> owned =
                                        admission instanceof GroupAdmission.Admitted
                                                ? checkOwner(group, request, permissions)
                                                : null;
                                return owned == null
                                        ? CompletableFuture.completedFuture(admission)
                                        : owned;
                            });
        }
        return checkOwner(group, request, permissions);
    }

    private @Nullable CompletableFuture<GroupAdmission> checkOwner(
            String group, ApiMessage request, KafkaPermissions permissions) {
        String owner = ownership.owner(group);
        if (permissions.allows(ApiKeys.PRODUCE)) {
            // If the release fails, the next request repeats it.
            return owner == null || isOffsetResetByOperator(request, permissions)
                    ? null
                    : ownership.release(group).thenApply(_ -> GroupAdmission.ADMITTED);
        }
        String user = permissions.user().name();
        if (user.equals(owner)
                || permissions.isAllowedByName(KafkaAcl.READ, KafkaAcl.GROUP, group)) {
            return null;
        }
        return group.isEmpty()
                ? CompletableFuture.completedFuture(
                        new GroupAdmission.Denied("The group without a name cannot have an owner"))
                : ownership.claim(group, user, permissions.user().createdMs());
    }

    /// An operator who moves a group's offsets leaves the group to its owner.
    private static boolean isOffsetResetByOperator(
            ApiMessage request, KafkaPermissions permissions) {
        return (request instanceof AlterShareGroupOffsetsRequestData
                        || (request instanceof OffsetCommitRequestData commit
                                && commit.generationIdOrMemberEpoch() < 0))
                && permissions.allows(ApiKeys.WRITE_TXN_MARKERS);
    }

    private static @Nullable String groupOf(ApiMessage request) {
        return switch (request) {
            case JoinGroupRequestData data -> data.groupId();
            case SyncGroupRequestData data -> data.groupId();
            case HeartbeatRequestData data -> data.groupId();
            case LeaveGroupRequestData data -> data.groupId();
            case OffsetCommitRequestData data -> data.groupId();
            case TxnOffsetCommitRequestData data -> data.groupId();
            case ConsumerGroupHeartbeatRequestData data -> data.groupId();
            case ShareGroupHeartbeatRequestData data -> data.groupId();
            case ShareFetchRequestData data -> data.groupId();
            case ShareAcknowledgeRequestData data -> data.groupId();
            case AlterShareGroupOffsetsRequestData data -> data.groupId();
            default ->
                    throw new IllegalArgumentException(
                            "Not a request of a group member: " + request.apiKey());
        };
    }

    /// Kafka accepts commits with an empty group id, for old clients.
    private static boolean mayHaveEmptyGroupId(ApiMessage request) {
        return request instanceof OffsetCommitRequestData;
    }

    private static boolean mayCreateGroup(ApiMessage request) {
        return switch (request) {
            case JoinGroupRequestData data -> data.memberId().isEmpty();
            case OffsetCommitRequestData data -> data.generationIdOrMemberEpoch() < 0;
            case TxnOffsetCommitRequestData data -> data.generationIdOrMemberEpoch() < 0;
            case ConsumerGroupHeartbeatRequestData data -> data.memberEpoch() == 0;
            case ShareGroupHeartbeatRequestData data -> data.memberEpoch() == 0;
            case AlterShareGroupOffsetsRequestData _ -> true;
            default -> false;
        };
    }

    /// Most responses of groups have no field for a message, so the reason is in the audit log.
    private void reject(KafkaCall call, KafkaPermissions permissions, GroupAdmission admission) {
        ApiException error =
                switch (admission) {
                    case GroupAdmission.Denied(String message) ->
                            Errors.GROUP_AUTHORIZATION_FAILED.exception(message);
                    case GroupAdmission.OverQuota(String message) ->
                            Errors.POLICY_VIOLATION.exception(message);
                    case GroupAdmission.Admitted _, GroupAdmission.Unavailable _ -> null;
                };
        ApiMessage request = call.request().data();
        if (error == null) {
            // Share consumers retry a fetch only for errors of their session.
            boolean inShareSession =
                    request instanceof ShareFetchRequestData
                            || request instanceof ShareAcknowledgeRequestData;
            call.reject(
                    (inShareSession
                                    ? Errors.SHARE_SESSION_NOT_FOUND
                                    : Errors.COORDINATOR_NOT_AVAILABLE)
                            .exception());
            return;
        }
        String message = String.valueOf(error.getMessage());
        AuditLog.denied(
                permissions.user().name(),
                "use of "
                        + new Resource(
                                ResourceType.CONSUMER_GROUP,
                                namespace,
                                String.valueOf(groupOf(request))),
                message);
        ApiMessage response = call.request().getErrorResponse(error).data();
        if (response instanceof ConsumerGroupHeartbeatResponseData heartbeat) {
            heartbeat.setErrorMessage(message);
        } else if (response instanceof ShareGroupHeartbeatResponseData heartbeat) {
            heartbeat.setErrorMessage(message);
        }
        call.respond(response);
    }
}

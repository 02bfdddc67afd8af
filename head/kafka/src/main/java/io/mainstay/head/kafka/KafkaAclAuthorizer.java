package io.mainstay.head.kafka;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicStore;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Authorizes requests against the ACLs. Admins are always allowed, and so is every user while no
/// ACLs exist.
///
/// A request that needs a permission its sender lacks is rejected as a whole. In Produce, Fetch and
/// Metadata requests only the unauthorized topics are rejected. List responses omit what the client
/// may not describe.
record KafkaAclAuthorizer(TopicStore logs, AclStore store) {

    /// Runs the handler if the request is allowed, and rejects the request otherwise.
    ///
    /// @param handler receives the allowed part of the request
    void authorize(
            KafkaCall call, Principal user, BiConsumer<KafkaCall, KafkaPermissions> handler) {
        AclSet acls = store.current();
        String host = acls.isEmpty() ? "" : call.context().clientAddress().getHostAddress();
        KafkaPermissions permissions = new KafkaPermissions(user, acls, host);
        if (call.request().data() instanceof OffsetCommitRequestData commit
                && !mayCommit(permissions, commit)) {
            call.reject(Errors.GROUP_AUTHORIZATION_FAILED.exception());
            return;
        }
        if (permissions.isExemptFromAcls()) {
            handler.accept(call, permissions);
            return;
        }
        Consumer<KafkaCall> next = allowed -> handler.accept(allowed, permissions);
        Requester requester = new Requester(permissions, call);
        switch (call.request().data()) {
            case ProduceRequestData request -> authorizeProduce(requester, request, next);
            // Their handlers check each topic.
            case FetchRequestData _, MetadataRequestData _, DescribeTopicPartitionsRequestData _ ->
                    next.accept(call);
            default -> {
                ApiException denial = findDenial(requester);
                if (denial == null) {
                    next.accept(
                            withResponseFilter(
                                    call, message -> removeUnauthorized(permissions, message)));
                } else {
                    call.reject(denial);
                }
            }
        }
    }

    /// A member of a group commits as part of consuming. A commit from outside the group overwrites
    /// the offsets of its consumers, so it is a write, unless an ACL allows it to this user.
    private static boolean mayCommit(KafkaPermissions permissions, OffsetCommitRequestData commit) {
        return commit.generationIdOrMemberEpoch() >= 0
                || permissions.isAllowedByName(KafkaAcl.READ, KafkaAcl.GROUP, commit.groupId())
                || Authorizer.authorize(
                                permissions.user(),
                                Action.WRITE,
                                new Resource(
                                        ResourceType.CONSUMER_GROUP,
                                        permissions.user().home(),
                                        commit.groupId()))
                        .isAllowed();
    }

    /// A request with its sender's permissions.
    private record Requester(KafkaPermissions permissions, KafkaCall call) {}

    /// Returns a copy of the call that applies `filter` to its response.
    static KafkaCall withResponseFilter(
            KafkaCall call, UnaryOperator<@Nullable ApiMessage> filter) {
        return new KafkaCall(
                call.context(),
                call.request(),
                call.version(),
                call.caller(),
                call.loop(),
                message -> call.respond(filter.apply(message)));
    }

    private @Nullable ApiException findDenial(Requester requester) {
        List<AclRequirements.Requirement> needs =
                AclRequirements.of(requester.call().request().data(), logs.topics());
        if (needs == null) {
            return Errors.CLUSTER_AUTHORIZATION_FAILED.exception();
        }
        for (AclRequirements.Requirement need : needs) {
            if (!requester
                    .permissions()
                    .authorize(need.operation(), need.resource(), need.name())) {
                return switch (need.resource()) {
                    case KafkaAcl.GROUP -> Errors.GROUP_AUTHORIZATION_FAILED.exception();
                    case KafkaAcl.TRANSACTIONAL_ID ->
                            Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
                    default -> Errors.TOPIC_AUTHORIZATION_FAILED.exception();
                };
            }
        }
        return null;
    }

    static @Nullable ApiMessage removeUnauthorized(
            KafkaPermissions permissions, @Nullable ApiMessage message) {
        if (message instanceof ListGroupsResponseData groups) {
            groups.setGroups(
                    groups.groups().stream()
                            .filter(
                                    each ->
                                            permissions.allows(
                                                    KafkaAcl.DESCRIBE,
                                                    KafkaAcl.GROUP,
                                                    each.groupId()))
                            .toList());
        } else if (message instanceof DescribeLogDirsResponseData directories) {
            directories
                    .results()
                    .forEach(
                            each ->
                                    each.topics()
                                            .removeIf(
                                                    topic ->
                                                            !permissions.mayDescribeTopic(
                                                                    topic.name())));
        } else if (message instanceof ListPartitionReassignmentsResponseData moves) {
            moves.topics().removeIf(topic -> !permissions.mayDescribeTopic(topic.name()));
        } else if (message instanceof ElectLeadersResponseData elections) {
            elections
                    .replicaElectionResults()
                    .removeIf(each -> !permissions.mayDescribeTopic(each.topic()));
        } else if (message instanceof ListTransactionsResponseData producers) {
            producers.setTransactionStates(
                    producers.transactionStates().stream()
                            .filter(
                                    each ->
                                            permissions.allows(
                                                    KafkaAcl.DESCRIBE,
                                                    KafkaAcl.TRANSACTIONAL_ID,
                                                    each.transactionalId()))
                            .toList());
        }
        return message;
    }

    private void authorizeProduce(
            Requester requester, ProduceRequestData request, Consumer<KafkaCall> next) {
        String transactionalId = request.transactionalId();
        if (transactionalId != null
                && !requester
                        .permissions()
                        .authorize(KafkaAcl.WRITE, KafkaAcl.TRANSACTIONAL_ID, transactionalId)) {
            requester.call().reject(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception());
            return;
        }
        List<TopicProduceResponse> denied = new ArrayList<>();
        for (TopicProduceData topic : List.copyOf(request.topicData())) {
            String name = AclRequirements.topicName(logs.topics(), topic.name(), topic.topicId());
            if (name != null
                    && !requester.permissions().authorize(KafkaAcl.WRITE, KafkaAcl.TOPIC, name)) {
                request.topicData().remove(topic);
                denied.add(deniedResponse(topic));
            }
        }
        next.accept(
                denied.isEmpty()
                        ? requester.call()
                        : withResponseFilter(
                                requester.call(),
                                message -> {
                                    if (message instanceof ProduceResponseData response) {
                                        denied.forEach(response.responses()::add);
                                    }
                                    return message;
                                }));
    }

    private static TopicProduceResponse deniedResponse(TopicProduceData topic) {
        TopicProduceResponse topicResponse =
                new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
        topic.partitionData()
                .forEach(
                        partition ->
                                topicResponse
                                        .partitionResponses()
                                        .add(
                                                new PartitionProduceResponse()
                                                        .setIndex(partition.index())
                                                        .setBaseOffset(-1)
                                                        .setErrorCode(
                                                                Errors.TOPIC_AUTHORIZATION_FAILED
                                                                        .code())));
        return topicResponse;
    }
}

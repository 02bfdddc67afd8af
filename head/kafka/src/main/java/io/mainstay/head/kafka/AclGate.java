package io.mainstay.head.kafka;

import io.mainstay.access.api.Role;
import io.mainstay.head.base.Principal;
import io.mainstay.log.api.KafkaAcl;
import io.mainstay.log.api.AclStore;
import io.mainstay.log.api.AclSet;
import io.mainstay.log.api.TopicStore;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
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

/// Lets requests pass as ACLs say. An admin passes everywhere, and everybody does while there are no ACLs.
///
/// A request that needs something that its sender may not is refused as a whole; but of several topics in a produce or metadata request only those are refused, and lists
/// leave out what the client may not see.
record AclGate(TopicStore logs, AclStore store) {

    /// Begins what is allowed.
    ///
    /// @param handler takes it
    void pass(Call call, Principal user, BiConsumer<Call, Permissions> handler) {
        AclSet acls = store.current();
        String host = acls.isEmpty() ? "" : call.context().clientAddress().getHostAddress();
        Permissions permissions = new Permissions(user, acls, host);
        if (acls.isEmpty() || user.role() == Role.ADMIN) {
            handler.accept(call, permissions);
            return;
        }
        Consumer<Call> next = allowed -> handler.accept(allowed, permissions);
        Client client = new Client(permissions, call);
        switch (call.request().data()) {
            case ProduceRequestData asked -> produce(client, asked, next);
            // Their handlers check each topic.
            case MetadataRequestData _, DescribeTopicPartitionsRequestData _ -> next.accept(call);
            default -> {
                ApiException refusal = refusal(client);
                if (refusal == null) {
                    next.accept(answering(call, message -> seen(client, message)));
                } else {
                    call.refuse(refusal);
                }
            }
        }
    }

    /// Who asks.
    private record Client(Permissions permissions, Call call) {

        boolean may(byte operation, byte resource, String what) {
            return permissions.allows(operation, resource, what);
        }
    }

    /// Returns the call with a function that changes its response.
    static Call answering(Call call, UnaryOperator<@Nullable ApiMessage> change) {
        return new Call(
                call.context(),
                call.request(),
                call.version(),
                call.caller(),
                call.loop(),
                message -> call.answer(change.apply(message)));
    }

    private @Nullable ApiException refusal(Client client) {
        List<AclNeeds.Need> needs = AclNeeds.of(client.call().request().data(), logs.topics());
        if (needs == null) {
            return Errors.CLUSTER_AUTHORIZATION_FAILED.exception();
        }
        for (AclNeeds.Need need : needs) {
            if (!client.may(need.operation(), need.resource(), need.name())) {
                return switch (need.resource()) {
                    case KafkaAcl.GROUP -> Errors.GROUP_AUTHORIZATION_FAILED.exception();
                    case KafkaAcl.TRANSACTIONAL_ID -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
                    default -> Errors.TOPIC_AUTHORIZATION_FAILED.exception();
                };
            }
        }
        return null;
    }

    private static @Nullable ApiMessage seen(Client client, @Nullable ApiMessage message) {
        if (message instanceof ListGroupsResponseData groups) {
            groups.setGroups(
                    groups.groups().stream()
                            .filter(each -> client.may(KafkaAcl.DESCRIBE, KafkaAcl.GROUP, each.groupId()))
                            .toList());
        } else if (message instanceof DescribeLogDirsResponseData directories) {
            directories
                    .results()
                    .forEach(
                            each ->
                                    each.topics()
                                            .removeIf(
                                                    topic ->
                                                            !client.may(
                                                                    KafkaAcl.DESCRIBE,
                                                                    KafkaAcl.TOPIC,
                                                                    topic.name())));
        } else if (message instanceof ListTransactionsResponseData producers) {
            producers.setTransactionStates(
                    producers.transactionStates().stream()
                            .filter(
                                    each ->
                                            client.may(
                                                    KafkaAcl.DESCRIBE,
                                                    KafkaAcl.TRANSACTIONAL_ID,
                                                    each.transactionalId()))
                            .toList());
        }
        return message;
    }

    private void produce(Client client, ProduceRequestData asked, Consumer<Call> next) {
        String producer = asked.transactionalId();
        if (producer != null && !client.may(KafkaAcl.WRITE, KafkaAcl.TRANSACTIONAL_ID, producer)) {
            client.call().refuse(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception());
            return;
        }
        List<TopicProduceResponse> refused = new ArrayList<>();
        for (TopicProduceData topic : List.copyOf(asked.topicData())) {
            String name = AclNeeds.name(logs.topics(), topic.name(), topic.topicId());
            if (name != null && !client.may(KafkaAcl.WRITE, KafkaAcl.TOPIC, name)) {
                asked.topicData().remove(topic);
                refused.add(refused(topic));
            }
        }
        next.accept(
                refused.isEmpty()
                        ? client.call()
                        : answering(
                                client.call(),
                                message -> {
                                    if (message instanceof ProduceResponseData answer) {
                                        refused.forEach(answer.responses()::add);
                                    }
                                    return message;
                                }));
    }

    private static TopicProduceResponse refused(TopicProduceData topic) {
        TopicProduceResponse its =
                new TopicProduceResponse().setName(topic.name()).setTopicId(topic.topicId());
        topic.partitionData()
                .forEach(
                        partition ->
                                its.partitionResponses()
                                        .add(
                                                new PartitionProduceResponse()
                                                        .setIndex(partition.index())
                                                        .setBaseOffset(-1)
                                                        .setErrorCode(
                                                                Errors.TOPIC_AUTHORIZATION_FAILED
                                                                        .code())));
        return its;
    }
}

package io.mainstay.head.kafka;

import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Adds the authorized operations to descriptions of groups, if the request asks for them.
final class GroupAuthorizedOperations {

    private GroupAuthorizedOperations() {}

    /// Wraps the handler of a request that describes groups.
    static BiConsumer<KafkaCall, KafkaPermissions> wrap(Consumer<KafkaCall> handler) {
        return (call, permissions) ->
                handler.accept(
                        isRequested(call.request().data())
                                ? KafkaAclAuthorizer.withResponseFilter(
                                        call, response -> add(response, permissions))
                                : call);
    }

    private static boolean isRequested(ApiMessage request) {
        return switch (request) {
            case DescribeGroupsRequestData data -> data.includeAuthorizedOperations();
            case ConsumerGroupDescribeRequestData data -> data.includeAuthorizedOperations();
            case ShareGroupDescribeRequestData data -> data.includeAuthorizedOperations();
            default -> false;
        };
    }

    private static @Nullable ApiMessage add(
            @Nullable ApiMessage response, KafkaPermissions allowed) {
        if (response instanceof DescribeGroupsResponseData data) {
            data.groups().stream()
                    .filter(group -> group.errorCode() == Errors.NONE.code())
                    .forEach(g -> g.setAuthorizedOperations(allowed.groupOperations(g.groupId())));
        } else if (response instanceof ConsumerGroupDescribeResponseData data) {
            data.groups().stream()
                    .filter(group -> group.errorCode() == Errors.NONE.code())
                    .forEach(g -> g.setAuthorizedOperations(allowed.groupOperations(g.groupId())));
        } else if (response instanceof ShareGroupDescribeResponseData data) {
            data.groups().stream()
                    .filter(group -> group.errorCode() == Errors.NONE.code())
                    .forEach(g -> g.setAuthorizedOperations(allowed.groupOperations(g.groupId())));
        }
        return response;
    }
}

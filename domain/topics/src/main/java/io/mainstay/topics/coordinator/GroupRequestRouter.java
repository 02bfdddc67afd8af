package io.mainstay.topics.coordinator;

import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.coordinator.group.GroupCoordinatorService;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Routes each consumer group or share group request to the matching method of Kafka's service, as
/// a Kafka broker does.
record GroupRequestRouter(GroupCoordinatorService service, OffsetRequestHandler offsets) {

    private static final BufferSupplier BUFFERS = BufferSupplier.NO_CACHING;

    /// @param version the API version of the response
    CompletableFuture<? extends ApiMessage> handle(
            AuthorizableRequestContext context, AbstractRequest request, short version) {
        return switch (request.data()) {
            case JoinGroupRequestData data ->
                    service.joinGroup(context, data, BUFFERS)
                            .thenApply(response -> new JoinGroupResponse(response, version).data());
            case SyncGroupRequestData data ->
                    ((SyncGroupRequest) request).areMandatoryProtocolTypeAndNamePresent()
                            ? service.syncGroup(context, data, BUFFERS)
                            : CompletableFuture.<ApiMessage>completedFuture(
                                    request.getErrorResponse(
                                                    Errors.INCONSISTENT_GROUP_PROTOCOL.exception())
                                            .data());
            case HeartbeatRequestData data -> service.heartbeat(context, data);
            case OffsetCommitRequestData data -> offsets.commit(context, data);
            case TxnOffsetCommitRequestData data -> offsets.commit(context, data);
            case OffsetDeleteRequestData data -> offsets.delete(context, data);
            case ListGroupsRequestData data -> service.listGroups(context, data);
            case DescribeGroupsRequestData data ->
                    service.describeGroups(context, data.groups())
                            .thenApply(
                                    groups -> new DescribeGroupsResponseData().setGroups(groups));
            case DeleteGroupsRequestData data ->
                    offsets.deleteGroups(context, data.groupsNames())
                            .thenApply(
                                    results -> new DeleteGroupsResponseData().setResults(results));
            case ConsumerGroupHeartbeatRequestData data ->
                    service.consumerGroupHeartbeat(context, data);
            case ConsumerGroupDescribeRequestData data ->
                    service.consumerGroupDescribe(context, data.groupIds())
                            .thenApply(
                                    groups ->
                                            new ConsumerGroupDescribeResponseData()
                                                    .setGroups(groups));
            default -> handleShareRequest(context, request, version);
        };
    }

    private CompletableFuture<? extends ApiMessage> handleShareRequest(
            AuthorizableRequestContext context, AbstractRequest request, short version) {
        return switch (request.data()) {
            case ShareGroupHeartbeatRequestData data -> service.shareGroupHeartbeat(context, data);
            case ShareGroupDescribeRequestData data ->
                    service.shareGroupDescribe(context, data.groupIds())
                            .thenApply(
                                    groups ->
                                            new ShareGroupDescribeResponseData().setGroups(groups));
            case AlterShareGroupOffsetsRequestData data ->
                    service.alterShareGroupOffsets(context, data.groupId(), data);
            case DeleteShareGroupOffsetsRequestData data ->
                    service.deleteShareGroupOffsets(context, data);
            case DescribeShareGroupOffsetsRequestData data -> describeShareOffsets(context, data);
            default -> handleVersionedRequest(context, request, version);
        };
    }

    /// A group without a topic list requests the offsets of all its topics.
    private CompletableFuture<DescribeShareGroupOffsetsResponseData> describeShareOffsets(
            AuthorizableRequestContext context, DescribeShareGroupOffsetsRequestData data) {
        List<CompletableFuture<DescribeShareGroupOffsetsResponseGroup>> groups =
                data.groups().stream()
                        .map(
                                group ->
                                        group.topics() == null
                                                ? service.describeShareGroupAllOffsets(
                                                        context, group)
                                                : service.describeShareGroupOffsets(context, group))
                        .toList();
        return CompletableFuture.allOf(groups.toArray(CompletableFuture[]::new))
                .thenApply(
                        all ->
                                new DescribeShareGroupOffsetsResponseData()
                                        .setGroups(
                                                groups.stream()
                                                        .map(CompletableFuture::join)
                                                        .toList()));
    }

    /// Handles the requests whose older versions are normalized by Kafka's request classes.
    private CompletableFuture<? extends ApiMessage> handleVersionedRequest(
            AuthorizableRequestContext context, AbstractRequest request, short version) {
        if (request instanceof LeaveGroupRequest leave) {
            return service.leaveGroup(context, leave.normalizedData())
                    .thenApply(response -> new LeaveGroupResponse(response, version).data());
        }
        if (request instanceof OffsetFetchRequest fetch) {
            List<CompletableFuture<OffsetFetchResponseGroup>> groups = new ArrayList<>();
            for (OffsetFetchRequestGroup group : fetch.groups()) {
                groups.add(offsets.fetch(context, group, fetch.requireStable()));
            }
            return CompletableFuture.allOf(groups.toArray(CompletableFuture[]::new))
                    .thenApply(
                            all ->
                                    new OffsetFetchResponse.Builder(
                                                    groups.stream()
                                                            .map(CompletableFuture::join)
                                                            .toList())
                                            .build(version)
                                            .data());
        }
        throw new IllegalArgumentException("Not a consumer group request: " + request);
    }
}

package io.mainstay.topics.coordinator;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.FieldOrder;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.topics.api.ConsumerGroupAdmin.Details;
import io.mainstay.topics.api.ConsumerGroupAdmin.Group;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetOutcome;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetTarget;
import io.mainstay.topics.api.PartitionAssignment;
import io.mainstay.topics.api.ProducerTransactions.Producer;

import java.util.List;

/// Defines and encodes the RPCs that a node sends to the coordinator of a consumer group.
///
/// Group names in requests are [qualified][QualifiedName]. The end of a transaction has one
/// method for `default`, and one for other namespaces.
final class ConsumerGroupRpcs {

    /// Longer than the coordinator waits for the offsets of an unavailable partition.
    private static final long LOOKUP_TIMEOUT_MS = 10_000;

    private ConsumerGroupRpcs() {}

    /// @param topic the topic name
    @Encoded
    @FieldOrder({"group", "topic", "dryRun", "to"})
    record ResetRequest(String group, String topic, ResetTarget to, boolean dryRun) {}

    /// @param partition the index in `__consumer_offsets`
    @Encoded
    record EndTransactionRequest(int partition, Producer producer, boolean commit) {}

    /// @param partitions indexes in `__consumer_offsets`
    @Encoded
    record ListRequest(String namespace, List<Integer> partitions) {}

    @Encoded
    record AssignmentsRequest(String namespace, List<String> groups) {}

    @Encoded
    record NamespaceEndRequest(String namespace, EndTransactionRequest end) {}

    /// Runs at the leader of the partitions' raft group.
    static final RpcMethod<ListRequest, List<Group>> LIST_IN_PARTITIONS =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_LIST_GROUPS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(ListRequest.class),
                    FieldCodec.of(Group.class).list());

    /// Like [#LIST_IN_PARTITIONS], but describes the groups, without end offsets.
    static final RpcMethod<ListRequest, List<Details>> DESCRIBE_IN_PARTITIONS =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_DESCRIBE_GROUPS,
                    2 * RpcMethod.DEFAULT_TIMEOUT_MS,
                    LIST_IN_PARTITIONS.requestCodec(),
                    FieldCodec.of(Details.class).list());

    static final RpcMethod<String, Details> DESCRIBE =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_GROUP,
                    LOOKUP_TIMEOUT_MS,
                    FieldCodec.TEXT,
                    FieldCodec.of(Details.class));

    static final RpcMethod<AssignmentsRequest, List<PartitionAssignment>> ASSIGNMENTS =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_GROUP_ASSIGNMENTS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(AssignmentsRequest.class),
                    FieldCodec.of(PartitionAssignment.class).list());

    static final RpcMethod<ResetRequest, ResetOutcome> RESET =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_RESET,
                    LOOKUP_TIMEOUT_MS,
                    FieldCodec.of(ResetRequest.class),
                    FieldCodec.of(ResetOutcome.class));

    static final RpcMethod<String, GroupDeletionReply> DELETE =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_DELETE_GROUP,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.TEXT,
                    FieldCodec.of(GroupDeletionReply.class));

    /// The response is sent once the marker is durable or has failed.
    static final RpcMethod<EndTransactionRequest, Boolean> END_TRANSACTION =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_END,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(EndTransactionRequest.class),
                    FieldCodec.FLAG);

    static final RpcMethod<NamespaceEndRequest, Boolean> END_TRANSACTION_IN_NAMESPACE =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_NAMESPACE_END,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(NamespaceEndRequest.class),
                    END_TRANSACTION.responseCodec());
}

package io.mainstay.topics.coordinator;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.topics.api.ConsumerGroupAdmin.DeleteOutcome;
import io.mainstay.topics.api.ConsumerGroupAdmin.Details;
import io.mainstay.topics.api.ConsumerGroupAdmin.Group;
import io.mainstay.topics.api.ConsumerGroupAdmin.GroupOffset;
import io.mainstay.topics.api.ConsumerGroupAdmin.Member;
import io.mainstay.topics.api.ConsumerGroupAdmin.OffsetChange;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetOutcome;
import io.mainstay.topics.api.ConsumerGroupAdmin.ResetTarget;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.command.FieldLists;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Defines and encodes the RPCs that a node sends to the coordinator of a consumer group.
///
/// Group names in requests are [qualified][QualifiedName]. Requests without a group name have one
/// method for `default`, which release 0.2.0 serves too, and one for other namespaces.
final class ConsumerGroupRpcs {

    private static final int INITIAL_BUFFER_BYTES = 512;

    /// Longer than the coordinator waits for the offsets of an unavailable partition.
    private static final long LOOKUP_TIMEOUT_MS = 10_000;

    private ConsumerGroupRpcs() {}

    /// @param topic the topic name
    record ResetRequest(String group, String topic, ResetTarget to, boolean dryRun) {}

    /// @param partition the index in `__consumer_offsets`
    record EndTransactionRequest(int partition, Producer producer, boolean commit) {}

    /// @param partitions indexes in `__consumer_offsets`
    record ListRequest(String namespace, List<Integer> partitions) {}

    record NamespaceEndRequest(String namespace, EndTransactionRequest end) {}

    static final RpcMethod<Boolean, List<Group>> LIST =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_GROUPS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    RpcMethod.ACK,
                    codec(
                            (out, groups) -> {
                                out.number(groups.size());
                                groups.forEach(
                                        item ->
                                                out.text(item.name())
                                                        .text(item.state())
                                                        .text(item.protocol()));
                            },
                            in ->
                                    FieldLists.read(
                                            in, _ -> new Group(in.text(), in.text(), in.text()))));

    /// Runs at the leader of the partitions' raft group. Replaces [#LIST] from format level 5 on.
    static final RpcMethod<ListRequest, List<Group>> LIST_IN_PARTITIONS =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_LIST_GROUPS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    codec(
                            (out, list) ->
                                    FieldLists.write(
                                            out.text(list.namespace),
                                            list.partitions,
                                            (_, index) -> out.number(index)),
                            in -> new ListRequest(in.text(), FieldLists.readInts(in))),
                    LIST.responseCodec());

    /// Like [#LIST_IN_PARTITIONS], but describes the groups, without end offsets.
    static final RpcMethod<ListRequest, List<Details>> DESCRIBE_IN_PARTITIONS =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_DESCRIBE_GROUPS,
                    2 * RpcMethod.DEFAULT_TIMEOUT_MS,
                    LIST_IN_PARTITIONS.requestCodec(),
                    codec(
                            (out, groups) ->
                                    FieldLists.write(out, groups, ConsumerGroupRpcs::write),
                            in -> FieldLists.read(in, ConsumerGroupRpcs::readDetails)));

    static final RpcMethod<String, Details> DESCRIBE =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_GROUP,
                    LOOKUP_TIMEOUT_MS,
                    codec(FieldWriter::text, FieldReader::text),
                    codec(ConsumerGroupRpcs::write, ConsumerGroupRpcs::readDetails));

    static final RpcMethod<ResetRequest, ResetOutcome> RESET =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_RESET,
                    LOOKUP_TIMEOUT_MS,
                    codec(ConsumerGroupRpcs::write, ConsumerGroupRpcs::readResetRequest),
                    codec(ConsumerGroupRpcs::write, ConsumerGroupRpcs::readResetOutcome));

    static final RpcMethod<String, DeleteOutcome> DELETE =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_DELETE_GROUP,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    codec(FieldWriter::text, FieldReader::text),
                    codec(ConsumerGroupRpcs::write, ConsumerGroupRpcs::readDeleteOutcome));

    /// The response is sent once the marker is durable or has failed.
    static final RpcMethod<EndTransactionRequest, Boolean> END_TRANSACTION =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_END,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    codec(ConsumerGroupRpcs::write, ConsumerGroupRpcs::readEndTransaction),
                    codec(FieldWriter::flag, FieldReader::flag));

    static final RpcMethod<NamespaceEndRequest, Boolean> END_TRANSACTION_IN_NAMESPACE =
            new RpcMethod<>(
                    RpcMethod.Numbers.LOG_NAMESPACE_END,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    codec(
                            (out, request) -> write(out.text(request.namespace), request.end),
                            in -> new NamespaceEndRequest(in.text(), readEndTransaction(in))),
                    END_TRANSACTION.responseCodec());

    private static <T> RpcMethod.Codec<T> codec(
            BiConsumer<FieldWriter, T> write, Function<FieldReader, T> read) {
        return new RpcMethod.Codec<>() {
            @Override
            public ByteBuffer write(T value) {
                FieldWriter out = new FieldWriter(INITIAL_BUFFER_BYTES);
                write.accept(out, value);
                return out.finish();
            }

            @Override
            public T read(ByteBuffer bytes) {
                return read.apply(new FieldReader(bytes));
            }
        };
    }

    private static void write(FieldWriter out, EndTransactionRequest end) {
        out.number(end.partition).number(end.producer.id()).number(end.producer.epoch());
        out.flag(end.commit);
    }

    private static EndTransactionRequest readEndTransaction(FieldReader in) {
        return new EndTransactionRequest(
                (int) in.number(), new Producer(in.number(), (short) in.number()), in.flag());
    }

    private static void write(FieldWriter out, Details details) {
        out.text(details.name()).number(details.members().size());
        details.members()
                .forEach(item -> out.text(item.id()).text(item.client()).text(item.host()));
        out.number(details.offsets().size());
        for (GroupOffset item : details.offsets()) {
            out.text(item.topic())
                    .number(item.partition())
                    .number(item.offset())
                    .number(item.end());
        }
    }

    private static Details readDetails(FieldReader in) {
        return new Details(
                in.text(),
                FieldLists.read(in, _ -> new Member(in.text(), in.text(), in.text())),
                FieldLists.read(
                        in,
                        _ ->
                                new GroupOffset(
                                        in.text(), (int) in.number(), in.number(), in.number())));
    }

    private static void write(FieldWriter out, ResetRequest request) {
        out.text(request.group).text(request.topic).flag(request.dryRun);
        switch (request.to) {
            case ResetTarget.Earliest() -> out.number(0);
            case ResetTarget.Latest() -> out.number(1);
            case ResetTarget.Offset(long offset) -> out.number(2).number(offset);
            case ResetTarget.Since(long unixMs) -> out.number(3).number(unixMs);
        }
    }

    private static ResetRequest readResetRequest(FieldReader in) {
        String group = in.text();
        String topic = in.text();
        boolean dryRun = in.flag();
        int kind = (int) in.number();
        ResetTarget to =
                switch (kind) {
                    case 0 -> new ResetTarget.Earliest();
                    case 1 -> new ResetTarget.Latest();
                    case 2 -> new ResetTarget.Offset(in.number());
                    case 3 -> new ResetTarget.Since(in.number());
                    default ->
                            throw new IllegalArgumentException(
                                    "Unknown offset reset target " + kind);
                };
        return new ResetRequest(group, topic, to, dryRun);
    }

    private static void write(FieldWriter out, ResetOutcome reset) {
        switch (reset) {
            case ResetOutcome.Rejected(String message) -> out.flag(false).text(message);
            case ResetOutcome.Done(List<OffsetChange> moves) -> {
                out.flag(true).number(moves.size());
                moves.forEach(
                        item -> out.number(item.partition()).number(item.from()).number(item.to()));
            }
        }
    }

    private static ResetOutcome readResetOutcome(FieldReader in) {
        return in.flag()
                ? new ResetOutcome.Done(
                        FieldLists.read(
                                in,
                                _ -> new OffsetChange((int) in.number(), in.number(), in.number())))
                : new ResetOutcome.Rejected(in.text());
    }

    private static void write(FieldWriter out, DeleteOutcome outcome) {
        switch (outcome) {
            case DeleteOutcome.Deleted() -> out.number(0);
            case DeleteOutcome.NotFound() -> out.number(1);
            case DeleteOutcome.HasMembers(String message) -> out.number(2).text(message);
            case DeleteOutcome.Unknown(String message) -> out.number(3).text(message);
        }
    }

    private static DeleteOutcome readDeleteOutcome(FieldReader in) {
        int kind = (int) in.number();
        return switch (kind) {
            case 0 -> new DeleteOutcome.Deleted();
            case 1 -> new DeleteOutcome.NotFound();
            case 2 -> new DeleteOutcome.HasMembers(in.text());
            case 3 -> new DeleteOutcome.Unknown(in.text());
            default -> throw new IllegalArgumentException("Unknown group deletion outcome " + kind);
        };
    }
}

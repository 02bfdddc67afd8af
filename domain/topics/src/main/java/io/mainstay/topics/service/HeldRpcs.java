package io.mainstay.topics.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.RpcMethod.Codec;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.topics.api.HeldRecord;
import io.mainstay.topics.api.HeldRecords.Counts;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.state.HeldBatches;
import io.mainstay.topics.state.PartitionsMachine;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Defines and encodes the requests about held batches.
@SuppressWarnings("ArrayRecordComponent")
final class HeldRpcs {
    private static final long TIMEOUT_MS = 5_000;
    private static final int MAX_LISTED = 1_000;

    private HeldRpcs() {}

    record HeldKey(long partition, long number) {}

    record HeldBatch(HeldRecord status, byte[] batch) {}

    record ListRequest(long partition, boolean half, long from, int max) {}

    /// Runs at the leader, and returns the batch if it is held.
    static final RpcMethod<HeldKey, List<HeldBatch>> READ =
            new RpcMethod<>(
                    RpcMethod.Numbers.HELD_READ,
                    TIMEOUT_MS,
                    Codec.ofFields(HeldRpcs::writeKey, HeldRpcs::readKey),
                    PartitionRpcs.listOf(
                            (out, held) -> writeStatus(out, held.status).bytes(held.batch),
                            in -> new HeldBatch(readStatus(in), in.bytes())));

    /// Asks a node to check half messages with its producers. Returns those for which it had one.
    static final RpcMethod<List<HeldKey>, List<HeldKey>> CHECK =
            new RpcMethod<>(
                    RpcMethod.Numbers.HELD_CHECK,
                    TIMEOUT_MS,
                    PartitionRpcs.listOf(HeldRpcs::writeKey, HeldRpcs::readKey),
                    PartitionRpcs.listOf(HeldRpcs::writeKey, HeldRpcs::readKey));

    static final Query<PartitionsMachine, ListRequest, List<HeldRecord>> LIST =
            new Query<>(
                    MachineId.LOGS,
                    2,
                    Codec.ofFields(
                            (out, list) ->
                                    out.number(list.partition)
                                            .flag(list.half)
                                            .number(list.from)
                                            .number(list.max),
                            in ->
                                    new ListRequest(
                                            in.number(),
                                            in.flag(),
                                            in.number(),
                                            (int) in.number())),
                    PartitionRpcs.listOf(HeldRpcs::writeStatus, HeldRpcs::readStatus),
                    HeldRpcs::list);

    /// Takes topic numbers.
    static final Query<PartitionsMachine, List<Integer>, Map<Long, Counts>> COUNTS =
            new Query<>(
                    MachineId.LOGS,
                    3,
                    PartitionRpcs.listOf(
                            (out, topic) -> out.number(topic), in -> (int) in.number()),
                    PartitionRpcs.byPartition(
                            (out, counts) ->
                                    out.number(counts.delayed())
                                            .number(counts.half())
                                            .number(counts.unresolved())
                                            .number(counts.bytes()),
                            in -> new Counts(in.number(), in.number(), in.number(), in.number())),
                    HeldRpcs::counts);

    private static List<HeldRecord> list(PartitionsMachine machine, ListRequest request) {
        HeldBatches held = machine.held(request.partition);
        return held == null
                ? List.of()
                : held.list(request.half, request.from, Math.min(request.max, MAX_LISTED));
    }

    private static Map<Long, Counts> counts(PartitionsMachine machine, List<Integer> topics) {
        Set<Integer> wanted = Set.copyOf(topics);
        Map<Long, Counts> counts = new TreeMap<>();
        machine.heldSummaries()
                .forEach(
                        (partition, summary) -> {
                            if (wanted.contains(TopicView.numberOf(partition))) {
                                counts.put(partition, summary.counts());
                            }
                        });
        return counts;
    }

    private static void writeKey(FieldWriter out, HeldKey key) {
        out.number(key.partition).number(key.number);
    }

    private static HeldKey readKey(FieldReader in) {
        return new HeldKey(in.number(), in.number());
    }

    private static FieldWriter writeStatus(FieldWriter out, HeldRecord status) {
        out.number(status.number()).number(status.state().number()).number(status.dueMs());
        return out.number(status.checks()).number(status.bytes());
    }

    private static HeldRecord readStatus(FieldReader in) {
        return new HeldRecord(
                in.number(),
                NumberedEnum.of(HeldRecord.State.class, in.number()),
                in.number(),
                (int) in.number(),
                (int) in.number());
    }
}

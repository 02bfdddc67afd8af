package io.mainstay.topics.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.topics.api.HeldRecord;
import io.mainstay.topics.api.HeldRecords.Counts;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.state.HeldBatches;
import io.mainstay.topics.state.PartitionsMachine;

import java.util.ArrayList;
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

    @Encoded
    record HeldKey(long partition, long number) {}

    @Encoded
    record HeldBatch(HeldRecord status, byte[] batch) {}

    @Encoded
    record ListRequest(long partition, boolean half, long from, int max) {}

    /// @param partitions the number of partitions in the half message's topic
    @Encoded
    record CopySearch(HeldKey half, int partitions, long fingerprint, long dueMs) {}

    /// A copy of a half message that is committed, or else pending in a lower partition.
    @Encoded
    record Copy(HeldKey half, boolean isCommitted) {}

    /// Runs at the leader, and returns the batch if it is held.
    static final RpcMethod<HeldKey, List<HeldBatch>> READ =
            new RpcMethod<>(
                    RpcMethod.Numbers.HELD_READ,
                    TIMEOUT_MS,
                    FieldCodec.of(HeldKey.class),
                    FieldCodec.of(HeldBatch.class).list());

    /// Asks a node to check half messages with its producers. Returns those for which it had one.
    static final RpcMethod<List<HeldKey>, List<HeldKey>> CHECK =
            new RpcMethod<>(
                    RpcMethod.Numbers.HELD_CHECK,
                    TIMEOUT_MS,
                    FieldCodec.of(HeldKey.class).list(),
                    FieldCodec.of(HeldKey.class).list());

    static final Query<PartitionsMachine, ListRequest, List<HeldRecord>> LIST =
            new Query<>(
                    MachineId.LOGS,
                    2,
                    FieldCodec.of(ListRequest.class),
                    FieldCodec.of(HeldRecord.class).list(),
                    HeldRpcs::list);

    /// Takes topic numbers.
    static final Query<PartitionsMachine, List<Integer>, Map<Long, Counts>> COUNTS =
            new Query<>(
                    MachineId.LOGS,
                    3,
                    FieldCodec.INT.list(),
                    FieldCodec.of(Counts.class).by(FieldCodec.LONG),
                    HeldRpcs::counts);

    static final Query<PartitionsMachine, List<CopySearch>, List<Copy>> COPIES =
            new Query<>(
                    MachineId.LOGS,
                    4,
                    FieldCodec.of(CopySearch.class).list(),
                    FieldCodec.of(Copy.class).list(),
                    HeldRpcs::copies);

    private static List<Copy> copies(PartitionsMachine machine, List<CopySearch> searches) {
        List<Copy> found = new ArrayList<>();
        for (CopySearch search : searches) {
            long own = search.half.partition;
            long first = own - TopicView.indexOf(own);
            for (long other = first; other < first + search.partitions; other++) {
                if (other != own && machine.held(other) instanceof HeldBatches held) {
                    boolean isCommitted = held.hasCommittedCopy(search.fingerprint, search.dueMs);
                    if (isCommitted || (other < own && held.hasPendingCopy(search.fingerprint))) {
                        found.add(new Copy(search.half, isCommitted));
                    }
                }
            }
        }
        return found;
    }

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
}

package io.mainstay.topics.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.FieldOrder;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome.AbortedTransaction;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.api.TopicStore.TimedOffset;
import io.mainstay.topics.command.HeldCommandCodec;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.state.SharesMachine;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Defines and encodes the requests about partitions that are hosted on other nodes. The methods
/// run at the leader of the partition's raft group, and name a partition by its id.
@SuppressWarnings("ArrayRecordComponent")
final class PartitionRpcs {
    /// The max time for which a read waits for records.
    static final long MAX_WAIT_MS = 5_000;

    /// Longer than a leader waits for a proposal or for its in-sync replicas.
    private static final long APPEND_TIMEOUT_MS = 12_000;

    /// Longer than a search by timestamp may take.
    private static final long SEARCH_TIMEOUT_MS = 35_000;

    private PartitionRpcs() {}

    @Encoded
    record AppendRequest(long partition, List<byte[]> batches) {}

    /// A part of a batch that does not fit into one request.
    ///
    /// @param upload a random number that is the same in all chunks of the batch
    @Encoded
    record AppendChunk(long partition, long upload, int position, boolean last, byte[] bytes) {}

    /// @param transaction the transaction's number, or 0
    @Encoded
    record MarkerRequest(long partition, long transaction, boolean commit, byte[] marker) {}

    @Encoded
    record RecordsRequest(
            long partition, long offset, int maxBytes, boolean committedOnly, long maxWaitMs) {}

    /// A [ReadOutcome] with its records in the heap.
    @Encoded
    sealed interface RecordsResponse {
        /// The bytes are encoded last, so that the buffer does not grow after them.
        @Tag(1)
        @FieldOrder({"offsets", "aborted", "nextOffset", "bytes"})
        record Batches(
                PartitionOffsets offsets,
                byte[] bytes,
                long nextOffset,
                List<AbortedTransaction> aborted)
                implements RecordsResponse {}

        @Tag(2)
        record OutOfRange(PartitionOffsets offsets) implements RecordsResponse {}

        @Tag(3)
        record Deleted() implements RecordsResponse {}

        @Tag(4)
        record Unreadable(String message) implements RecordsResponse {}
    }

    @Encoded
    record TimeRequest(long partition, long timeMs) {}

    /// Returns one outcome for each batch.
    static final RpcMethod<AppendRequest, List<AppendReply>> APPEND =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_APPEND,
                    APPEND_TIMEOUT_MS,
                    FieldCodec.of(AppendRequest.class),
                    AppendReply.CODEC.list());

    /// Returns the batch's outcome, or none to request the next chunk.
    static final RpcMethod<AppendChunk, List<AppendReply>> APPEND_CHUNK =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_APPEND_CHUNK,
                    APPEND_TIMEOUT_MS,
                    FieldCodec.of(AppendChunk.class),
                    APPEND.responseCodec());

    /// Returns whether the marker is durable or no longer needed.
    static final RpcMethod<MarkerRequest, Boolean> MARKER =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_MARKER,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(MarkerRequest.class),
                    FieldCodec.FLAG);

    static final RpcMethod<RecordsRequest, RecordsResponse> READ =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_READ,
                    2 * MAX_WAIT_MS,
                    FieldCodec.of(RecordsRequest.class),
                    FieldCodec.of(RecordsResponse.class));

    /// Returns the record that was found, if any.
    static final RpcMethod<TimeRequest, List<TimedOffset>> OFFSET_FOR_TIME =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_OFFSET_FOR_TIME,
                    SEARCH_TIMEOUT_MS,
                    FieldCodec.of(TimeRequest.class),
                    FieldCodec.of(TimedOffset.class).list());

    /// Returns the offsets of those partitions that exist, without a leader epoch.
    static final Query<PartitionsMachine, List<Long>, Map<Long, PartitionOffsets>> OFFSETS =
            new Query<>(
                    MachineId.LOGS,
                    1,
                    FieldCodec.LONG.list(),
                    FieldCodec.of(PartitionOffsets.class).by(FieldCodec.LONG),
                    PartitionRpcs::offsetsOf);

    /// Returns a share group's progress in a partition, if it has any.
    static final Query<SharesMachine, ShareGroupPartition, List<ShareProgress>> SHARE_PROGRESS =
            new Query<>(
                    MachineId.SHARES,
                    1,
                    ShareGroupPartition.CODEC,
                    ShareProgress.CODEC.list(),
                    (machine, key) -> Stream.ofNullable(machine.progress(key)).toList());

    /// Copies a valid batch for [#APPEND] or [#APPEND_CHUNK], after its hold if it has one. A batch
    /// starts with a zero byte and a hold does not.
    static byte[] withHold(@Nullable Hold hold, ByteBuffer batch) {
        if (hold == null) {
            return toArray(batch);
        }
        ByteBuffer bytes = ByteBuffer.allocate(HeldCommandCodec.HOLD_BYTES + batch.remaining());
        return HeldCommandCodec.writeHold(bytes, hold).put(batch.duplicate()).array();
    }

    /// Reads the output of [#withHold] up to the batch.
    static @Nullable Hold takeHold(ByteBuffer bytes) {
        return bytes.get(0) == 0 ? null : HeldCommandCodec.readHold(bytes);
    }

    static byte[] toArray(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }

    private static Map<Long, PartitionOffsets> offsetsOf(
            PartitionsMachine machine, List<Long> partitions) {
        Map<Long, PartitionOffsets> found = new TreeMap<>();
        for (long partition : partitions) {
            PartitionView view = machine.partition(partition);
            if (view != null) {
                found.put(partition, PartitionReader.offsetsOf(view, -1));
            }
        }
        return found;
    }
}

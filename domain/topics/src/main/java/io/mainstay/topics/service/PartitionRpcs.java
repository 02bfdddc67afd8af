package io.mainstay.topics.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.RpcMethod.Codec;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.topics.api.AppendOutcome;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome.AbortedTransaction;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.api.TopicStore.TimedOffset;
import io.mainstay.topics.command.FieldLists;
import io.mainstay.topics.command.HeldCommandCodec;
import io.mainstay.topics.command.ShareCommand;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.state.SharesMachine;
import io.mainstay.topics.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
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

    record AppendRequest(long partition, List<byte[]> batches) {}

    /// A part of a batch that does not fit into one request.
    ///
    /// @param upload a random number that is the same in all chunks of the batch
    record AppendChunk(long partition, long upload, int position, boolean last, byte[] bytes) {}

    /// @param transaction the transaction's number, or 0
    record MarkerRequest(long partition, long transaction, boolean commit, byte[] marker) {}

    record RecordsRequest(
            long partition, long offset, int maxBytes, boolean committedOnly, long maxWaitMs) {}

    /// A [ReadOutcome] with its records in the heap.
    sealed interface RecordsResponse {
        record Batches(
                PartitionOffsets offsets,
                byte[] bytes,
                long nextOffset,
                List<AbortedTransaction> aborted)
                implements RecordsResponse {}

        record OutOfRange(PartitionOffsets offsets) implements RecordsResponse {}

        record Deleted() implements RecordsResponse {}

        record Unreadable(String message) implements RecordsResponse {}
    }

    record TimeRequest(long partition, long timeMs) {}

    static final Codec<AppendOutcome> OUTCOME =
            Codec.ofFields(PartitionRpcs::writeOutcome, PartitionRpcs::readOutcome);

    /// Returns one outcome for each batch.
    static final RpcMethod<AppendRequest, List<AppendOutcome>> APPEND =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_APPEND,
                    APPEND_TIMEOUT_MS,
                    Codec.ofFields(
                            (out, append) ->
                                    FieldLists.write(
                                            out.number(append.partition),
                                            append.batches,
                                            FieldWriter::bytes),
                            in ->
                                    new AppendRequest(
                                            in.number(), FieldLists.read(in, FieldReader::bytes))),
                    listOf(PartitionRpcs::writeOutcome, PartitionRpcs::readOutcome));

    /// Returns the batch's outcome, or none to request the next chunk.
    static final RpcMethod<AppendChunk, List<AppendOutcome>> APPEND_CHUNK =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_APPEND_CHUNK,
                    APPEND_TIMEOUT_MS,
                    Codec.ofFields(
                            (out, chunk) ->
                                    out.number(chunk.partition)
                                            .number(chunk.upload)
                                            .number(chunk.position)
                                            .flag(chunk.last)
                                            .bytes(chunk.bytes),
                            in ->
                                    new AppendChunk(
                                            in.number(),
                                            in.number(),
                                            (int) in.number(),
                                            in.flag(),
                                            in.bytes())),
                    APPEND.responseCodec());

    /// Returns whether the marker is durable or no longer needed.
    static final RpcMethod<MarkerRequest, Boolean> MARKER =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_MARKER,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    Codec.ofFields(
                            (out, end) ->
                                    out.number(end.partition)
                                            .number(end.transaction)
                                            .flag(end.commit)
                                            .bytes(end.marker),
                            in ->
                                    new MarkerRequest(
                                            in.number(), in.number(), in.flag(), in.bytes())),
                    Codec.FLAG);

    static final RpcMethod<RecordsRequest, RecordsResponse> READ =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_READ,
                    2 * MAX_WAIT_MS,
                    Codec.ofFields(
                            (out, read) ->
                                    out.number(read.partition)
                                            .number(read.offset)
                                            .number(read.maxBytes)
                                            .flag(read.committedOnly)
                                            .number(read.maxWaitMs),
                            in ->
                                    new RecordsRequest(
                                            in.number(),
                                            in.number(),
                                            (int) in.number(),
                                            in.flag(),
                                            in.number())),
                    Codec.ofFields(PartitionRpcs::writeRecords, PartitionRpcs::readRecords));

    /// Returns the record that was found, if any.
    static final RpcMethod<TimeRequest, List<TimedOffset>> OFFSET_FOR_TIME =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_OFFSET_FOR_TIME,
                    SEARCH_TIMEOUT_MS,
                    Codec.ofFields(
                            (out, search) -> out.number(search.partition).number(search.timeMs),
                            in -> new TimeRequest(in.number(), in.number())),
                    listOf(
                            (out, found) ->
                                    out.number(found.offset())
                                            .number(found.timestampMs())
                                            .number(found.leaderEpoch()),
                            in -> new TimedOffset(in.number(), in.number(), (int) in.number())));

    /// Returns the offsets of those partitions that exist, without a leader epoch.
    static final Query<PartitionsMachine, List<Long>, Map<Long, PartitionOffsets>> OFFSETS =
            new Query<>(
                    MachineId.LOGS,
                    1,
                    listOf(FieldWriter::number, FieldReader::number),
                    byPartition(PartitionRpcs::writeOffsets, PartitionRpcs::readOffsets),
                    PartitionRpcs::offsetsOf);

    /// Returns a share group's progress in a partition, if it has any.
    static final Query<SharesMachine, ShareGroupPartition, List<ShareProgress>> SHARE_PROGRESS =
            new Query<>(
                    MachineId.SHARES,
                    1,
                    Codec.ofFields(
                            (out, key) -> out.text(key.group()).number(key.partition()),
                            in -> new ShareGroupPartition(in.text(), in.number())),
                    listOf(ShareCommand::writeProgress, ShareCommand::readProgress),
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

    static <T> Codec<Map<Long, T>> byPartition(
            BiConsumer<FieldWriter, T> writer, Function<FieldReader, T> reader) {
        return Codec.ofFields(
                (out, all) -> {
                    out.number(all.size());
                    all.forEach((partition, value) -> writer.accept(out.number(partition), value));
                },
                in -> {
                    Map<Long, T> all = new TreeMap<>();
                    for (int left = in.count(1); left > 0; left--) {
                        all.put(in.number(), reader.apply(in));
                    }
                    return all;
                });
    }

    static <T> Codec<List<T>> listOf(
            BiConsumer<FieldWriter, T> writer, Function<FieldReader, T> reader) {
        return Codec.ofFields(
                (out, items) -> FieldLists.write(out, items, writer),
                in -> FieldLists.read(in, reader));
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

    private static void writeOffsets(FieldWriter out, PartitionOffsets offsets) {
        out.number(offsets.start()).number(offsets.end()).number(offsets.stableEnd());
        out.number(offsets.leaderEpoch()).number(offsets.bytes());
    }

    private static PartitionOffsets readOffsets(FieldReader in) {
        return new PartitionOffsets(
                in.number(), in.number(), in.number(), (int) in.number(), in.number());
    }

    private static void writeOutcome(FieldWriter out, AppendOutcome outcome) {
        switch (outcome) {
            case AppendOutcome.Stored(long base, long start) ->
                    out.number(1).number(base).number(start);
            case AppendOutcome.Duplicate(long base, long start) ->
                    out.number(2).number(base).number(start);
            case AppendOutcome.Rejected(var reason, String message, var records) -> {
                out.number(3).number(reason.number()).text(message);
                FieldLists.write(
                        out,
                        records,
                        (_, error) -> out.number(error.index()).text(error.message()));
            }
            case AppendOutcome.Unknown(String message) -> out.number(4).text(message);
        }
    }

    private static AppendOutcome readOutcome(FieldReader in) {
        int kind = (int) in.number();
        return switch (kind) {
            case 1 -> new AppendOutcome.Stored(in.number(), in.number());
            case 2 -> new AppendOutcome.Duplicate(in.number(), in.number());
            case 3 ->
                    new AppendOutcome.Rejected(
                            NumberedEnum.of(AppendOutcome.Reason.class, in.number()),
                            in.text(),
                            FieldLists.read(
                                    in,
                                    _ ->
                                            new AppendOutcome.RecordError(
                                                    (int) in.number(), in.text())));
            case 4 -> new AppendOutcome.Unknown(in.text());
            default -> throw new IllegalArgumentException("Unknown append outcome " + kind);
        };
    }

    /// The batches come last, so that the buffer does not double in size after them.
    private static void writeRecords(FieldWriter out, RecordsResponse response) {
        switch (response) {
            case RecordsResponse.Batches(var offsets, byte[] bytes, long next, var aborted) -> {
                writeOffsets(out.number(1), offsets);
                FieldLists.write(
                        out,
                        aborted,
                        (_, each) -> out.number(each.producerId()).number(each.firstOffset()));
                out.number(next).bytes(bytes);
            }
            case RecordsResponse.OutOfRange(var offsets) -> writeOffsets(out.number(2), offsets);
            case RecordsResponse.Deleted() -> out.number(3);
            case RecordsResponse.Unreadable(String message) -> out.number(4).text(message);
        }
    }

    private static RecordsResponse readRecords(FieldReader in) {
        int kind = (int) in.number();
        return switch (kind) {
            case 1 -> {
                PartitionOffsets offsets = readOffsets(in);
                var aborted =
                        FieldLists.read(in, _ -> new AbortedTransaction(in.number(), in.number()));
                long next = in.number();
                yield new RecordsResponse.Batches(offsets, in.bytes(), next, aborted);
            }
            case 2 -> new RecordsResponse.OutOfRange(readOffsets(in));
            case 3 -> new RecordsResponse.Deleted();
            case 4 -> new RecordsResponse.Unreadable(in.text());
            default -> throw new IllegalArgumentException("Unknown read outcome " + kind);
        };
    }
}

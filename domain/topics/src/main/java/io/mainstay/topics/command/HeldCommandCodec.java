package io.mainstay.topics.command;

import io.mainstay.common.NumberedEnum;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.command.PartitionCommand.Append;
import io.mainstay.topics.command.PartitionCommand.Decide;
import io.mainstay.topics.command.PartitionCommand.Decision;
import io.mainstay.topics.command.PartitionCommand.Defer;
import io.mainstay.topics.command.PartitionCommand.HeldPart;
import io.mainstay.topics.command.PartitionCommand.SequenceCheck;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes the [PartitionCommand]s for held batches, which need format level 5.
///
/// ```
/// kind (1) | partition (8) | defer:   check (1) | batch header | count (4) | parts | an append, or nothing
///                          | release: like an append, with the held number as the batch's base offset
///                          | decide:  decision (1) | number (8) | token (8) | delayMs (8)
/// part: hold | length (4) | batch
/// hold: 1, or 2 for a half message (1) | notBeforeMs (8) | delayMs (8) | token (8) | fingerprint (8)
/// ```
/// The header of a large defer has one empty part, whose batch is the command's payload.
public final class HeldCommandCodec {
    public static final int HOLD_BYTES = 1 + 4 * Long.BYTES;

    static final byte DEFER = 17;
    static final byte RELEASE = 18;
    static final byte DECIDE = 19;

    private static final byte DELAYED = 1;
    private static final byte HALF = 2;
    private static final int DEFER_BYTES = 2 + Long.BYTES + BatchHeader.BYTES + Integer.BYTES;

    private HeldCommandCodec() {}

    /// The first byte is never 0.
    public static ByteBuffer writeHold(ByteBuffer to, Hold hold) {
        return to.put(hold.half() ? HALF : DELAYED)
                .putLong(hold.notBeforeMs())
                .putLong(hold.delayMs())
                .putLong(hold.token())
                .putLong(hold.fingerprint());
    }

    public static Hold readHold(ByteBuffer in) {
        return new Hold(in.get() == HALF, in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    public static int deferBytes(DeferredBatch deferred) {
        ByteBuffer immediate = deferred.immediate();
        int bytes =
                immediate == null ? 0 : PartitionCommandCodec.APPEND_BYTES + immediate.remaining();
        for (DeferredBatch.Part part : deferred.parts()) {
            bytes += HOLD_BYTES + Integer.BYTES + part.batch().remaining();
        }
        return DEFER_BYTES + bytes;
    }

    /// @param original the producer's batch, of which only the header is used
    public static ByteBuffer defer(
            long partition,
            int leaderEpoch,
            SequenceCheck check,
            ByteBuffer original,
            DeferredBatch deferred) {
        ByteBuffer to = ByteBuffer.allocate(deferBytes(deferred));
        to.put(DEFER).putLong(partition).put((byte) check.number());
        to.put(original.slice(original.position(), BatchHeader.BYTES))
                .putInt(deferred.parts().size());
        for (DeferredBatch.Part part : deferred.parts()) {
            writeHold(to, part.hold())
                    .putInt(part.batch().remaining())
                    .put(part.batch().duplicate());
        }
        if (deferred.immediate() instanceof ByteBuffer immediate) {
            PartitionCommandCodec.append(
                    to, partition, leaderEpoch, TransactionEnd.NONE, immediate);
        }
        return to.flip();
    }

    /// @param base the payload address of index 0 of `in`
    static Defer readDefer(int version, long partition, ByteBuffer in, long base) {
        SequenceCheck check = NumberedEnum.of(SequenceCheck.class, in.get());
        BatchHeader header = BatchHeader.read(in);
        in.position(in.position() + BatchHeader.BYTES);
        List<HeldPart> parts = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            Hold hold = readHold(in);
            int bytes = in.getInt();
            parts.add(new HeldPart(hold, base + in.position(), bytes));
            in.position(in.position() + bytes);
        }
        Append immediate =
                in.hasRemaining()
                        ? (Append) PartitionCommandCodec.decode(version, in, base + in.position())
                        : null;
        return new Defer(partition, check, header, parts, immediate);
    }

    /// Turns an encoded append into a release, in place.
    ///
    /// @param append begins at index 0
    public static ByteBuffer release(ByteBuffer append, long number) {
        return append.put(0, RELEASE).putLong(PartitionCommandCodec.APPEND_BYTES, number);
    }

    public static ByteBuffer decide(Decide command) {
        return ByteBuffer.allocate(2 + 4 * Long.BYTES)
                .put(DECIDE)
                .putLong(command.partition())
                .put((byte) command.decision().number())
                .putLong(command.number())
                .putLong(command.token())
                .putLong(command.delayMs())
                .flip();
    }

    static Decide readDecide(long partition, ByteBuffer in) {
        return new Decide(
                partition,
                NumberedEnum.of(Decision.class, in.get()),
                in.getLong(),
                in.getLong(),
                in.getLong());
    }
}

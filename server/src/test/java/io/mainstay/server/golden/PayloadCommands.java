package io.mainstay.server.golden;

import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommandCodec;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.command.DeferredBatch;
import io.mainstay.topics.command.HeldCommandCodec;
import io.mainstay.topics.command.PartitionCommand;
import io.mainstay.topics.command.PartitionCommandCodec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Encodes the commands whose decoded form has only the address of its payload, with a fixed
/// payload.
final class PayloadCommands {

    private static final int MAX_BYTES = 4_096;

    static final List<PartitionCommand> PARTITION_EXAMPLES =
            List.of(
                    new PartitionCommand.Open(77),
                    new PartitionCommand.Defer(
                            77,
                            PartitionCommand.SequenceCheck.STRICT,
                            new BatchHeader((short) 0, 0, 1, -1, (short) -1, -1),
                            List.of(
                                    new PartitionCommand.HeldPart(
                                            Hold.halfMessage(0, 5, 6), 112, BatchHeader.BYTES)),
                            null),
                    new PartitionCommand.Decide(
                            77, PartitionCommand.Decision.ROLL_BACK_AFTER_CHECK, 1, 5, 1_000),
                    new PartitionCommand.ReserveOffsets(77, 10_000));

    private PayloadCommands() {}

    static ByteBuffer encode(QueueCommand command) {
        ByteBuffer out = ByteBuffer.allocate(MAX_BYTES);
        ByteBuffer rest = GoldenSample.bytes(ValueGenerator.MESSAGE);
        switch (command) {
            case QueueCommand.Publish c ->
                    QueueCommandCodec.writePublishHeader(
                            out, c.ttlMs(), c.bodyBytes(), c.targets(), c.targets().length / 2);
            case QueueCommand.Chunk c ->
                    QueueCommandCodec.writeChunkHeader(out, c.part(), c.upload());
            case QueueCommand.PublishChunked c ->
                    QueueCommandCodec.writeChunkedHeader(
                            out,
                            c.part(),
                            c.upload(),
                            c.chunks(),
                            c.ttlMs(),
                            c.bodyBytes(),
                            c.targets(),
                            c.targets().length / 2);
            case QueueCommand.Once c -> {
                QueueCommandCodec.writeOnceHeader(
                        out, c.publisher().getBytes(StandardCharsets.UTF_8), c.sequence());
                rest = encode(c.publish());
            }
            case QueueCommand.Handoff c -> {
                QueueCommandCodec.writeHandoffHeader(out, c.id());
                rest = encode(c.publish());
            }
            case QueueCommand.Held c -> {
                QueueCommandCodec.writeHeldHeader(out, c.process(), c.transaction());
                rest = encode(c.command());
            }
            default -> rest = QueueCommandCodec.encode(command);
        }
        return out.put(rest).flip();
    }

    static ByteBuffer encode(PartitionCommand command) {
        return switch (command) {
            case PartitionCommand.Append c ->
                    PartitionCommandCodec.append(
                            c.partition(), c.leaderEpoch(), c.end(), batch(0, c.header()));
            case PartitionCommand.CheckedAppend c ->
                    PartitionCommandCodec.checked(encode(c.append()), c.transaction(), c.check());
            case PartitionCommand.Defer c -> encodeDefer(c);
            case PartitionCommand.Release c ->
                    HeldCommandCodec.release(encode(c.append()), c.number());
            case PartitionCommand.Decide c -> HeldCommandCodec.decide(c);
            case PartitionCommand.Open c -> PartitionCommandCodec.open(c.partition());
            case PartitionCommand.Delete c -> PartitionCommandCodec.delete(c.partition());
            case PartitionCommand.ExpireProducers c ->
                    PartitionCommandCodec.expireProducers(c.idleMs());
            case PartitionCommand.AllowSequenceGaps _ -> PartitionCommandCodec.allowSequenceGaps();
            case PartitionCommand.ReserveOffsets c ->
                    PartitionCommandCodec.reserveOffsets(c.partition(), c.count());
            case PartitionCommand.Truncate c ->
                    PartitionCommandCodec.truncate(c.partition(), c.from());
            case PartitionCommand.Rewrite c ->
                    PartitionCommandCodec.rewrite(
                            c.partition(), c.pass(), batch(c.baseOffset(), c.header()));
            case PartitionCommand.FinishCompaction c ->
                    PartitionCommandCodec.finishCompaction(
                            c.partition(), c.pass(), c.start(), c.end(), c.batches());
        };
    }

    private static ByteBuffer encodeDefer(PartitionCommand.Defer defer) {
        ByteBuffer original = batch(0, defer.header());
        PartitionCommand.Append now = defer.immediate();
        var parts =
                defer.parts().stream()
                        .map(part -> new DeferredBatch.Part(part.hold(), original))
                        .toList();
        return HeldCommandCodec.defer(
                defer.partition(),
                now == null ? 0 : now.leaderEpoch(),
                defer.check(),
                original,
                new DeferredBatch(now == null ? null : batch(0, now.header()), parts));
    }

    /// The header of a Kafka record batch, which is all that the state machine reads.
    private static ByteBuffer batch(long baseOffset, BatchHeader header) {
        return ByteBuffer.allocate(BatchHeader.BYTES)
                .putLong(baseOffset)
                .putInt(BatchHeader.BYTES - BatchHeader.BEFORE_LENGTH_BYTES)
                .putInt(0) // leader epoch
                .put((byte) BatchHeader.MAGIC)
                .putInt(0) // CRC
                .putShort(header.attributes())
                .putInt(header.lastOffsetDelta())
                .putLong(header.maxTimestampMs())
                .putLong(header.maxTimestampMs())
                .putLong(header.producerId())
                .putShort(header.producerEpoch())
                .putInt(header.sequence())
                .putInt(header.lastOffsetDelta() + 1)
                .flip();
    }
}

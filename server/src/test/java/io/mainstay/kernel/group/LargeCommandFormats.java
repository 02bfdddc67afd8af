package io.mainstay.kernel.group;

import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.server.golden.GoldenFormat;

import java.nio.ByteBuffer;
import java.util.List;

/// The log entries and frames of large commands, for the golden-byte tests.
public final class LargeCommandFormats {

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                            "stored/large-command-entry",
                            LargeEntry.class,
                            LargeCommandFormats::encode,
                            LargeCommandFormats::entry),
                    GoldenFormat.of(
                            "peer/large-proposal-frame",
                            LargeFrame.class,
                            LargeCommandFormats::encode,
                            LargeCommandFormats::frame));

    private static final int GROUP = 3;
    private static final int TERM = 7;
    private static final long INCARNATION = 11;

    private LargeCommandFormats() {}

    private sealed interface LargeEntry {}

    private record Chunk(long timeMs, boolean isBody, int position, ByteBuffer bytes)
            implements LargeEntry {}

    private record Last(
            long timeMs, boolean isBody, int payloadBytes, int origin, long number, ByteBuffer head)
            implements LargeEntry {}

    private static Proposal proposal(ByteBuffer head, int payloadBytes, boolean isBody) {
        LargePayload payload = new LargePayload(ByteBuffer.allocate(payloadBytes), isBody);
        return Proposal.large(_ -> {}, MachineId.LOGS, FormatLevel.CLUSTERS, head, payload);
    }

    private static ByteBuffer encode(LargeEntry entry) {
        return switch (entry) {
            case Chunk e ->
                    LogEntryCodec.encodeChunk(
                            e.timeMs(), e.isBody(), e.position(), e.bytes().duplicate());
            case Last e ->
                    proposal(e.head(), e.payloadBytes(), e.isBody())
                            .forwarded(e.origin(), e.number(), TERM, _ -> {})
                            .toEntry(e.timeMs());
        };
    }

    private static LargeEntry entry(ByteBuffer bytes) {
        long timeMs = LogEntryCodec.timeMs(bytes);
        boolean isBody = LogEntryCodec.hasStoredPayload(bytes);
        int position = LogEntryCodec.payloadPosition(bytes);
        ByteBuffer rest = skip(bytes, LogEntryCodec.HEADER_BYTES);
        return LogEntryCodec.isLast(bytes)
                ? new Last(
                        timeMs,
                        isBody,
                        position,
                        LogEntryCodec.origin(bytes),
                        LogEntryCodec.proposalNumber(bytes),
                        skip(rest, Proposal.COMMAND_HEADER_BYTES))
                : new Chunk(timeMs, isBody, position, rest);
    }

    private static ByteBuffer skip(ByteBuffer bytes, int skipped) {
        return bytes.slice(bytes.position() + skipped, bytes.remaining() - skipped);
    }

    private sealed interface LargeFrame {}

    /// The payload ends one byte after this chunk.
    private record Forward(
            long number, boolean isBody, int position, ByteBuffer chunk, ByteBuffer head)
            implements LargeFrame {}

    private record Received(long number, int bytes) implements LargeFrame {}

    private static ByteBuffer encode(LargeFrame frame) {
        return switch (frame) {
            case Forward f -> {
                int length = f.position() + f.chunk().remaining() + 1;
                Proposal proposal = proposal(f.head(), length, f.isBody());
                yield RaftFrame.largeProposal(
                        RaftFrame.proposal(
                                GROUP, INCARNATION, TERM, f.number(), 1, false, proposal),
                        new RaftFrame.PayloadChunk(
                                f.isBody(), length, f.position(), f.chunk().duplicate()));
            }
            case Received f ->
                    RaftFrame.decode(RaftFrame.readIndexRequest(GROUP, TERM, INCARNATION, -1))
                            .payloadReceived(f.number(), f.bytes());
        };
    }

    private static LargeFrame frame(ByteBuffer bytes) {
        RaftFrame frame = RaftFrame.decode(bytes);
        if (frame.kind() == RaftFrame.PAYLOAD_RECEIVED) {
            return new Received(frame.body().getLong(), frame.body().getInt());
        }
        RaftFrame.PayloadChunk chunk = RaftFrame.PayloadChunk.read(frame.body());
        RaftFrame.ForwardedProposal sent = RaftFrame.ForwardedProposal.read(frame.body());
        return new Forward(
                sent.number(),
                chunk.isStored(),
                chunk.position(),
                chunk.bytes(),
                skip(sent.commands(), Proposal.COMMAND_HEADER_BYTES));
    }
}

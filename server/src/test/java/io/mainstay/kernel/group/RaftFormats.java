package io.mainstay.kernel.group;

import io.mainstay.kernel.group.snapshot.SnapshotServer;
import io.mainstay.kernel.group.transport.HeldFetch;
import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.server.golden.GoldenFormat;

import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.server.common.OffsetAndEpoch;

import java.nio.ByteBuffer;
import java.util.List;

/// The log entries and frames of raft groups, for the golden-byte tests.
public final class RaftFormats {

    /// Classes whose `byte` constants are kinds of frames.
    public static final List<Class<?>> WITH_KINDS = List.of(RaftFrame.class, SnapshotServer.class);

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                            "peer/raft-frame",
                            FrameSample.class,
                            RaftFormats::encode,
                            RaftFormats::frame),
                    GoldenFormat.of(
                            "peer/raft-heartbeat",
                            Heartbeat.class,
                            value ->
                                    RaftFrame.heartbeat(
                                            RaftFrame.HEARTBEAT_RESPONSE,
                                            List.of(value.first(), value.second())),
                            RaftFormats::heartbeat),
                    GoldenFormat.of(
                            "peer/snapshot-request",
                            SnapshotRequest.class,
                            RaftFormats::encode,
                            RaftFormats::snapshotRequest),
                    GoldenFormat.of(
                            "stored/log-entry",
                            LogEntry.class,
                            RaftFormats::encode,
                            RaftFormats::entry));

    private static final short VOTE_VERSION = 2;
    private static final int LEVEL = 2;

    private RaftFormats() {}

    private record Header(int group, int correlationId, long incarnation) {}

    private sealed interface FrameSample {
        Header header();
    }

    /// Represents all of the raft engine's messages, whose payloads use Kafka's own format.
    private record Vote(Header header, String cluster) implements FrameSample {}

    private record ReadRequest(Header header, int term) implements FrameSample {}

    private record ReadResponse(Header header, boolean leads) implements FrameSample {}

    private record Forward(
            Header header, long number, long lowest, boolean freeing, ByteBuffer command)
            implements FrameSample {}

    private record Rejection(Header header, long number, ProposalOutcome.Rejected refused)
            implements FrameSample {}

    private record IndexRequest(Header header) implements FrameSample {}

    private record IndexRequestWithTerm(Header header, int term) implements FrameSample {}

    private record Heartbeat(HeldFetch first, HeldFetch second) {}

    private record IndexResponse(Header header, long index) implements FrameSample {}

    private static ByteBuffer encode(FrameSample value) {
        int group = value.header().group();
        int id = value.header().correlationId();
        long incarnation = value.header().incarnation();
        RaftFrame request =
                RaftFrame.decode(RaftFrame.readIndexRequest(group, id, incarnation, -1));
        return switch (value) {
            case Vote f ->
                    RaftFrame.encode(
                            group,
                            RaftFrame.REQUEST,
                            VOTE_VERSION,
                            id,
                            incarnation,
                            new VoteRequestData().setClusterId(f.cluster()));
            case ReadRequest f -> RaftFrame.leaderCheckRequest(group, id, incarnation, f.term());
            case ReadResponse f -> request.leaderCheckResponse(f.leads());
            case Forward f ->
                    RaftFrame.proposal(
                            group,
                            incarnation,
                            id,
                            f.number(),
                            f.lowest(),
                            f.freeing(),
                            proposal(f.command()));
            case Rejection f -> request.rejection(f.number(), f.refused());
            case IndexRequest _ -> RaftFrame.readIndexRequest(group, id, incarnation, -1);
            case IndexRequestWithTerm f ->
                    RaftFrame.readIndexRequest(group, id, incarnation, f.term());
            case IndexResponse f -> RaftFrame.readIndexResponse(group, id, incarnation, f.index());
        };
    }

    private static Heartbeat heartbeat(ByteBuffer bytes) {
        List<HeldFetch> fetches = HeldFetch.readAll(RaftFrame.decode(bytes).body());
        return new Heartbeat(fetches.getFirst(), fetches.getLast());
    }

    private static FrameSample frame(ByteBuffer bytes) {
        RaftFrame frame = RaftFrame.decode(bytes);
        Header header = new Header(frame.group(), frame.correlationId(), frame.incarnation());
        ByteBuffer body = frame.body();
        return switch (frame.kind()) {
            case RaftFrame.REQUEST ->
                    new Vote(
                            header,
                            new VoteRequestData(new ByteBufferAccessor(body), frame.version())
                                    .clusterId());
            case RaftFrame.LEADER_CHECK_REQUEST -> new ReadRequest(header, body.getInt());
            case RaftFrame.LEADER_CHECK_RESPONSE -> new ReadResponse(header, frame.api() == 1);
            case RaftFrame.PROPOSAL -> {
                RaftFrame.ForwardedProposal sent = RaftFrame.ForwardedProposal.read(body);
                yield new Forward(
                        header,
                        sent.number(),
                        sent.lowestPending(),
                        sent.freeing(),
                        command(sent.commands()));
            }
            case RaftFrame.PROPOSAL_REJECTED ->
                    new Rejection(header, body.getLong(), RaftFrame.readRejection(body));
            case RaftFrame.READ_INDEX_REQUEST ->
                    body.hasRemaining()
                            ? new IndexRequestWithTerm(header, body.getInt())
                            : new IndexRequest(header);
            case RaftFrame.READ_INDEX_RESPONSE -> new IndexResponse(header, body.getLong());
            default -> throw new IllegalArgumentException("frame kind " + frame.kind());
        };
    }

    private static Proposal proposal(ByteBuffer command) {
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        proposal.add(MachineId.TOPOLOGY, LEVEL, command);
        return proposal;
    }

    private static ByteBuffer command(ByteBuffer commands) {
        return commands.position(commands.position() + Proposal.COMMAND_HEADER_BYTES).slice();
    }

    private record LogEntry(long timeMs, int origin, long number, ByteBuffer command) {}

    private static ByteBuffer encode(LogEntry entry) {
        return proposal(entry.command())
                .forwarded(entry.origin(), entry.number(), 1, _ -> {})
                .toEntry(entry.timeMs());
    }

    private static LogEntry entry(ByteBuffer bytes) {
        long timeMs = LogEntryCodec.timeMs(bytes);
        int origin = LogEntryCodec.origin(bytes);
        long number = LogEntryCodec.proposalNumber(bytes);
        LogEntryCodec.seekFirstCommand(bytes);
        return new LogEntry(timeMs, origin, number, command(bytes));
    }

    private sealed interface SnapshotRequest {}

    private record Length(int group, long offset, int epoch) implements SnapshotRequest {}

    private record Repair(int group, long from, long to, int maxBytes) implements SnapshotRequest {}

    private static ByteBuffer encode(SnapshotRequest request) {
        return switch (request) {
            case Length r ->
                    SnapshotServer.requestHeader(
                                    SnapshotServer.LENGTH,
                                    r.group(),
                                    new OffsetAndEpoch(r.offset(), r.epoch()),
                                    0)
                            .flip();
            case Repair r ->
                    SnapshotServer.repairRequest(r.group(), r.from(), r.to(), r.maxBytes());
        };
    }

    private static SnapshotRequest snapshotRequest(ByteBuffer in) {
        byte kind = in.get();
        Length common = new Length(in.getInt(), in.getLong(), in.getInt());
        return kind == SnapshotServer.LENGTH
                ? common
                : new Repair(
                        common.group(),
                        in.getLong(),
                        in.getLong(),
                        in.getInt(in.position() + Long.BYTES));
    }
}

package io.mainstay.kernel.group.transport;

import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;

import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A message between two replicas of a raft group, and its wire format.
///
/// ```
///  0       4      5     7         9               13            21
///  +-------+------+-----+---------+---------------+-------------+------+
///  | group | kind | api | version | correlation id| incarnation | body |
///  +-------+------+-----+---------+---------------+-------------+------+
/// ```
/// `incarnation` is a random number that the requester picks at startup and the response echoes.
/// Correlation ids restart with each incarnation, so this keeps a response to an earlier one from
/// matching a current request.
///
/// @param kind one of the constants below
/// @param api the Kafka API key of the engine's message; 0 (no) or 1 (yes) in a
///     [#LEADER_CHECK_RESPONSE]
public record RaftFrame(
        int group,
        byte kind,
        short api,
        short version,
        int correlationId,
        long incarnation,
        ByteBuffer body) {

    /// A request of the raft engine.
    public static final byte REQUEST = 1;

    /// A response of the raft engine.
    public static final byte RESPONSE = 2;

    /// A leader asks a voter to confirm its leadership; the body is its term.
    public static final byte LEADER_CHECK_REQUEST = 3;

    public static final byte LEADER_CHECK_RESPONSE = 4;

    /// A forwarded proposal, see [io.mainstay.kernel.group.proposal.ProposalForwarder]. The
    /// correlation id field holds its term.
    public static final byte PROPOSAL = 5;

    /// The leader of that term rejected the proposal.
    public static final byte PROPOSAL_REJECTED = 6;

    /// A follower requests the read index from its leader, see
    /// [io.mainstay.kernel.group.engine.FollowerReadIndex].
    public static final byte READ_INDEX_REQUEST = 7;

    public static final byte READ_INDEX_RESPONSE = 8;

    /// A [PayloadChunk], followed by the body of a [#PROPOSAL] with the head of the large command.
    public static final byte LARGE_PROPOSAL = 9;

    /// The leader's response to a chunk: proposal number (8), payload bytes received so far (4).
    public static final byte PAYLOAD_RECEIVED = 10;

    /// Followers ask a node to confirm their [HeldFetch]es. The group field selects only the connection.
    public static final byte HEARTBEAT_REQUEST = 11;

    /// Leaders confirm [HeldFetch]es: after a [#HEARTBEAT_REQUEST], or to report a commit.
    public static final byte HEARTBEAT_RESPONSE = 12;

    /// A [#REQUEST] with a fetch that may be confirmed instead of getting an empty response.
    public static final byte HELD_FETCH = 13;

    private static final int HEADER_BYTES = 21;

    /// Returns the group of an encoded frame, or 0 if it is truncated. Consumes nothing.
    public static int groupOf(ByteBuffer frame) {
        return frame.remaining() < HEADER_BYTES ? 0 : frame.getInt(frame.position());
    }

    /// @throws java.nio.BufferUnderflowException if the frame is shorter than a header
    public static RaftFrame decode(ByteBuffer frame) {
        return new RaftFrame(
                frame.getInt(),
                frame.get(),
                frame.getShort(),
                frame.getShort(),
                frame.getInt(),
                frame.getLong(),
                frame.slice());
    }

    public static ByteBuffer encode(
            int group,
            byte kind,
            short version,
            int correlationId,
            long incarnation,
            ApiMessage message) {
        ObjectSerializationCache cache = new ObjectSerializationCache();
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + message.size(cache, version));
        writeHeader(frame, group, kind, message.apiKey(), version, correlationId, incarnation);
        message.write(new ByteBufferAccessor(frame), cache, version);
        return frame.flip();
    }

    /// @param fetches not empty
    public static ByteBuffer heartbeat(byte kind, List<HeldFetch> fetches) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + fetches.size() * HeldFetch.BYTES);
        writeHeader(frame, fetches.getFirst().group(), kind, (short) 0, (short) 0, 0, 0);
        fetches.forEach(fetch -> fetch.write(frame));
        return frame.flip();
    }

    public static ByteBuffer leaderCheckRequest(int group, int round, long incarnation, int term) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + Integer.BYTES);
        writeHeader(frame, group, LEADER_CHECK_REQUEST, (short) 0, (short) 0, round, incarnation);
        return frame.putInt(term).flip();
    }

    /// Encodes the response to this leader check.
    public ByteBuffer leaderCheckResponse(boolean confirmed) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES);
        writeHeader(
                frame,
                group,
                LEADER_CHECK_RESPONSE,
                (short) (confirmed ? 1 : 0),
                (short) 0,
                correlationId,
                incarnation);
        return frame.flip();
    }

    /// @param lowestPending the lowest proposal number whose outcome the sender does not know yet
    /// @param incarnation the sender's incarnation
    public static ByteBuffer proposal(
            int group,
            long incarnation,
            int term,
            long number,
            long lowestPending,
            boolean freeing,
            Proposal proposal) {
        ByteBuffer commands = proposal.commands();
        ByteBuffer frame =
                ByteBuffer.allocate(
                        HEADER_BYTES + ForwardedProposal.HEADER_BYTES + commands.remaining());
        writeHeader(frame, group, PROPOSAL, (short) 0, (short) 0, term, incarnation);
        return frame.putLong(number)
                .putLong(lowestPending)
                .put((byte) (freeing ? 1 : 0))
                .put((byte) proposal.level())
                .putInt(proposal.count())
                .put(commands)
                .flip();
    }

    /// Builds a [#LARGE_PROPOSAL] from a chunk and the [#proposal] frame of the command's head.
    public static ByteBuffer largeProposal(ByteBuffer proposal, PayloadChunk chunk) {
        RaftFrame head = decode(proposal);
        int bytes = PayloadChunk.HEADER_BYTES + chunk.bytes.remaining() + head.body.remaining();
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + bytes);
        head.writeHeader(frame, LARGE_PROPOSAL);
        return frame.put((byte) (chunk.isStored ? 1 : 0))
                .putInt(chunk.payloadBytes)
                .putInt(chunk.position)
                .putInt(chunk.bytes.remaining())
                .put(chunk.bytes)
                .put(head.body)
                .flip();
    }

    /// Encodes the response to this [#LARGE_PROPOSAL].
    public ByteBuffer payloadReceived(long number, int bytes) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES + Integer.BYTES);
        writeHeader(frame, PAYLOAD_RECEIVED);
        return frame.putLong(number).putInt(bytes).flip();
    }

    private void writeHeader(ByteBuffer frame, byte otherKind) {
        writeHeader(frame, group, otherKind, (short) 0, (short) 0, correlationId, incarnation);
    }

    /// A part of a large command's payload.
    ///
    /// ```
    /// isStored (1) | payloadBytes (4) | position (4) | length (4) | bytes
    /// ```
    public record PayloadChunk(boolean isStored, int payloadBytes, int position, ByteBuffer bytes) {

        private static final int HEADER_BYTES = 1 + 3 * Integer.BYTES;

        /// Decodes a chunk and moves the buffer's position past it.
        public static PayloadChunk read(ByteBuffer body) {
            boolean isStored = body.get() != 0;
            int payloadBytes = body.getInt();
            int position = body.getInt();
            int length = body.getInt();
            if (payloadBytes <= 0
                    || payloadBytes > LargeCommands.MAX_BYTES
                    || position < 0
                    || length > payloadBytes - position) {
                throw new IllegalArgumentException(
                        "invalid chunk of %d bytes at position %d of a payload of %d bytes"
                                .formatted(length, position, payloadBytes));
            }
            ByteBuffer bytes = body.slice(body.position(), length);
            body.position(body.position() + length);
            return new PayloadChunk(isStored, payloadBytes, position, bytes);
        }
    }

    /// Encodes the rejection of this proposal.
    public ByteBuffer rejection(long number, ProposalOutcome.Rejected rejected) {
        byte[] message = rejected.message().getBytes(StandardCharsets.UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES + 1 + message.length);
        writeHeader(
                frame, group, PROPOSAL_REJECTED, (short) 0, (short) 0, correlationId, incarnation);
        return frame.putLong(number).put((byte) rejected.reason().number()).put(message).flip();
    }

    /// Decodes the part of a [#rejection] that follows the proposal number.
    public static ProposalOutcome.Rejected readRejection(ByteBuffer body) {
        ProposalOutcome.Reason reason = NumberedEnum.of(ProposalOutcome.Reason.class, body.get());
        return new ProposalOutcome.Rejected(reason, StandardCharsets.UTF_8.decode(body).toString());
    }

    /// @param term the term in which the sender follows the receiver, or -1 for a frame without a body.
    ///     Releases up to 0.3 neither send nor read it
    public static ByteBuffer readIndexRequest(
            int group, int requestId, long incarnation, int term) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + Integer.BYTES);
        writeHeader(frame, group, READ_INDEX_REQUEST, (short) 0, (short) 0, requestId, incarnation);
        return (term < 0 ? frame : frame.putInt(term)).flip();
    }

    /// @param index the read index: all offsets before it must be applied
    public static ByteBuffer readIndexResponse(
            int group, int requestId, long incarnation, long index) {
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + Long.BYTES);
        writeHeader(
                frame, group, READ_INDEX_RESPONSE, (short) 0, (short) 0, requestId, incarnation);
        return frame.putLong(index).flip();
    }

    /// The body of a [#PROPOSAL].
    ///
    /// @param commands the commands, encoded as in a log entry after its header
    public record ForwardedProposal(
            long number,
            long lowestPending,
            boolean freeing,
            int level,
            int count,
            ByteBuffer commands) {

        private static final int HEADER_BYTES = 2 * Long.BYTES + 2 + Integer.BYTES;

        public static ForwardedProposal read(ByteBuffer body) {
            return new ForwardedProposal(
                    body.getLong(),
                    body.getLong(),
                    body.get() != 0,
                    body.get() & 0xff,
                    body.getInt(),
                    body.slice());
        }
    }

    private static void writeHeader(
            ByteBuffer frame,
            int group,
            byte kind,
            short api,
            short version,
            int correlationId,
            long incarnation) {
        frame.putInt(group)
                .put(kind)
                .putShort(api)
                .putShort(version)
                .putInt(correlationId)
                .putLong(incarnation);
    }
}

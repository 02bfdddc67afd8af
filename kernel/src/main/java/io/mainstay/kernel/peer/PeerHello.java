package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.MessageVersions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// The first frame of a connection, in both directions: who speaks, who is meant, and what the
/// speaker understands.
///
/// ```
///  0       4        5        6      7      11   15        16        ..      ..+1
///  +-------+--------+--------+------+------+----+---------+---------+-------+------------------------+-----
///  | magic | oldest | newest | lane | from | to | length  | cluster | count | api, lowest, highest.. | later
///  +-------+--------+--------+------+------+----+---------+---------+-------+------------------------+-----
/// ```
/// `oldest` to `newest` are the versions of this link that the speaker knows; both sides use the
/// newest that they have in common. What a later release adds at the end is passed over.
///
/// @param lane the number of a [PeerLane]
/// @param to whom the speaker means: an address that belongs to somebody else by now is noticed
/// @param cluster its id: nodes of another cluster have the same numbers
/// @param reads versions of the raft engine's messages
record PeerHello(
        int oldest,
        int newest,
        byte lane,
        int from,
        int to,
        String cluster,
        MessageVersions reads) {

    /// The versions of the link that this release knows.
    static final int MIN_VERSION = 1;

    static final int MAX_VERSION = 1;

    /// Who has no number yet.
    static final int NO_NODE = 0;

    /// The longest first frame of a stranger that is taken.
    static final int MAX_BYTES = 4 << 10;

    /// "MSPL" in ASCII.
    private static final int MAGIC = 0x4D53504C;

    /// "MSNO" in ASCII: the frame of somebody who refuses to talk, followed by a sentence.
    private static final int REJECTION_MAGIC = 0x4D534E4F;

    private static final int MAX_REASON_CHARS = 200;

    PeerHello(PeerLane lane, int from, int to, String cluster) {
        this(MIN_VERSION, MAX_VERSION, lane.code, from, to, cluster, MessageVersions.SUPPORTED);
    }

    ByteBuf encode() {
        byte[] name = cluster.getBytes(StandardCharsets.UTF_8);
        ByteBuf frame =
                Unpooled.buffer()
                        .writeInt(MAGIC)
                        .writeByte(oldest)
                        .writeByte(newest)
                        .writeByte(lane)
                        .writeInt(from)
                        .writeInt(to)
                        .writeByte(name.length)
                        .writeBytes(name)
                        .writeByte(reads.ranges().size());
        reads.ranges()
                .forEach(
                        (api, range) ->
                                frame.writeShort(api)
                                        .writeShort(range.lowest())
                                        .writeShort(range.highest()));
        return frame;
    }

    /// @throws IndexOutOfBoundsException if it is cut short
    static @Nullable PeerHello decode(ByteBuf frame) {
        if (frame.readInt() != MAGIC) {
            return null;
        }
        int oldest = frame.readUnsignedByte();
        int newest = frame.readUnsignedByte();
        byte lane = frame.readByte();
        int from = frame.readInt();
        int to = frame.readInt();
        String cluster =
                frame.readCharSequence(frame.readUnsignedByte(), StandardCharsets.UTF_8).toString();
        Map<Short, MessageVersions.Range> ranges = new TreeMap<>();
        for (int left = frame.readUnsignedByte(); left > 0; left--) {
            ranges.put(
                    frame.readShort(),
                    new MessageVersions.Range(frame.readShort(), frame.readShort()));
        }
        return new PeerHello(oldest, newest, lane, from, to, cluster, new MessageVersions(ranges));
    }

    /// The answer to a hello that is not accepted.
    static ByteBuf encodeRejection(String reason) {
        ByteBuf frame = Unpooled.buffer().writeInt(REJECTION_MAGIC);
        ByteBufUtil.writeUtf8(frame, reason.substring(0, Math.min(MAX_REASON_CHARS, reason.length())));
        return frame;
    }

    /// Why the other side refuses; null if the frame is no refusal, which is left as it was.
    static @Nullable String decodeRejection(ByteBuf frame) {
        if (frame.readableBytes() < Integer.BYTES || frame.getInt(frame.readerIndex()) != REJECTION_MAGIC) {
            return null;
        }
        frame.skipBytes(Integer.BYTES);
        return frame.toString(StandardCharsets.UTF_8);
    }

    /// Whether there is a version of the link that both sides know.
    boolean isCompatible() {
        return newest >= MIN_VERSION && oldest <= MAX_VERSION;
    }
}

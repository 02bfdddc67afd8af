package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.MessageVersions;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// The handshake frame that each side sends first. It identifies the sender, the intended receiver,
/// and the versions that the sender supports.
///
/// ```
///  0       4        5        6      7      11   15        16        ..      ..+1
///  +-------+--------+--------+------+------+----+---------+---------+-------+------------------------+-----
///  | magic | oldest | newest | lane | from | to | length  | cluster | count | api, lowest, highest.. | later
///  +-------+--------+--------+------+------+----+---------+---------+-------+------------------------+-----
/// ```
/// `oldest` to `newest` are the link versions that the sender supports; both sides use the newest
/// common one. Fields that a later release appends are ignored.
///
/// @param lane the code of a [PeerLane]
/// @param to the intended receiver, which detects an address that now belongs to another node
/// @param cluster the cluster id, since other clusters use the same node ids
/// @param reads the raft message versions that the sender reads
record PeerHello(
        int oldest,
        int newest,
        byte lane,
        int from,
        int to,
        String cluster,
        MessageVersions reads) {

    /// The range of link versions that this release supports.
    static final int MIN_VERSION = 3;

    /// Has the same frames as version 3, and tells this release from the previous one.
    static final int MAX_VERSION = 4;

    /// The id of a node that has not joined yet.
    static final int NO_NODE = 0;

    /// The max size of the first frame from an untrusted client.
    static final int MAX_BYTES = 4 << 10;

    /// "MSPL" in ASCII.
    private static final int MAGIC = 0x4D53504C;

    /// "MSNO" in ASCII: starts a rejection frame, and is followed by the reason.
    private static final int REJECTION_MAGIC = 0x4D534E4F;

    private static final int MAX_REASON_CHARS = 200;

    PeerHello(PeerLane lane, int from, int to, String cluster) {
        this(MIN_VERSION, MAX_VERSION, lane.code(), from, to, cluster, MessageVersions.SUPPORTED);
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

    /// @throws IndexOutOfBoundsException if the frame is truncated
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

    /// Encodes the response to a rejected hello.
    static ByteBuf encodeRejection(String reason) {
        ByteBuf frame = Unpooled.buffer().writeInt(REJECTION_MAGIC);
        ByteBufUtil.writeUtf8(
                frame, reason.substring(0, Math.min(MAX_REASON_CHARS, reason.length())));
        return frame;
    }

    /// Returns the reason of a rejection frame. For any other frame, returns null and consumes
    /// nothing.
    static @Nullable String decodeRejection(ByteBuf frame) {
        if (frame.readableBytes() < Integer.BYTES
                || frame.getInt(frame.readerIndex()) != REJECTION_MAGIC) {
            return null;
        }
        frame.skipBytes(Integer.BYTES);
        return frame.toString(StandardCharsets.UTF_8);
    }

    /// Whether both sides support a common link version.
    boolean isCompatible() {
        return newest >= MIN_VERSION && oldest <= MAX_VERSION;
    }
}

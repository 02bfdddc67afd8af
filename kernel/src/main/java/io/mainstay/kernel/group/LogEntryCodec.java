package io.mainstay.kernel.group;

import java.nio.ByteBuffer;

/// Reads and writes the binary format of a raft log entry.
///
/// ```
///  0       1      2        8       12       16       24
///  +-------+------+--------+-------+--------+--------+----------------------- for each command --------------+
///  | level | zero | timeMs | count | origin | number | length (4) | machine (1) | level (1) | command bytes   |
///  +-------+------+--------+-------+--------+--------+--------------------------------------------------------+
/// ```
/// `level` is the [FormatLevel] of this header. `timeMs` is the
/// [group's time][io.mainstay.kernel.group.engine.GroupClock] in Unix milliseconds and never
/// decreases. `origin` is the raft id of the node that forwarded the proposal and waits for the
/// entry, and `number` is that node's proposal number. Both are zero if the leader proposed the
/// entry itself.
///
/// A level 1 header has 12 bytes and neither of these two fields. Its first byte is the leading
/// zero of an eight-byte timestamp.
///
/// The entries of a [large command][LargeCommands] have level 5, and flags in the second byte: 1 if
/// the payload stays in the journal, 2 in the last entry. The `count` field holds the number of
/// payload bytes in the preceding entries. The header is followed by a chunk of the payload or, in
/// the last entry, by the head as one command.
public final class LogEntryCodec {

    public static final int HEADER_BYTES = 24;

    private static final int LEVEL = 2;
    private static final int LEVEL_1_HEADER_BYTES = 12;
    private static final int COUNT = 8;
    private static final int ORIGIN = 12;
    private static final int NUMBER = 16;
    private static final int TIME_BITS = 48;

    private static final int FLAGS = 1;
    private static final int STORED_PAYLOAD = 1;
    private static final int LAST = 2;

    private LogEntryCodec() {}

    /// Encodes an entry with one chunk of a large command's payload.
    public static ByteBuffer encodeChunk(
            long timeMs, boolean isStored, int position, ByteBuffer bytes) {
        ByteBuffer entry = ByteBuffer.allocate(HEADER_BYTES + bytes.remaining());
        writeHeader(entry, timeMs, position, 0, 0);
        markLarge(entry, isStored ? STORED_PAYLOAD : 0);
        return entry.position(HEADER_BYTES).put(bytes).flip();
    }

    /// Writes the header of the last entry of a large command.
    public static void writeLastHeader(
            ByteBuffer entry, long timeMs, LargePayload payload, int origin, long number) {
        writeHeader(entry, timeMs, payload.length(), origin, number);
        markLarge(entry, LAST | (payload.isStored() ? STORED_PAYLOAD : 0));
    }

    private static void markLarge(ByteBuffer entry, int flags) {
        entry.put(0, (byte) LargeCommands.LEVEL).put(FLAGS, (byte) flags);
    }

    /// Whether the entry belongs to a large command. The next three methods apply only to such
    /// entries.
    public static boolean isLarge(ByteBuffer entry) {
        return entry.get(entry.position()) == LargeCommands.LEVEL;
    }

    public static boolean isLast(ByteBuffer entry) {
        return (entry.get(entry.position() + FLAGS) & LAST) != 0;
    }

    public static boolean hasStoredPayload(ByteBuffer entry) {
        return (entry.get(entry.position() + FLAGS) & STORED_PAYLOAD) != 0;
    }

    public static int payloadPosition(ByteBuffer entry) {
        return entry.getInt(entry.position() + COUNT);
    }

    /// Writes the header at the start of `entry`.
    public static void writeHeader(
            ByteBuffer entry, long timeMs, int count, int origin, long number) {
        entry.putLong(0, (long) LEVEL << (TIME_BITS + Byte.SIZE) | timeMs)
                .putInt(COUNT, count)
                .putInt(ORIGIN, origin)
                .putLong(NUMBER, number);
    }

    /// @throws NewerFormatException if this release does not support the header's format level
    private static int level(ByteBuffer entry) {
        int level = entry.get(entry.position()) & 0xff;
        FormatLevel.requireSupported(level);
        return level;
    }

    /// Returns the timestamp of the entry that starts at the buffer's position.
    public static long timeMs(ByteBuffer entry) {
        return entry.getLong(entry.position()) << Short.SIZE >>> Short.SIZE;
    }

    /// Returns the raft id of the node that forwarded the proposal, or 0.
    public static int origin(ByteBuffer entry) {
        int at = entry.position();
        return (entry.get(at) & 0xff) < LEVEL ? 0 : entry.getInt(at + ORIGIN);
    }

    /// Returns the proposal number that the origin node assigned.
    public static long proposalNumber(ByteBuffer entry) {
        return entry.getLong(entry.position() + NUMBER);
    }

    /// Moves the buffer's position to the first command, and returns the number of commands.
    public static int seekFirstCommand(ByteBuffer entry) {
        int at = entry.position();
        int header = level(entry) < LEVEL ? LEVEL_1_HEADER_BYTES : HEADER_BYTES;
        int count = entry.getInt(at + COUNT);
        entry.position(at + header);
        return count;
    }
}

package io.mainstay.kernel.group;

import java.nio.ByteBuffer;

/// Bytes of one entry of a group's log.
///
/// ```
///  0       1      2        8       12       16       24
///  +-------+------+--------+-------+--------+--------+----------------------- for each command --------------+
///  | level | zero | timeMs | count | origin | number | length (4) | machine (1) | level (1) | command bytes   |
///  +-------+------+--------+-------+--------+--------+--------------------------------------------------------+
/// ```
/// `level` is the [FormatLevel] of this header. `timeMs` is the [group's time][GroupClock] in Unix
/// milliseconds, never decreasing. `origin` is the raft id of the node that sent the proposal to
/// the leader and waits for the entry, `number` the one that it gave it: both zero if the leader
/// made it itself.
///
/// At level 1 there was neither: the header had 12 bytes, and where the level stands now was the
/// zero at the head of an eight-byte time.
///
/// The entries of a [large command][LargeCommands] have level 5, and flags in the second byte: 1 if
/// the payload stays in the journal as a body, 2 in the last entry. In place of `count` stands the
/// number of payload bytes in the entries before. Behind the header is a chunk of the payload, or
/// in the last entry the head as one command.
final class LogEntryCodec {

    static final int HEADER_BYTES = 24;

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

    /// An entry with one chunk of a large command's payload.
    static ByteBuffer encodeChunk(long timeMs, boolean isStored, int position, ByteBuffer bytes) {
        ByteBuffer entry = ByteBuffer.allocate(HEADER_BYTES + bytes.remaining());
        writeHeader(entry, timeMs, position, 0, 0);
        markLarge(entry, isStored ? STORED_PAYLOAD : 0);
        return entry.position(HEADER_BYTES).put(bytes).flip();
    }

    /// Writes the first bytes of the last entry of a large command.
    static void writeLastHeader(
            ByteBuffer entry, long timeMs, LargePayload payload, int origin, long number) {
        writeHeader(entry, timeMs, payload.length(), origin, number);
        markLarge(entry, LAST | (payload.isStored() ? STORED_PAYLOAD : 0));
    }

    private static void markLarge(ByteBuffer entry, int flags) {
        entry.put(0, (byte) LargeCommands.LEVEL).put(FLAGS, (byte) flags);
    }

    /// Whether the entry belongs to a large command. The next three methods are for those.
    static boolean isLarge(ByteBuffer entry) {
        return entry.get(entry.position()) == LargeCommands.LEVEL;
    }

    static boolean isLast(ByteBuffer entry) {
        return (entry.get(entry.position() + FLAGS) & LAST) != 0;
    }

    static boolean hasStoredPayload(ByteBuffer entry) {
        return (entry.get(entry.position() + FLAGS) & STORED_PAYLOAD) != 0;
    }

    static int payloadPosition(ByteBuffer entry) {
        return entry.getInt(entry.position() + COUNT);
    }

    /// Writes the first bytes of `entry`.
    static void writeHeader(ByteBuffer entry, long timeMs, int count, int origin, long number) {
        entry.putLong(0, (long) LEVEL << (TIME_BITS + Byte.SIZE) | timeMs)
                .putInt(COUNT, count)
                .putInt(ORIGIN, origin)
                .putLong(NUMBER, number);
    }

    /// @throws NewerFormatException if this program does not know the header
    private static int level(ByteBuffer entry) {
        int level = entry.get(entry.position()) & 0xff;
        FormatLevel.requireSupported(level);
        return level;
    }

    /// The time of the entry that begins at the buffer's position.
    static long timeMs(ByteBuffer entry) {
        return entry.getLong(entry.position()) << Short.SIZE >>> Short.SIZE;
    }

    /// The raft id of the member that waits for the entry, or 0.
    static int origin(ByteBuffer entry) {
        int at = entry.position();
        return (entry.get(at) & 0xff) < LEVEL ? 0 : entry.getInt(at + ORIGIN);
    }

    /// The number that the entry has there.
    static long proposalNumber(ByteBuffer entry) {
        return entry.getLong(entry.position() + NUMBER);
    }

    /// The number of its commands; moves the position to the first of them.
    static int seekFirstCommand(ByteBuffer entry) {
        int at = entry.position();
        int header = level(entry) < LEVEL ? LEVEL_1_HEADER_BYTES : HEADER_BYTES;
        int count = entry.getInt(at + COUNT);
        entry.position(at + header);
        return count;
    }
}

package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Reads the payloads of applied commands by address. A *payload* is the part of a log entry that a
/// state machine reads back later. A payload is written to the journal, and moves to a sealed
/// segment if it outlives the journal's tail.
///
/// An *address* is a byte position in the concatenation of all entries of a raft group, and is the
/// same on every replica. A command receives its address when it is decoded, see
/// [StateMachine#decode(int, ByteBuffer, long)]. A state machine reports which payloads it still
/// needs through [StateMachine#payloadsNeededFrom()].
public interface PayloadStore {

    /// Returns the bytes if they are in memory, else `null`. The buffer is shared and must not be
    /// modified. Any thread.
    @Nullable ByteBuffer cached(long address, int bytes);

    /// Reads the bytes from memory or disk. The buffer is shared and must not be modified. May
    /// block, so do not call it on the driver thread, the apply thread or an event loop.
    ///
    /// @throws IOException if the bytes are unreadable or corrupt; the message gives the location
    ByteBuffer read(long address, int bytes) throws IOException;

    /// Returns direct, unverified access to the bytes on disk, for payloads that have their own
    /// checksum. Returns `null` if their location is unknown; use [#read] then. May block.
    default @Nullable UncheckedRange unchecked(long address, int bytes) {
        return null;
    }

    /// Returns the chunks of a payload in order. Each has at most 1 MiB and can be read like a
    /// separate payload.
    ///
    /// Only the payload of a [large command][LargeCommands] has more than one. Its chunks are not
    /// adjacent, so find a part of it through this list, never by adding to its address. [#read]
    /// joins them in the heap; [#cached] and [#unchecked] return `null` for the whole payload.
    default List<Chunk> chunks(long address, int bytes) {
        return List.of(new Chunk(address, bytes));
    }

    /// Whether a payload that starts before `address` may have a chunk at or after it.
    static boolean mayReach(long payloadAddress, int payloadBytes, long address) {
        // Entry headers between the chunks add far less than a sixteenth.
        return payloadAddress + payloadBytes + payloadBytes / 16 > address;
    }

    /// The part of a payload that is stored in one entry.
    record Chunk(long address, int bytes) {}
}

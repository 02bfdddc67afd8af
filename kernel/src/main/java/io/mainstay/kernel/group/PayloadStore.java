package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// The bytes of commands that a group has applied, by address: payload is written once, into the
/// journal, and read from there.
///
/// An *address* is a byte in the endless sequence of all entries of a group, the same on every
/// member; a command learns its own when it is decoded, see [StateMachine#decode(int, ByteBuffer,
/// long)]. What a machine still needs it says by [StateMachine#payloadsNeededFrom()].
public interface PayloadStore {

    /// The bytes if they are in memory, else `null`. They are shared: not to be changed. Any thread.
    @Nullable ByteBuffer cached(long address, int bytes);

    /// The bytes, from memory or disk. Shared: not to be changed. May block: not for the driver, the apply thread or an event loop.
    ///
    /// @throws IOException if they cannot be read, or are not what was written; the message says where
    ByteBuffer read(long address, int bytes) throws IOException;

    /// Where the bytes lie on the disk, for those that have a checksum of their own; `null` if that is not known: [#read] has them or says why not. Any thread.
    default @Nullable UncheckedRange unchecked(long address, int bytes) {
        return null;
    }

    /// The parts of a body in order, each of at most 1 MiB and readable as a body of its own.
    ///
    /// Only the payload of a [large command][LargeCommands] has more than one. Its chunks are not
    /// adjacent, so a part of it is found through this list, never by adding to its address.
    /// [#read] joins them in the heap; [#cached] and [#unchecked] return `null` for the whole.
    default List<Chunk> chunks(long address, int bytes) {
        return List.of(new Chunk(address, bytes));
    }

    /// Whether a body that begins before `address` may have a chunk there or behind.
    static boolean mayReach(long payloadAddress, int payloadBytes, long address) {
        // Entry headers between the chunks add far less than a sixteenth.
        return payloadAddress + payloadBytes + payloadBytes / 16 > address;
    }

    /// A part of a body that lies in one entry.
    record Chunk(long address, int bytes) {}
}

package io.mainstay.head.kafka;

import io.mainstay.log.api.RecordRoom;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Memory beside the heap into which records are read from the disk, and from which they go to the socket. Blocks are made when they are first needed and used again and again,
/// the last one first: it is still in the processor's cache. Who finds none gets its records in the heap. Thread-safe.
final class AnswerRooms {

    private final ArrayDeque<ByteBuffer> free = new ArrayDeque<>();
    private int unmade;

    /// @param blocks of [RecordRoom#MOST_BYTES] each, at most
    AnswerRooms(int blocks) {
        this.unmade = blocks;
    }

    /// For one answer; it has no block yet.
    Room open() {
        return new Room();
    }

    private synchronized @Nullable ByteBuffer block() {
        if (free.isEmpty() && unmade > 0) {
            unmade--;
            return ByteBuffer.allocateDirect(RecordRoom.MOST_BYTES);
        }
        return free.pollLast();
    }

    private synchronized void giveBack(List<ByteBuffer> blocks) {
        blocks.forEach(block -> free.add(block.clear()));
    }

    /// The blocks of one answer. One thread at a time.
    final class Room implements RecordRoom {

        private final List<ByteBuffer> blocks = new ArrayList<>(0);

        @Override
        public @Nullable ByteBuffer take(int bytes) {
            if (blocks.isEmpty() || blocks.getLast().remaining() < bytes) {
                ByteBuffer another = block();
                if (another == null) {
                    return null;
                }
                blocks.add(another);
            }
            ByteBuffer block = blocks.getLast();
            ByteBuffer piece = block.slice(block.position(), bytes);
            block.position(block.position() + bytes);
            return piece;
        }

        /// Nobody reads or writes its pieces any more. Idempotent.
        void release() {
            if (!blocks.isEmpty()) {
                giveBack(blocks);
                blocks.clear();
            }
        }
    }
}

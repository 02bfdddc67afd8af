package io.mainstay.log.service;

import io.mainstay.kernel.group.Bodies;
import io.mainstay.log.api.RecordRoom;
import io.mainstay.log.api.StoredRecords;
import io.mainstay.log.command.BatchHeader;
import io.mainstay.log.rules.BatchRules;
import io.mainstay.log.view.BatchPlace;
import io.mainstay.log.view.PartitionView;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Batches that were read from the disk into their reader's [RecordRoom], one behind the other, and have their offsets and leader epochs there.
///
/// Each is read by itself and judged by its own checksum, so what other partitions have in the same record of the journal is not read. One that fails is read again with
/// the whole record, by the journal's checksum or from another node.
///
/// @param pieces of the room, each with whole batches
record PlacedBatches(List<ByteBuffer> pieces, int bytes, long next) implements StoredRecords {

    /// The batches from the first on for which there is room; `null` if that are none. May block.
    ///
    /// @throws IOException if one of them cannot be read
    static @Nullable PlacedBatches read(
            PartitionView partition, List<BatchPlace> places, Bodies bodies, RecordRoom room)
            throws IOException {
        List<ByteBuffer> pieces = new ArrayList<>();
        int bytes = 0;
        int from = 0;
        while (from < places.size()) {
            int to = from;
            int size = 0;
            while (to < places.size() && size + places.get(to).bytes() <= RecordRoom.MOST_BYTES) {
                size += places.get(to++).bytes();
            }
            ByteBuffer piece = room.take(size);
            if (piece == null) {
                break;
            }
            for (int at = 0; from < to; at += places.get(from++).bytes()) {
                BatchPlace place = places.get(from);
                ByteBuffer batch = piece.slice(at, place.bytes());
                read(place, bodies, batch);
                batch.putLong(0, place.baseOffset())
                        .putInt(BatchHeader.LEADER_EPOCH_AT, partition.epochOf(place.baseOffset()));
            }
            pieces.add(piece);
            bytes += size;
        }
        return from == 0
                ? null
                : new PlacedBatches(pieces, bytes, places.get(from - 1).lastOffset() + 1);
    }

    private static void read(BatchPlace place, Bodies bodies, ByteBuffer batch) throws IOException {
        if (!bodies.copyUnchecked(place.address(), batch) || !BatchRules.isIntact(batch.clear())) {
            batch.clear().put(bodies.read(place.address(), place.bytes()).duplicate());
        }
    }

    @Override
    public List<ByteBuffer> parts() {
        return pieces.stream().map(ByteBuffer::duplicate).toList();
    }
}

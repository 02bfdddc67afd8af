package io.mainstay.topics.service;

import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.command.BatchHeader;
import io.mainstay.topics.view.BatchLocation;
import io.mainstay.topics.view.PartitionView;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Batches as they are stored in the journal. A batch's base offset and leader epoch are not known
/// when it is written, so they are filled in on read.
///
/// @param payloads the bytes of the leading batches; there may be fewer payloads than locations
record StoredBatches(
        PartitionView partition,
        List<BatchLocation> locations,
        List<ByteBuffer> payloads,
        int bytes)
        implements StoredRecords {

    static StoredBatches of(
            PartitionView partition, List<BatchLocation> locations, List<ByteBuffer> payloads) {
        int bytes = 0;
        for (ByteBuffer payload : payloads) {
            bytes += payload.remaining();
        }
        return new StoredBatches(partition, locations, payloads, bytes);
    }

    @Override
    public long nextOffset() {
        return locations.get(payloads.size() - 1).lastOffset() + 1;
    }

    @Override
    public List<ByteBuffer> parts() {
        List<ByteBuffer> parts = new ArrayList<>(2 * payloads.size());
        ByteBuffer prefixes = ByteBuffer.allocate(payloads.size() * BatchHeader.PATCHED_BYTES);
        for (int i = 0; i < payloads.size(); i++) {
            ByteBuffer payload = payloads.get(i);
            long offset = locations.get(i).baseOffset();
            int prefixStart = prefixes.position();
            prefixes.putLong(offset)
                    .putInt(payload.getInt(payload.position() + BatchHeader.LENGTH_AT))
                    .putInt(partition.epochOf(offset));
            parts.add(prefixes.slice(prefixStart, BatchHeader.PATCHED_BYTES));
            ByteBuffer rest = payload.duplicate();
            parts.add(rest.position(rest.position() + BatchHeader.PATCHED_BYTES));
        }
        return parts;
    }
}

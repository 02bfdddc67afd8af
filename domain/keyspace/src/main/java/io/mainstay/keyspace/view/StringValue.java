package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;

import java.util.Arrays;
import java.util.function.LongSupplier;

/// A string. One that is longer than [#CHUNK_BYTES] is stored in chunks, so that SETBIT and APPEND
/// copy only one of them. All chunks but the last are full.
public final class StringValue implements Value {

    public static final int CHUNK_BYTES = 4096;

    private static final byte[] NO_BYTES = {};
    private static final Blob ZEROS = new Blob(new byte[CHUNK_BYTES]);

    public static final StringValue EMPTY = of(NO_BYTES);

    /// The content if there are no chunks.
    private final byte[] flat;

    private final CountedTree<Blob> chunks;
    private final int size;

    /// See [#cardinality]; negative until it is known. Threads race for it harmlessly.
    private int cardinality = -1;

    private StringValue(byte[] flat, CountedTree<Blob> chunks, int size) {
        this.flat = flat;
        this.chunks = chunks;
        this.size = size;
    }

    public static StringValue of(byte[] bytes) {
        return bytes.length <= CHUNK_BYTES
                ? new StringValue(bytes, CountedTree.empty(), bytes.length)
                : EMPTY.overwrite(0, bytes);
    }

    @Override
    public String typeName() {
        return "string";
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean mayBeEmpty() {
        return true;
    }

    @Override
    public long usedBytes() {
        return isChunked() ? 80 + chunks.usedBytes() : 20L + size;
    }

    /// Returns the estimate of the HyperLogLog in this string, and remembers one that fits an int.
    public long cardinality(LongSupplier estimator) {
        int known = cardinality;
        if (known >= 0) {
            return known;
        }
        long estimate = estimator.getAsLong();
        cardinality = estimate == (int) estimate ? (int) estimate : -1;
        return estimate;
    }

    public boolean isChunked() {
        return size > CHUNK_BYTES;
    }

    /// Returns the chunk at `index`, which is empty beyond the end of the string.
    public byte[] chunk(int index) {
        if (index < chunks.size()) {
            return chunks.get(index).bytes();
        }
        return index == 0 ? flat : NO_BYTES;
    }

    public byte[] bytes() {
        return isChunked() ? read(0, size) : flat;
    }

    /// Returns a copy of a range, with zeros beyond the end of the string.
    public byte[] read(int position, int length) {
        byte[] result = new byte[length];
        int done = 0;
        while (done < length && position + done < size) {
            byte[] chunk = chunk((position + done) / CHUNK_BYTES);
            int from = (position + done) % CHUNK_BYTES;
            int count = Math.min(length - done, chunk.length - from);
            System.arraycopy(chunk, from, result, done, count);
            done += count;
        }
        return result;
    }

    /// Writes `bytes` at `position`, and fills any gap before it with zeros.
    public StringValue overwrite(int position, byte[] bytes) {
        int end = position + bytes.length;
        int newSize = Math.max(size, end);
        if (newSize <= CHUNK_BYTES) {
            byte[] copy = Arrays.copyOf(flat, newSize);
            System.arraycopy(bytes, 0, copy, position, bytes.length);
            return of(copy);
        }
        CountedTree<Blob> changed = isChunked() ? chunks : chunks.append(new Blob(flat));
        for (int i = Math.min(size, position) / CHUNK_BYTES; i * CHUNK_BYTES < end; i++) {
            int start = i * CHUNK_BYTES;
            Blob blob = ZEROS;
            if (start < size || start + CHUNK_BYTES > position) {
                byte[] copy = Arrays.copyOf(chunk(i), Math.min(CHUNK_BYTES, newSize - start));
                int from = Math.max(start, position);
                int to = Math.min(start + CHUNK_BYTES, end);
                if (from < to) {
                    System.arraycopy(bytes, from - position, copy, from - start, to - from);
                }
                blob = new Blob(copy);
            }
            changed = i < changed.size() ? changed.set(i, blob) : changed.append(blob);
        }
        return new StringValue(NO_BYTES, changed, newSize);
    }
}

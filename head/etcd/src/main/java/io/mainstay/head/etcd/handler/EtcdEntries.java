package io.mainstay.head.etcd.handler;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Status;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.head.etcd.wire.KeyValue;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvRange;

import org.jspecify.annotations.Nullable;

/// Converts keys, ranges and entries, and estimates their size in a response.
final class EtcdEntries {

    static final long MAX_RESPONSE_BYTES = HeapLimit.KV_RESPONSE.value();

    /// More than the numbers and tags of an encoded entry.
    static final int ENTRY_BYTES = 64;

    private EtcdEntries() {}

    /// An empty end selects one key, and a zero byte all keys from the first.
    static KvRange range(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return KvRange.of(key.toByteArray());
        }
        return new KvRange(
                key.toByteArray(),
                end.size() == 1 && end.byteAt(0) == 0 ? null : end.toByteArray());
    }

    static ByteString wrap(byte[] bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    static KeyValue.Builder encode(KvEntry entry) {
        return KeyValue.newBuilder()
                .setKey(wrap(entry.key()))
                .setValue(wrap(entry.value()))
                .setCreateRevision(entry.createRevision())
                .setModRevision(entry.modRevision())
                .setVersion(entry.version())
                .setLease(entry.lease());
    }

    static long sizeOf(@Nullable KvEntry entry) {
        return entry == null ? 0 : keySizeOf(entry) + entry.value().length;
    }

    static long keySizeOf(KvEntry entry) {
        return (long) ENTRY_BYTES + entry.key().length;
    }

    /// Fails the call if a response of this size is too large.
    static long requireFits(long bytes, String advice) {
        if (bytes > MAX_RESPONSE_BYTES) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription(
                            "The response exceeds %d bytes: %s"
                                    .formatted(MAX_RESPONSE_BYTES, advice))
                    .asRuntimeException();
        }
        return bytes;
    }
}

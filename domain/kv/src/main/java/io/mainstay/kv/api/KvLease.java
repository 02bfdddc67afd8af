package io.mainstay.kv.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.collection.Weighted;

/// An etcd lease or a Consul session. Only the leader knows the time of its last keep-alive.
///
/// @param serial unique among all stores and never reused, unlike the id
@Encoded
public record KvLease(KvStoreId store, long serial, long createRevision, KvLeaseTerms terms)
        implements Weighted {

    /// Includes the leader's record of its last keep-alive.
    private static final int OVERHEAD_BYTES = 240;

    public long id() {
        return terms.id();
    }

    @Override
    public long usedBytes() {
        return OVERHEAD_BYTES + KvEntry.heapOf(terms.attributes());
    }
}

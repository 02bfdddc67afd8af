package io.mainstay.kv.command;

import io.mainstay.common.codec.Tag;
import io.mainstay.kv.api.ConsulOperation;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvOperation;

import java.util.List;

/// A change of one store; see the methods of [io.mainstay.kv.api.KvStore].
public sealed interface KvChange {
    @Tag(1)
    record Execute(KvOperation operation) implements KvChange {}

    @Tag(2)
    record Compact(long revision) implements KvChange {}

    @Tag(3)
    record Grant(KvLeaseTerms terms) implements KvChange {}

    /// @param serial if not 0, a later lease with the same id is left alone
    @Tag(4)
    record Revoke(long lease, long serial) implements KvChange {}

    @Tag(5)
    record Import(
            long sourceRevision,
            List<KvLeaseTerms> leases,
            List<KvEntry> entries,
            boolean overwrites)
            implements KvChange {}

    @Tag(20)
    record Transact(List<ConsulOperation> operations) implements KvChange {}
}

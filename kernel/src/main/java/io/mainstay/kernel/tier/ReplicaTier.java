package io.mainstay.kernel.tier;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.payload.PayloadReleasedException;
import io.mainstay.kernel.journal.UncheckedRange;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;

/// The [PayloadTier] of one state machine, backed by its replica's catalog.
record ReplicaTier(TieredStorage node, TierMachine catalog, int machine) implements PayloadTier {

    private OwnerSegments segmentsOf(long owner) {
        return catalog.segmentsOf(new OwnerId(machine, owner));
    }

    @Override
    public long localFrom(long owner) {
        return segmentsOf(owner).localFrom();
    }

    @Override
    public long uploadedEnd(long owner) {
        return segmentsOf(owner).uploadedEnd();
    }

    @Override
    public long evictedBytes(long owner) {
        return segmentsOf(owner).evictedBytes();
    }

    @Override
    public long storageClass(long owner, long untiered) {
        TierPolicy policy = node.policyOf(new OwnerId(machine, owner));
        return policy == null || (policy.localMs() < 0 && policy.localBytes() < 0)
                ? untiered
                : -1L - Long.numberOfLeadingZeros(policy.localMs());
    }

    @Override
    public PayloadStore payloads(long owner, RaftGroup group) {
        return new OwnerPayloads(this, owner, group);
    }

    @Override
    public void executeRemoteRead(Runnable task) {
        node.executeRead(task);
    }

    @Override
    public LongStream remoteOwners() {
        return catalog.owners().keySet().stream()
                .filter(owner -> owner.machine() == machine)
                .mapToLong(OwnerId::id);
    }

    private record OwnerPayloads(ReplicaTier tier, long owner, RaftGroup group)
            implements PayloadStore {

        @Override
        public @Nullable ByteBuffer cached(long address, int bytes) {
            return group.payloads().cached(address, bytes);
        }

        @Override
        public @Nullable UncheckedRange unchecked(long address, int bytes) {
            return address < tier.localFrom(owner)
                    ? null
                    : group.payloads().unchecked(address, bytes);
        }

        @Override
        public List<Chunk> chunks(long address, int bytes) {
            return group.payloads().chunks(address, bytes);
        }

        @Override
        public ByteBuffer read(long address, int bytes) throws IOException {
            RemoteSegment segment =
                    address < tier.localFrom(owner)
                            ? tier.segmentsOf(owner).covering(address)
                            : null;
            if (segment == null) {
                try {
                    return group.payloads().read(address, bytes);
                } catch (IOException e) {
                    // The payload was evicted meanwhile, or is corrupt on this disk.
                    segment = tier.segmentsOf(owner).covering(address);
                    if (segment == null) {
                        // A replica that is catching up lacks payloads whose eviction it has yet to
                        // apply.
                        boolean mayBeEvicted =
                                e instanceof PayloadReleasedException
                                        && tier.node.isTieredFollower(group, tier.catalog);
                        throw mayBeEvicted ? new RemoteReadException(e) : e;
                    }
                }
            }
            return tier.node.read(segment, chunks(address, bytes));
        }
    }
}

package io.mainstay.registry.consul;

import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;

import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// One service or all of a namespace, with the index for blocking queries. Immutable.
///
/// Services are stored in several raft groups, and leave no tombstone. So that any node can decide
/// whether a client is current, an index also identifies the contents:
/// ```
/// service          2 × its revision
/// absent service   2 × the revision of its raft group + 1
/// namespace        the sum of all groups' revisions, then 24 bits of a hash of the services' revisions
/// ```
public record CatalogSnapshot(
        long index, boolean isNamespace, Collection<ServiceInstancesView> services) {
    private static final int HASH_BITS = 24;
    private static final long HASH_MASK = (1L << HASH_BITS) - 1;

    static long indexOf(long revision) {
        return 2 * Math.max(1, revision);
    }

    static CatalogSnapshot ofService(ServiceInstancesView view) {
        return new CatalogSnapshot(
                indexOf(view.revision()) + (view.instances().isEmpty() ? 1 : 0),
                false,
                List.of(view));
    }

    /// @param previousIndex is exceeded even if the watermark lags behind the services
    static CatalogSnapshot ofNamespace(
            Collection<ServiceInstancesView> services, long watermark, long previousIndex) {
        long hash = HASH_MASK;
        for (ServiceInstancesView view : services) {
            // With an odd factor, a change of one service collides only after 2^24 revisions.
            hash += (mix(view.service().hashCode()) | 1) * view.revision();
        }
        long high = Math.max(watermark, (previousIndex >>> HASH_BITS) + 1);
        return new CatalogSnapshot(high << HASH_BITS | (hash & HASH_MASK), true, services);
    }

    private static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        return bits ^ (bits >>> 27);
    }

    /// Whether this may differ from the snapshot for which any node has returned `since`.
    public boolean hasChangedSince(long since) {
        if (isNamespace) {
            return ((index ^ since) & HASH_MASK) != 0;
        }
        return index % 2 != since % 2 || (index % 2 == 0 && index > since);
    }

    /// Whether a client has seen a later revision of this service. At a node that is current, that
    /// revision was lost in a restore, or is from another server.
    public boolean isBehind(long since) {
        return !isNamespace && index % 2 == 0 && index < since;
    }

    /// Returns the index that reports a change to a client. The upper bits of a namespace's index
    /// differ between nodes, and some clients ignore a response with a lower index.
    public long indexAfter(long since) {
        return isNamespace
                ? Math.max(index, ((since >>> HASH_BITS) + 1) << HASH_BITS | (index & HASH_MASK))
                : index;
    }

    /// Returns the instances and node records, decoded on demand.
    public Stream<CatalogEntry> entries() {
        return services.stream()
                .flatMap(view -> view.instances().stream())
                .map(CatalogEntry::effective);
    }

    public Stream<RegisteredInstance> nodeRecords() {
        return services.stream()
                .filter(view -> view.service().equals(ConsulInstance.NODES_SERVICE))
                .flatMap(view -> view.instances().stream());
    }
}

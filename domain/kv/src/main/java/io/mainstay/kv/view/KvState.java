package io.mainstay.kv.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.api.KvProtocol;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvView;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/// All stores at one point of the log.
///
/// @param expiring the leases that have a TTL, sorted by serial
/// @param baseRevision the revision of a store that was never written
public record KvState(
        PersistentMap<KvStoreId, KvView> stores,
        CountedTree<KvLease> expiring,
        long lastSerial,
        long baseRevision,
        long liveBytes,
        long historyBytes) {

    public static KvState empty(long lastSerial, long baseRevision) {
        return new KvState(
                PersistentMap.empty(), CountedTree.empty(), lastSerial, baseRevision, 0, 0);
    }

    public KvView view(KvStoreId id) {
        KvView view = stores.get(id);
        return view == null ? KvView.empty(id, baseRevision) : view;
    }

    public long quotaBytes(String namespace) {
        long bytes = 0;
        for (KvProtocol protocol : KvProtocol.values()) {
            bytes += view(new KvStoreId(namespace, protocol)).quotaBytes();
        }
        return bytes;
    }

    public List<KvView> sortedViews() {
        return stores.values().stream().sorted(Comparator.comparing(KvView::id)).toList();
    }

    public @Nullable KvLease expiringLease(long serial) {
        return expiring.find(lease -> Long.compare(lease.serial(), serial));
    }

    public KvState with(KvView view, CountedTree<KvLease> newExpiring, long newLastSerial) {
        KvView old = stores.get(view.id());
        return new KvState(
                stores.with(view.id(), view),
                newExpiring,
                newLastSerial,
                baseRevision,
                liveBytes + view.liveBytes() - (old == null ? 0 : old.liveBytes()),
                historyBytes
                        + view.history().usedBytes()
                        - (old == null ? 0 : old.history().usedBytes()));
    }

    public KvState withoutIfEmpty(KvStoreId id) {
        return stores.get(id) instanceof KvView view && view.isEmpty()
                ? new KvState(
                        stores.without(id),
                        expiring,
                        lastSerial,
                        baseRevision,
                        liveBytes - view.liveBytes(),
                        historyBytes)
                : this;
    }

    public KvState withBaseRevision(long revision) {
        return new KvState(stores, expiring, lastSerial, revision, liveBytes, historyBytes);
    }
}

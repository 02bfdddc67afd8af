package io.mainstay.kernel.group.segment;

import io.mainstay.platform.Disk;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/// The [SegmentStore]s of a node. A store lives as long as its replica, across rebuilds of the raft
/// group. Thread-safe; this object's lock orders all changes of manifests, and is held during I/O.
public final class SegmentStores {
    /// Durably marks the data directory, so that a release without sealed segments rejects it.
    public interface FormatMarker {
        void mark(Disk disk) throws IOException;
    }

    final OpenSegmentCache cache = new OpenSegmentCache();
    final AtomicLong temporaryFiles = new AtomicLong();

    private final LinkedFileUsage links = new LinkedFileUsage();
    private final Disk disk;
    private final FormatMarker marker;
    private final Map<Integer, SegmentStore> byGroup = new ConcurrentSkipListMap<>();
    private volatile boolean pinned;

    public SegmentStores(Disk disk, FormatMarker marker) {
        this.disk = disk;
        this.marker = marker;
    }

    public LinkedFileUsage links() {
        return links;
    }

    /// Whether any replica has started to seal.
    public boolean hasManifests() {
        return all().stream().anyMatch(SegmentStore::hasManifest);
    }

    void markFormat() throws IOException {
        marker.mark(disk);
    }

    /// Returns a replica's store. The first call reads its manifest, but no segment.
    public synchronized SegmentStore open(int group) throws IOException {
        SegmentStore store = byGroup.get(group);
        if (store == null) {
            store = new SegmentStore(this, new SegmentDirectory(disk, group));
            byGroup.put(group, store);
        }
        return store;
    }

    public Collection<SegmentStore> all() {
        return byGroup.values();
    }

    /// Deletes the segments of a group that has no replica on this node. Durable on return.
    public synchronized void delete(int group) throws IOException {
        SegmentStore store = byGroup.remove(group);
        if (store != null) {
            store.close();
        }
        new SegmentDirectory(disk, group).deleteAll();
    }

    /// Rejects or allows changes, for a backup. Waits for a change in progress.
    public synchronized void setPinned(boolean isPinned) {
        pinned = isPinned;
    }

    public boolean isPinned() {
        return pinned;
    }

    /// Closes all files. Nothing is written after this returns.
    public synchronized void close() {
        byGroup.values().forEach(SegmentStore::close);
    }
}

package io.mainstay.bench.changes;

import io.mainstay.bench.stream.RegistryStreamConnection;
import io.mainstay.registry.v1.Instance;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.Update;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// A subscriber's local view of one service, with traffic counters. Verifies that each delta starts
/// at the current revision.
final class CountingSubscriber implements RegistryStreamConnection.Listener {

    /// The version of each instance by id, which is enough to verify the view.
    private final Map<String, String> versions = new HashMap<>();

    private long revision = -1;
    private long updates;
    private long entries;
    private long fullBytes;

    @Override
    public void onFrame(RegistryStreamConnection line, ServerFrame frame) throws IOException {
        if (!frame.hasUpdate()) {
            return;
        }
        Update update = frame.getUpdate();
        if (update.getFull()) {
            versions.clear();
            fullBytes = frame.getSerializedSize();
        } else if (update.getFromRevision() != revision) {
            throw new IOException(
                    "Subscriber received a delta from revision %d but is at revision %d"
                            .formatted(update.getFromRevision(), revision));
        }
        for (Instance put : update.getPutList()) {
            versions.put(put.getInstanceId(), put.getMetadataOrDefault("version", "").intern());
        }
        update.getRemovedList().forEach(versions::remove);
        revision = update.getToRevision();
        updates++;
        entries += update.getPutCount() + update.getRemovedCount();
    }

    void resetCounters() {
        updates = 0;
        entries = 0;
    }

    /// @throws IOException unless the view has exactly `instances` instances, all of the new
    ///     version
    void verify(int instances) throws IOException {
        long replaced = versions.values().stream().filter("new"::equals).count();
        if (versions.size() != instances || replaced != instances) {
            throw new IOException(
                    "Subscriber has %d instances, %d of them of the new version; expected %d, all new"
                            .formatted(versions.size(), replaced, instances));
        }
    }

    long revision() {
        return revision;
    }

    long updates() {
        return updates;
    }

    long entries() {
        return entries;
    }

    /// Returns the size of the last full instance list.
    long fullBytes() {
        return fullBytes;
    }
}

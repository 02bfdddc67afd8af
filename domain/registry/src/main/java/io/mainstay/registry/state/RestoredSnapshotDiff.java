package io.mainstay.registry.state;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceName;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;

/// Converts a restored snapshot into changes like those from the raft log, each with its original
/// time. This lets clients that poll deltas continue across a restart, and creates a lease for each
/// instance.
final class RestoredSnapshotDiff {
    private RestoredSnapshotDiff() {}

    static List<AppliedChanges.Entry> between(
            SortedMap<ServiceName, RegisteredService> before,
            SortedMap<ServiceName, RegisteredService> after) {
        List<AppliedChanges.Entry> changes = new ArrayList<>();
        long latestMs = 0;
        for (RegisteredService service : after.values()) {
            for (RegisteredInstance instance : service.instances()) {
                latestMs = Math.max(latestMs, instance.changedMs());
                changes.add(
                        new AppliedChanges.Entry(Kind.MODIFIED, instance, instance.changedMs()));
            }
        }
        for (var entry : before.entrySet()) {
            RegisteredService restored = after.get(entry.getKey());
            for (RegisteredInstance instance : entry.getValue().instances()) {
                if (restored == null || restored.find(instance.key().instanceId()) == null) {
                    changes.add(new AppliedChanges.Entry(Kind.DELETED, instance, latestMs));
                }
            }
        }
        changes.sort(
                Comparator.comparingLong(AppliedChanges.Entry::atMs)
                        .thenComparing(change -> change.instance().key()));
        return changes;
    }
}

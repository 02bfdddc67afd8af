package io.mainstay.topics.coordinator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Detects writes to a group's offsets between the read and the write of a compare-and-set. Writes are enqueued under its lock, so the coordinator runs them in the order that it has seen.
final class OffsetWriteGuard {
    /// The token of the latest undisturbed read, by group and partition id.
    private final Map<String, Map<Long, Object>> watches = new HashMap<>();

    synchronized Object watch(String group, long partition) {
        Object token = new Object();
        watches.computeIfAbsent(group, _ -> new HashMap<>()).put(partition, token);
        return token;
    }

    /// Ends a watch, and returns whether it was undisturbed.
    synchronized boolean unwatch(String group, long partition, Object token) {
        Map<Long, Object> ofGroup = watches.get(group);
        boolean isUndisturbed = ofGroup != null && ofGroup.remove(partition, token);
        watches.remove(group, Map.of());
        return isUndisturbed;
    }

    synchronized <T> Optional<T> writeIfUndisturbed(
            String group, long partition, Object token, Supplier<T> write) {
        return unwatch(group, partition, token) ? Optional.of(write.get()) : Optional.empty();
    }

    synchronized <T> T write(List<String> groups, Supplier<T> write) {
        groups.forEach(watches::remove);
        return write.get();
    }
}

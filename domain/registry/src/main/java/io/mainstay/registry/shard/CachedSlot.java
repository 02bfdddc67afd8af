package io.mainstay.registry.shard;

import io.mainstay.common.Result;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.shard.FeedProtocol.DirectoryEntry;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.ServiceSettingsTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// What this node has of one slot. The slot is *attached* to a local replica, which supplies all of
/// it, or else only its directory and its watched scopes are pulled from the leader.
///
/// Changed under the lock of the [SlotCache]. Any thread reads the volatile fields and concurrent maps.
final class CachedSlot {
    final int number;
    final Map<ReadScope, Watch> watches = new ConcurrentHashMap<>();

    /// Empty while attached.
    final Map<ServiceName, CachedService> directory = new ConcurrentHashMap<>();

    // The changes of `watches` that the leader has not got.
    final Set<ReadScope> added = new LinkedHashSet<>();
    final Set<ReadScope> removed = new LinkedHashSet<>();

    final List<Waiter> waiters = new ArrayList<>();

    int group;
    volatile @Nullable RegistryMachine source;
    volatile boolean hasDirectory;

    /// The source's settings when it last held the slot.
    volatile ServiceSettingsTable settings = ServiceSettingsTable.EMPTY;

    /// Whether the leader's session has the slot.
    boolean isSubscribed;

    /// Changes with `group` and `source`, which voids the responses in flight.
    int epoch;

    /// All that is known is at least at this revision.
    volatile long revision;

    /// Nothing is above this revision.
    long highestRevision;

    /// The Unix time of the last update.
    long updatedMs;

    volatile @Nullable Confirmation confirmation;

    /// The start of a linearizable read that has since completed.
    ///
    /// @param ticket orders it with the waiters
    record Confirmation(long ticket, long nanos) {}

    /// @param heapBytes what this node uses for the service
    record CachedService(DirectoryEntry entry, long heapBytes) {}

    /// @param ticket the confirmation must be later; 0 if none is needed
    record Waiter(
            ReadScope scope, long ticket, long sinceNanos, Consumer<Result<Result.Empty>> done) {}

    /// A scope that this node's clients have used recently.
    static final class Watch {
        volatile long usedAt;
        volatile boolean isLoaded;

        /// The heap that loading it is expected to take.
        long reservedBytes;
    }

    CachedSlot(int number) {
        this.number = number;
    }

    boolean isAttached() {
        return source != null;
    }

    /// Whether the views have all of a scope that is in this slot.
    boolean isKnown(ReadScope scope) {
        return isAttached()
                || (scope.extent() == ReadScope.Extent.DIRECTORY
                        ? hasDirectory
                        : isCovered(scope, true));
    }

    boolean isWatched(ReadScope scope) {
        return isCovered(scope, false);
    }

    private boolean isCovered(ReadScope scope, boolean mustBeLoaded) {
        return has(scope, mustBeLoaded)
                || (scope.isWithinService()
                        && (has(ReadScope.of(scope.serviceName()), mustBeLoaded)
                                || has(ReadScope.ofNamespace(scope.namespace()), mustBeLoaded)));
    }

    private boolean has(ReadScope scope, boolean mustBeLoaded) {
        Watch watch = watches.get(scope);
        return watch != null && (watch.isLoaded || !mustBeLoaded);
    }

    boolean isConfirmedAfter(long ticket) {
        return ticket == 0 || (confirmation instanceof Confirmation last && last.ticket > ticket);
    }

    /// Returns the heap of a scope's instances that this node lacks.
    long missingBytes(ReadScope scope) {
        if (scope.extent() == ReadScope.Extent.INSTANCE || isWatched(scope)) {
            return 0;
        }
        Stream<CachedService> services =
                scope.isWithinService()
                        ? Stream.ofNullable(directory.get(scope.serviceName()))
                        : directory.values().stream()
                                .filter(
                                        each ->
                                                each.entry
                                                        .summary()
                                                        .name()
                                                        .namespace()
                                                        .equals(scope.namespace()));
        return services.mapToLong(each -> Math.max(0, each.entry.heapBytes() - each.heapBytes))
                .sum();
    }
}

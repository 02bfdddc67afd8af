package io.mainstay.registry.shard;

import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.api.ServiceSummary;
import io.mainstay.registry.shard.CachedSlot.Confirmation;
import io.mainstay.registry.shard.CachedSlot.Watch;
import io.mainstay.registry.shard.FeedProtocol.DirectoryEntry;
import io.mainstay.registry.shard.FeedProtocol.FeedPage;
import io.mainstay.registry.shard.FeedProtocol.ServiceUpdate;
import io.mainstay.registry.shard.FeedProtocol.SlotWatches;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// One round of the [FeedProtocol] at the node that pulls. Used under the lock of the [SlotCache].
final class FeedRound {
    /// In heap bytes. Further watches wait for the next round.
    private static final long MAX_REQUEST_BYTES = 512 << 10;

    final List<SlotWatches> request = new ArrayList<>();
    private final SlotCache cache;
    private final @Nullable Confirmation confirmation;
    private final Map<CachedSlot, Requested> requested = new LinkedHashMap<>();
    private long requestBytes;

    // The earlier parts of a service that spans pages.
    private final List<RegisteredInstance> put = new ArrayList<>();
    private final List<String> removed = new ArrayList<>();

    /// @param hasAllWatches whether the leader now has every watch of the slot
    /// @param unlisted the services that were removed, unless the round lists them
    private record Requested(
            int epoch,
            Map<ReadScope, Watch> added,
            boolean hasAllWatches,
            Set<ServiceName> unlisted) {}

    /// @param confirmation null unless the round is linearizable
    FeedRound(SlotCache cache, List<CachedSlot> slots, @Nullable Confirmation confirmation) {
        this.cache = cache;
        this.confirmation = confirmation;
        slots.forEach(this::add);
    }

    private void add(CachedSlot slot) {
        boolean isNew = !slot.isSubscribed;
        if (isNew) {
            // Wide scopes go first, so that a complete service gets no update of only some
            // instances.
            slot.watches.keySet().stream()
                    .sorted(Comparator.comparing(ReadScope::extent))
                    .forEach(slot.added::add);
            slot.isSubscribed = true;
        }
        List<ReadScope> added = take(slot.added);
        Map<ReadScope, Watch> watches = new LinkedHashMap<>();
        added.forEach(scope -> watches.put(scope, Objects.requireNonNull(slot.watches.get(scope))));
        request.add(new SlotWatches(slot.number, isNew, added, take(slot.removed)));
        requested.put(
                slot,
                new Requested(
                        slot.epoch,
                        watches,
                        slot.added.isEmpty(),
                        new TreeSet<>(isNew ? slot.directory.keySet() : Set.of())));
    }

    private List<ReadScope> take(Set<ReadScope> scopes) {
        List<ReadScope> taken = new ArrayList<>();
        for (var each = scopes.iterator();
                each.hasNext() && requestBytes < MAX_REQUEST_BYTES;
                each.remove()) {
            taken.add(each.next());
            requestBytes += SlotCache.sizeOf(taken.getLast());
        }
        return taken;
    }

    /// Returns whether the leader serves all slots.
    boolean apply(FeedPage page, long nowMs) {
        requested.entrySet().removeIf(each -> each.getKey().epoch != each.getValue().epoch);
        List<ServiceUpdate> updates = new ArrayList<>();
        for (ServiceUpdate part : page.updates()) {
            put.addAll(part.put());
            removed.addAll(part.removed());
            if (!part.continues()) {
                ServiceName name = part.entry().summary().name();
                if (requested.get(cache.slotOf(name)) instanceof Requested slot) {
                    slot.unlisted.remove(name);
                    updates.add(
                            new ServiceUpdate(
                                    part.entry(),
                                    part.isFull(),
                                    List.copyOf(put),
                                    List.copyOf(removed),
                                    false));
                }
                put.clear();
                removed.clear();
            }
        }
        cache.merge(updates);
        cache.addPastRemovals(page.removals());
        requested.forEach(
                (slot, sent) -> {
                    Long revision = page.revisions().get(slot.number);
                    if (revision == null) {
                        cache.unsubscribe(slot);
                        return;
                    }
                    slot.highestRevision = revision;
                    if (page.isLast()) {
                        complete(slot, sent, revision, nowMs);
                    }
                });
        return page.revisions().size() == request.size();
    }

    private void complete(CachedSlot slot, Requested sent, long revision, long nowMs) {
        if (!sent.unlisted.isEmpty()) {
            cache.merge(sent.unlisted.stream().map(name -> removalOf(name, revision)).toList());
        }
        slot.hasDirectory = true;
        if (sent.hasAllWatches) {
            slot.revision = revision;
            slot.updatedMs = nowMs;
            if (confirmation != null) {
                slot.confirmation = confirmation;
            }
        }
        sent.added.forEach((scope, watch) -> cache.onLoaded(slot, scope, watch));
    }

    private static ServiceUpdate removalOf(ServiceName name, long revision) {
        return new ServiceUpdate(
                new DirectoryEntry(
                        ServiceSummary.of(ServiceInstancesView.empty(name, revision)),
                        Collections.emptySortedMap(),
                        0),
                true,
                List.of(),
                List.of(),
                false);
    }
}

package io.mainstay.registry.shard;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.shard.FeedProtocol.DirectoryEntry;
import io.mainstay.registry.shard.FeedProtocol.FeedPage;
import io.mainstay.registry.shard.FeedProtocol.Pull;
import io.mainstay.registry.shard.FeedProtocol.ServiceUpdate;
import io.mainstay.registry.shard.FeedProtocol.SlotWatches;
import io.mainstay.registry.state.InstanceSize;
import io.mainstay.registry.state.RegistryMachine;
import io.mainstay.registry.state.SlotOwnership;
import io.mainstay.registry.state.SlotStore;
import io.mainstay.registry.view.RegistryViews;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// What one node watches in a shard, and what the leader has yet to send it. Not thread-safe.
final class FeedSession {
    /// In heap bytes, which exceed the encoded ones.
    private static final long PAGE_BYTES = 512 << 10;

    final long id;

    long pulledAt;
    private final RegistryViews views;
    private long nextSequence;
    private FeedPage lastPage = FeedPage.NO_SESSION;
    private boolean isNotified;
    private final Map<Integer, Set<ReadScope>> watchesBySlot = new TreeMap<>();
    private final Map<ServiceName, Unsent> unsent = new LinkedHashMap<>();
    private final Deque<ServiceUpdate> round = new ArrayDeque<>();
    private final Deque<FeedProtocol.Removal> removals = new ArrayDeque<>();
    private Map<Integer, Long> revisions = Map.of();

    /// The instances to send with a service's directory entry.
    private static final class Unsent {
        boolean isFull;
        final Set<String> ids = new TreeSet<>();
    }

    FeedSession(long id, RegistryViews views) {
        this.views = views;
        this.id = id;
    }

    private Unsent unsent(ServiceName name) {
        return unsent.computeIfAbsent(name, _ -> new Unsent());
    }

    void retainSlots(Predicate<Integer> filter) {
        watchesBySlot.keySet().removeIf(filter.negate());
    }

    /// Notes a change, and returns whether the node must be notified.
    ///
    /// @param instance null if only the service's settings have changed
    boolean onChange(int slot, ServiceName name, @Nullable InstanceKey instance) {
        Set<ReadScope> watches = watchesBySlot.get(slot);
        if (watches == null) {
            return false;
        }
        Unsent service = unsent(name);
        if (instance == null
                || !(watches.contains(ReadScope.ofNamespace(name.namespace()))
                        || watches.contains(ReadScope.of(name))
                        || watches.contains(ReadScope.of(instance)))) {
            return false;
        }
        service.ids.add(instance.instanceId());
        boolean isFirst = !isNotified;
        isNotified = true;
        return isFirst;
    }

    /// Runs on the machine's apply thread.
    FeedPage pull(Pull request, RegistryMachine machine) {
        if (request.sequence() != nextSequence) {
            return request.sequence() == nextSequence - 1 ? lastPage : FeedPage.NO_SESSION;
        }
        nextSequence++;
        if (!request.slots().isEmpty()) {
            updateWatches(request.slots(), machine.slots());
            startRound(machine);
        }
        lastPage = nextPage();
        return lastPage;
    }

    private void updateWatches(List<SlotWatches> slots, SlotStore store) {
        watchesBySlot.keySet().retainAll(slots.stream().map(SlotWatches::slot).toList());
        Map<Integer, Set<String>> newNamespacesBySlot = new HashMap<>();
        for (SlotWatches slot : slots) {
            if (slot.isNew() && store.ownership().isReadable(slot.slot())) {
                watchesBySlot.put(slot.slot(), new HashSet<>());
                newNamespacesBySlot.put(slot.slot(), new HashSet<>());
            }
            Set<ReadScope> watches = watchesBySlot.get(slot.slot());
            if (watches == null) {
                continue;
            }
            slot.removed().forEach(watches::remove);
            for (ReadScope scope : slot.added()) {
                watches.add(scope);
                switch (scope.extent()) {
                    case INSTANCE -> unsent(scope.serviceName()).ids.add(scope.instanceId());
                    case SERVICE -> unsent(scope.serviceName()).isFull = true;
                    case NAMESPACE, DIRECTORY ->
                            newNamespacesBySlot
                                    .computeIfAbsent(slot.slot(), _ -> new HashSet<>())
                                    .add(scope.namespace());
                }
            }
        }
        for (ServiceName name : store.namesIn(newNamespacesBySlot.keySet())) {
            unsent(name).isFull |=
                    newNamespacesBySlot
                            .getOrDefault(SlotOwnership.slotOf(name), Set.of())
                            .contains(name.namespace());
        }
        queueRemovals(newNamespacesBySlot);
    }

    private void queueRemovals(Map<Integer, Set<String>> namespacesBySlot) {
        for (String namespace :
                namespacesBySlot.values().stream().flatMap(Set::stream).distinct().toList()) {
            for (RegistryView.Change change : views.view(namespace).recent()) {
                if (change.kind() == RegistryView.Kind.DELETED
                        && namespacesBySlot
                                .getOrDefault(
                                        SlotOwnership.slotOf(
                                                ServiceName.of(change.instance().key())),
                                        Set.of())
                                .contains(namespace)) {
                    removals.add(new FeedProtocol.Removal(change.instance(), change.atMs()));
                }
            }
        }
    }

    /// Instances are immutable, so the round stays consistent while it is sent.
    private void startRound(RegistryMachine machine) {
        SlotStore store = machine.slots();
        retainSlots(store.ownership()::isReadable);
        revisions =
                watchesBySlot.keySet().stream()
                        .collect(Collectors.toMap(slot -> slot, store::revisionOf));
        unsent.forEach(
                (name, service) -> {
                    if (revisions.containsKey(SlotOwnership.slotOf(name))) {
                        round.add(updateOf(name, service, machine));
                    }
                });
        unsent.clear();
        isNotified = false;
    }

    private static ServiceUpdate updateOf(
            ServiceName name, Unsent service, RegistryMachine machine) {
        SlotStore store = machine.slots();
        var entry =
                new DirectoryEntry(
                        store.summary(name), machine.settings().of(name), store.heapBytes(name));
        if (service.isFull) {
            return new ServiceUpdate(entry, true, store.view(name).instances(), List.of(), false);
        }
        List<RegisteredInstance> put = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (String instanceId : service.ids) {
            if (store.find(name, instanceId) instanceof RegisteredInstance found) {
                put.add(found);
            } else {
                removed.add(instanceId);
            }
        }
        return new ServiceUpdate(entry, false, put, removed, false);
    }

    private FeedPage nextPage() {
        List<ServiceUpdate> page = new ArrayList<>();
        long bytes = 0;
        while (!round.isEmpty() && bytes < PAGE_BYTES) {
            ServiceUpdate next = round.remove();
            int put = 0;
            while (put < next.put().size() && bytes < PAGE_BYTES) {
                bytes += InstanceSize.of(next.put().get(put++), null);
            }
            int removed = 0;
            while (removed < next.removed().size() && bytes < PAGE_BYTES) {
                bytes += HeapSize.of(next.removed().get(removed++));
            }
            bytes +=
                    InstanceSize.ofSettings(next.entry().summary().name(), next.entry().settings());
            boolean continues = put < next.put().size() || removed < next.removed().size();
            page.add(
                    new ServiceUpdate(
                            next.entry(),
                            next.isFull(),
                            next.put().subList(0, put),
                            next.removed().subList(0, removed),
                            continues));
            if (continues) {
                round.addFirst(
                        new ServiceUpdate(
                                next.entry(),
                                next.isFull(),
                                next.put().subList(put, next.put().size()),
                                next.removed().subList(removed, next.removed().size()),
                                false));
            }
        }
        List<FeedProtocol.Removal> recent = new ArrayList<>();
        while (!removals.isEmpty() && bytes < PAGE_BYTES) {
            recent.add(removals.remove());
            bytes += InstanceSize.of(recent.getLast().instance(), null);
        }
        return new FeedPage(revisions, page, recent, round.isEmpty() && removals.isEmpty(), null);
    }
}

package io.mainstay.registry.push;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// The instances of one service that match one selector, with their recent history and cached
/// deltas. Shared by all subscribers with that selector. Guarded by its own lock.
///
/// The feed's revision is the service's revision when the selection last changed, so changes
/// outside the selection do not advance it. The feed refreshes on demand rather than on each
/// change, so a selection is filtered once per push round.
final class SelectionFeed {

    /// The number of rounds retained. A subscriber that is further behind gets a full update.
    static final int MAX_ROUNDS = 32;

    /// The limit on ids in the retained rounds, or the instance count if that is higher. A larger
    /// delta would be no smaller than a full update.
    private static final int MAX_RETAINED_IDS = 64;

    /// A delta with more entries than this share of the selection is replaced by a full update.
    private static final double MAX_DELTA_RATIO = 0.5;

    /// The id of an instance that was added, removed or changed.
    ///
    /// @param existedBefore whether the instance was in the selection before the change
    private record Change(String id, boolean existedBefore) {}

    /// The changes from one revision to the next.
    private record Round(long fromRevision, List<Change> changes) {}

    private final ServiceChannel channel;
    private final InstanceSelector selector;
    private final Set<PushSubscription> subscriptions = ConcurrentHashMap.newKeySet();
    private final Deque<Round> rounds = new ArrayDeque<>();
    private final Map<Long, ServiceDelta> deltas = new HashMap<>();
    private int retainedIds;
    private @Nullable ServiceDelta fullUpdate;
    private List<RegisteredInstance> selected;

    /// The service revision up to which the selection is current.
    private long serviceRevision;

    private volatile long revision;

    /// The revision of the last push round. Confined to the push thread.
    private long pushedRevision;

    SelectionFeed(ServiceChannel channel, InstanceSelector selector) {
        this.channel = channel;
        this.selector = selector;
        ServiceInstancesView view = channel.latest();
        this.selected = selector.of(view.instances());
        this.serviceRevision = view.revision();
        this.revision = serviceRevision;
        this.pushedRevision = serviceRevision;
    }

    ServiceChannel channel() {
        return channel;
    }

    InstanceSelector selector() {
        return selector;
    }

    /// Modified only inside the engine's atomic update of this service's channel entry.
    Set<PushSubscription> subscriptions() {
        return subscriptions;
    }

    /// Returns the revision as of the last refresh.
    long revision() {
        return revision;
    }

    /// Starts a push round, and returns whether the selection changed since the last one. Push
    /// thread only.
    synchronized boolean startRound() {
        refresh();
        boolean changed = revision != pushedRevision;
        pushedRevision = revision;
        return changed;
    }

    /// Returns the delta from `knownRevision` to the current selection, or a full update if that
    /// revision is not retained.
    synchronized ServiceDelta deltaFrom(long knownRevision) {
        refresh();
        advanceTo(knownRevision);
        if (knownRevision == revision) {
            return deltas.computeIfAbsent(
                    knownRevision, same -> delta(same, 0, List.of(), List.of()));
        }
        boolean retained = rounds.stream().anyMatch(round -> round.fromRevision() == knownRevision);
        return retained ? deltas.computeIfAbsent(knownRevision, this::mergeRounds) : fullUpdate();
    }

    /// Returns a full update. Its revision is at least `minRevision`, provided that the service has
    /// reached it.
    synchronized ServiceDelta fullUpdate(long minRevision) {
        refresh();
        advanceTo(minRevision);
        return fullUpdate();
    }

    private ServiceDelta fullUpdate() {
        ServiceDelta delta = fullUpdate;
        if (delta == null) {
            delta = new ServiceDelta(channel.name(), 0, revision, true, 1, selected, List.of());
            fullUpdate = delta;
        }
        return delta;
    }

    private void refresh() {
        ServiceInstancesView view = channel.latest();
        if (view.revision() <= serviceRevision) {
            return;
        }
        serviceRevision = view.revision();
        List<RegisteredInstance> current = selector.of(view.instances());
        List<Change> changes = diff(selected, current);
        if (!changes.isEmpty() || revision < 0) {
            recordRound(current, changes, channel.changedNanos());
        }
    }

    /// Advances the feed to a service revision that a subscriber knows but that did not change the
    /// selection, so that the subscriber's revision does not decrease.
    private void advanceTo(long knownRevision) {
        if (knownRevision > revision && knownRevision <= serviceRevision) {
            recordRound(selected, List.of(), channel.nowNanos());
            channel.enqueue();
        }
    }

    private void recordRound(
            List<RegisteredInstance> current, List<Change> changes, long changedNanos) {
        rounds.addLast(new Round(revision, changes));
        retainedIds += changes.size();
        int max = Math.max(MAX_RETAINED_IDS, current.size());
        while (rounds.size() > MAX_ROUNDS || retainedIds > max) {
            retainedIds -= rounds.removeFirst().changes().size();
        }
        subscriptions.forEach(subscription -> subscription.markBehind(changedNanos));
        selected = current;
        deltas.clear();
        fullUpdate = null;
        revision = serviceRevision;
    }

    /// Compares two lists that are sorted by instance id.
    private static List<Change> diff(
            List<RegisteredInstance> old, List<RegisteredInstance> current) {
        List<Change> changes = new ArrayList<>();
        int index = 0;
        for (RegisteredInstance instance : current) {
            String id = id(instance);
            while (index < old.size() && id(old.get(index)).compareTo(id) < 0) {
                changes.add(new Change(id(old.get(index++)), true));
            }
            boolean existedBefore = index < old.size() && id(old.get(index)).equals(id);
            if (!existedBefore || old.get(index).revision() != instance.revision()) {
                changes.add(new Change(id, existedBefore));
            }
            index += existedBefore ? 1 : 0;
        }
        while (index < old.size()) {
            changes.add(new Change(id(old.get(index++)), true));
        }
        return changes;
    }

    private ServiceDelta mergeRounds(long knownRevision) {
        // By id, whether a subscriber at `knownRevision` has the instance. The first change since
        // then decides.
        TreeMap<String, Boolean> existedById = new TreeMap<>();
        int merged = 0;
        for (Round round : rounds) {
            if (merged > 0 || round.fromRevision() == knownRevision) {
                merged++;
                round.changes()
                        .forEach(
                                change ->
                                        existedById.putIfAbsent(
                                                change.id(), change.existedBefore()));
            }
        }
        if (existedById.size() > 1 && existedById.size() > MAX_DELTA_RATIO * selected.size()) {
            return fullUpdate();
        }
        List<RegisteredInstance> put = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        existedById.forEach(
                (id, existedBefore) -> {
                    RegisteredInstance instance = find(id);
                    if (instance != null) {
                        put.add(instance);
                    } else if (existedBefore) {
                        removed.add(id);
                    }
                });
        return delta(knownRevision, merged, put, removed);
    }

    private ServiceDelta delta(
            long from, int merged, List<RegisteredInstance> put, List<String> removed) {
        return new ServiceDelta(channel.name(), from, revision, false, merged, put, removed);
    }

    private @Nullable RegisteredInstance find(String id) {
        int low = 0;
        int high = selected.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = id(selected.get(middle)).compareTo(id);
            if (order == 0) {
                return selected.get(middle);
            }
            low = order < 0 ? middle + 1 : low;
            high = order < 0 ? high : middle - 1;
        }
        return null;
    }

    private static String id(RegisteredInstance instance) {
        return instance.key().instanceId();
    }
}

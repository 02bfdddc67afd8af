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

/// What one selector sees of one service, how it came to be so, and the deltas that lead to it. Shared by all subscribers with
/// that selector. Guarded by its own lock.
///
/// Its revision is that of the service when the selection last changed, so a change outside of the selection moves nothing here. It
/// looks at the service when it is asked, not at each change: a selection is filtered once for each round of pushes.
final class SelectionFeed {

    /// Rounds that are remembered. A subscriber that is further behind gets everything.
    static final int MAX_ROUNDS = 32;

    /// Ids in these rounds, or as many as instances if these are more: a delta of more is not smaller than everything.
    private static final int MAX_RETAINED_IDS = 64;

    /// A delta with more entries than this share of the selection is not smaller than everything.
    private static final double MAX_DELTA_RATIO = 0.5;

    /// An id whose instance came, went or changed.
    ///
    /// @param existedBefore it was there before
    private record Change(String id, boolean existedBefore) {}

    /// What led from one revision to the next.
    private record Round(long fromRevision, List<Change> changes) {}

    private final ServiceChannel channel;
    private final InstanceSelector selector;
    private final Set<PushSubscription> subscriptions = ConcurrentHashMap.newKeySet();
    private final Deque<Round> rounds = new ArrayDeque<>();
    private final Map<Long, ServiceDelta> deltas = new HashMap<>();
    private int retainedIds;
    private @Nullable ServiceDelta fullUpdate;
    private List<RegisteredInstance> selected;

    /// The service's revision up to which the selection is as it is.
    private long serviceRevision;

    private volatile long revision;

    /// Of the push thread: the revision of its last round.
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

    /// Changed only while the engine holds the service's place among the channels.
    Set<PushSubscription> subscriptions() {
        return subscriptions;
    }

    /// As it was when somebody looked last.
    long revision() {
        return revision;
    }

    /// Whether there is more than at the last round. Push thread only.
    synchronized boolean startRound() {
        refresh();
        boolean changed = revision != pushedRevision;
        pushedRevision = revision;
        return changed;
    }

    /// What leads from `knownRevision` to what is selected now: everything if `knownRevision` is
    /// not known here.
    synchronized ServiceDelta deltaFrom(long knownRevision) {
        refresh();
        advanceTo(knownRevision);
        if (knownRevision == revision) {
            return deltas.computeIfAbsent(knownRevision, same -> delta(same, 0, List.of(), List.of()));
        }
        boolean retained = rounds.stream().anyMatch(round -> round.fromRevision() == knownRevision);
        return retained ? deltas.computeIfAbsent(knownRevision, this::mergeRounds) : fullUpdate();
    }

    /// Everything that is selected now, at a revision that is not behind `minRevision` if the
    /// service is not.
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
        if (!changes.isEmpty()) {
            recordRound(current, changes, channel.changedNanos());
        }
    }

    /// Somebody knows a revision of the service that changed nothing here: that is this feed's, too, so that nobody goes back.
    private void advanceTo(long knownRevision) {
        if (knownRevision > revision && knownRevision <= serviceRevision) {
            recordRound(selected, List.of(), channel.nowNanos());
            channel.enqueue();
        }
    }

    private void recordRound(List<RegisteredInstance> current, List<Change> changes, long changedNanos) {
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

    /// Both lists are in order of instance ids.
    private static List<Change> diff(List<RegisteredInstance> old, List<RegisteredInstance> current) {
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
        // By id, whether who is at `known` has it: the first word on it since then says so.
        TreeMap<String, Boolean> existedById = new TreeMap<>();
        int merged = 0;
        for (Round round : rounds) {
            if (merged > 0 || round.fromRevision() == knownRevision) {
                merged++;
                round.changes().forEach(change -> existedById.putIfAbsent(change.id(), change.existedBefore()));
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

    private ServiceDelta delta(long from, int merged, List<RegisteredInstance> put, List<String> removed) {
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

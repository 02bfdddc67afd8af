package io.mainstay.it;

import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.ServiceView;
import io.mainstay.client.Subscription;

import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// A subscription that records the views it received, and any invariant violations in them.
final class RecordingSubscription {
    private final Subscription subscription;
    private final Queue<Set<String>> seen = new ConcurrentLinkedQueue<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final AtomicLong lastRevision = new AtomicLong();
    private final AtomicBoolean everFull = new AtomicBoolean();

    RecordingSubscription(MainstayClient client, String service) {
        subscription = client.subscribe(service).onChange(this::check);
    }

    private void check(ServiceView view) {
        if (view.revision() < lastRevision.getAndSet(view.revision())) {
            violations.add("the revision went back to " + view.revision());
        }
        everFull.compareAndSet(false, !view.instances().isEmpty());
        seen.add(ids(view));
    }

    static Set<String> ids(ServiceView view) {
        Set<String> ids = new TreeSet<>();
        view.instances().stream().map(Instance::instanceId).forEach(ids::add);
        return ids;
    }

    ServiceView view() {
        return subscription.view();
    }

    /// Waits until the live view has exactly these instance ids.
    void await(Set<String> ids) {
        Awaitility.await("instances " + ids + " of " + subscription.service())
                .atMost(Duration.ofMinutes(3))
                .until(() -> view().live() && ids(view()).equals(ids));
    }

    /// Discards the views recorded so far.
    void clearSeen() {
        seen.clear();
    }

    List<Set<String>> seen() {
        return List.copyOf(seen);
    }

    /// Returns the invariant violations; empty if there were none.
    List<String> violations() {
        return List.copyOf(violations);
    }
}

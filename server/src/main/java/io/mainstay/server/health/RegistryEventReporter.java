package io.mainstay.server.health;

import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RegistryView.Change;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Reports history events for instances that were added, were removed or are no longer UP. When
/// changes are rare, each tick reports them. Otherwise a token bucket allows one summary per
/// minute, which bounds the events per day. Confined to one thread.
final class RegistryEventReporter {

    /// The token bucket: the burst size in events, and the number of ticks that earn one more
    /// event.
    private static final int BURST = 20;

    private static final int TICKS_PER_EVENT = 12;

    private static final int MAX_LISTED = 5;
    private static final int MAX_SERVICES = 1_000;

    private final ServiceRegistry registry;
    private final Consumer<String> sink;
    private final LostServiceTracker lostServices;
    private final Map<String, RegistryView> lastViews = new HashMap<>();
    private final Map<Service, Counts> unreported = new LinkedHashMap<>();
    private @Nullable Map<Service, Size> sizes;
    private int overflowChanges;
    private int tokens = BURST * TICKS_PER_EVENT;

    private record Service(String namespace, String name) {}

    private record Size(int all, int up) {
        static final Size NONE = new Size(0, 0);
    }

    private static final class Counts {
        private int added;
        private int removed;
        private int down;
    }

    /// Does not report instances that are already registered.
    RegistryEventReporter(
            ServiceRegistry registry, LostServiceTracker lostServices, Consumer<String> sink) {
        this.registry = registry;
        this.lostServices = lostServices;
        this.sink = sink;
        for (String namespace : registry.namespaces()) {
            lastViews.put(namespace, registry.view(namespace));
        }
    }

    /// Must be called at a fixed interval.
    void tick(long nowMs) {
        if (registry.isSharded()) {
            compareDirectory(nowMs);
        } else {
            countRecentChanges();
        }
        tokens = Math.min(tokens + 1, BURST * TICKS_PER_EVENT);
        if (!unreported.isEmpty() && tokens >= TICKS_PER_EVENT) {
            tokens -= TICKS_PER_EVENT;
            sink.accept(describeChanges());
            unreported.clear();
            overflowChanges = 0;
        }
    }

    private void countRecentChanges() {
        TreeSet<String> namespaces = new TreeSet<>(registry.namespaces());
        namespaces.addAll(lastViews.keySet());
        for (String namespace : namespaces) {
            RegistryView view = registry.view(namespace);
            RegistryView last = lastViews.get(namespace);
            Map<String, Integer> growth = new LinkedHashMap<>();
            for (Change change : view.recent()) {
                if (last == null || change.sequence() > last.sequence()) {
                    count(change);
                    growth.merge(change.instance().key().service(), growthOf(change), Integer::sum);
                }
            }
            // A view has only the last change of an instance, which can hide its registration.
            growth.forEach(
                    (name, counted) -> {
                        int hidden = sizeOf(view, name) - sizeOf(last, name) - counted;
                        if (hidden > 0) {
                            countsOf(new Service(namespace, name)).added += hidden;
                        }
                    });
            if (view.services().isEmpty() && view.recent().isEmpty()) {
                lastViews.remove(namespace);
            } else {
                lastViews.put(namespace, view);
            }
        }
    }

    private static int growthOf(Change change) {
        return switch (change.kind()) {
            case ADDED -> 1;
            case DELETED -> -1;
            case MODIFIED -> 0;
        };
    }

    private static int sizeOf(@Nullable RegistryView view, String name) {
        return view != null && view.service(name) instanceof ServiceInstancesView service
                ? service.count()
                : 0;
    }

    /// A node sees only the net change of the services that it does not hold.
    private void compareDirectory(long nowMs) {
        if (!registry.isKnown(ReadScope.DIRECTORY)) {
            return;
        }
        Map<Service, Size> now = new LinkedHashMap<>();
        for (String namespace : registry.namespaces()) {
            registry.directory(namespace)
                    .services()
                    .forEach(
                            (name, view) ->
                                    now.put(
                                            new Service(namespace, name),
                                            new Size(view.count(), view.upCount())));
        }
        Map<Service, Size> before = sizes == null ? now : sizes;
        sizes = now;
        Stream.concat(before.keySet().stream(), now.keySet().stream())
                .distinct()
                .forEach(
                        service ->
                                count(
                                        service,
                                        before.getOrDefault(service, Size.NONE),
                                        now.getOrDefault(service, Size.NONE),
                                        nowMs));
    }

    private void count(Service service, Size before, Size now, long nowMs) {
        int removed = Math.max(0, before.all - now.all);
        int down = Math.max(0, before.up - now.up - removed);
        if (removed > 0) {
            lostServices.onInstanceRemoved(service.namespace(), service.name(), nowMs);
        }
        if (now.all != before.all || down > 0) {
            Counts counts = countsOf(service);
            counts.added += Math.max(0, now.all - before.all);
            counts.removed += removed;
            counts.down += down;
        }
    }

    private Counts countsOf(Service service) {
        if (unreported.size() == MAX_SERVICES && !unreported.containsKey(service)) {
            overflowChanges++;
            return new Counts();
        }
        return unreported.computeIfAbsent(service, _ -> new Counts());
    }

    private void count(Change change) {
        Service service =
                new Service(change.instance().key().namespace(), change.instance().key().service());
        boolean down =
                change.kind() == RegistryView.Kind.MODIFIED
                        && change.instance().status() != ServiceInstanceStatus.UP;
        if (change.kind() == RegistryView.Kind.MODIFIED && !down) {
            return;
        }
        if (change.kind() == RegistryView.Kind.DELETED) {
            lostServices.onInstanceRemoved(service.namespace(), service.name(), change.atMs());
        }
        Counts counts = countsOf(service);
        switch (change.kind()) {
            case ADDED -> counts.added++;
            case DELETED -> counts.removed++;
            case MODIFIED -> counts.down++;
        }
    }

    private String describeChanges() {
        StringBuilder text = new StringBuilder();
        Iterator<Map.Entry<Service, Counts>> each = unreported.entrySet().iterator();
        for (int i = 0; i < MAX_LISTED && each.hasNext(); i++) {
            Map.Entry<Service, Counts> entry = each.next();
            text.append(i == 0 ? "" : "; ")
                    .append(describeService(entry.getKey(), entry.getValue()));
        }
        int more = unreported.size() - MAX_LISTED;
        if (more > 0) {
            text.append("; and ")
                    .append(more)
                    .append(more == 1 ? " more service" : " more services");
        }
        if (overflowChanges > 0) {
            text.append(", and ").append(overflowChanges).append(" changes in other services");
        }
        return text.toString();
    }

    private String describeService(Service service, Counts counts) {
        ServiceInstancesView view = registry.directory(service.namespace()).service(service.name());
        int remaining = view == null ? 0 : view.count();
        int up = view == null ? 0 : view.upCount();
        StringBuilder text = new StringBuilder(displayName(service.namespace(), service.name()));
        text.append(":");
        append(text, counts.removed, "removed");
        append(text, counts.added, "added");
        append(text, counts.down, "no longer UP");
        return text.append(
                        remaining == 0 ? ", none left" : ", %d of %d UP".formatted(up, remaining))
                .toString();
    }

    /// Formats a service name for display. Omits the default namespace, which is the only one for
    /// most users.
    static String displayName(String namespace, String service) {
        return namespace.equals("default")
                ? truncate(service)
                : truncate(service) + " (" + truncate(namespace) + ")";
    }

    private static String truncate(String name) {
        return name.length() <= 40 ? name : name.substring(0, 39) + "…";
    }

    private static void append(StringBuilder text, int count, String label) {
        if (count > 0) {
            text.append(text.charAt(text.length() - 1) == ':' ? " " : ", ")
                    .append(count)
                    .append(' ')
                    .append(label);
        }
    }
}

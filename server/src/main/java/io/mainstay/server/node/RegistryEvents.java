package io.mainstay.server.node;

import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.RegistryView;
import io.mainstay.registry.api.RegistryView.Change;
import io.mainstay.registry.api.ServiceInstancesView;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Tells in sentences which instances came, went or are no longer UP. While little happens each look tells what is new; while much happens one sentence a minute sums
/// it up, so a day's sentences have a bound. One thread only.
final class RegistryEvents {

    /// Sentences that may come at once, and how many looks bring one more.
    private static final int BURST = 20;

    private static final int LOOKS_FOR_ONE = 12;

    private static final int NAMED = 5;
    private static final int MAX_SERVICES = 1_000;

    private final ServiceRegistry registry;
    private final Consumer<String> told;
    private final LostServices lost;
    private final Map<String, Long> seen = new HashMap<>();
    private final Map<Service, Counts> news = new LinkedHashMap<>();
    private int unnamed;
    private int credit = BURST * LOOKS_FOR_ONE;

    private record Service(String namespace, String name) {}

    private static final class Counts {
        private int came;
        private int went;
        private int down;
    }

    /// What is registered already is no news.
    RegistryEvents(ServiceRegistry registry, LostServices lost, Consumer<String> told) {
        this.registry = registry;
        this.lost = lost;
        this.told = told;
        for (String namespace : registry.namespaces()) {
            seen.put(namespace, registry.view(namespace).sequence());
        }
    }

    /// To be called at equal steps.
    void look() {
        TreeSet<String> namespaces = new TreeSet<>(registry.namespaces());
        namespaces.addAll(seen.keySet());
        for (String namespace : namespaces) {
            RegistryView view = registry.view(namespace);
            long last = seen.getOrDefault(namespace, 0L);
            for (Change change : view.recent()) {
                if (change.sequence() > last) {
                    note(change);
                }
            }
            if (view.services().isEmpty() && view.recent().isEmpty()) {
                seen.remove(namespace);
            } else {
                seen.put(namespace, view.sequence());
            }
        }
        credit = Math.min(credit + 1, BURST * LOOKS_FOR_ONE);
        if (!news.isEmpty() && credit >= LOOKS_FOR_ONE) {
            credit -= LOOKS_FOR_ONE;
            told.accept(sentence());
            news.clear();
            unnamed = 0;
        }
    }

    private void note(Change change) {
        Service service =
                new Service(change.instance().key().namespace(), change.instance().key().service());
        boolean down =
                change.kind() == RegistryView.Kind.MODIFIED
                        && change.instance().status() != ServiceInstanceStatus.UP;
        if (change.kind() == RegistryView.Kind.MODIFIED && !down) {
            return;
        }
        if (change.kind() == RegistryView.Kind.DELETED) {
            lost.went(change);
        }
        if (news.size() == MAX_SERVICES && !news.containsKey(service)) {
            unnamed++;
            return;
        }
        Counts counts = news.computeIfAbsent(service, ignored -> new Counts());
        switch (change.kind()) {
            case ADDED -> counts.came++;
            case DELETED -> counts.went++;
            case MODIFIED -> counts.down++;
        }
    }

    private String sentence() {
        StringBuilder text = new StringBuilder();
        Iterator<Map.Entry<Service, Counts>> each = news.entrySet().iterator();
        for (int i = 0; i < NAMED && each.hasNext(); i++) {
            Map.Entry<Service, Counts> entry = each.next();
            text.append(i == 0 ? "" : "; ").append(of(entry.getKey(), entry.getValue()));
        }
        int more = news.size() - NAMED;
        if (more > 0) {
            text.append("; and ")
                    .append(more)
                    .append(more == 1 ? " more service" : " more services");
        }
        if (unnamed > 0) {
            text.append(", and ").append(unnamed).append(" changes of others");
        }
        return text.toString();
    }

    private String of(Service service, Counts counts) {
        ServiceInstancesView view = registry.view(service.namespace()).service(service.name());
        int left = view == null ? 0 : view.instances().size();
        long up =
                view == null
                        ? 0
                        : view.instances().stream()
                                .filter(instance -> instance.status() == ServiceInstanceStatus.UP)
                                .count();
        StringBuilder text = new StringBuilder(shown(service.namespace(), service.name()));
        text.append(":");
        append(text, counts.went, "went");
        append(text, counts.came, "came");
        append(text, counts.down, "not UP any more");
        return text.append(left == 0 ? ", none left" : ", %d of %d UP".formatted(up, left))
                .toString();
    }

    /// A service for people, who mostly have one namespace.
    static String shown(String namespace, String service) {
        return namespace.equals("default")
                ? cut(service)
                : cut(service) + " (" + cut(namespace) + ")";
    }

    private static String cut(String name) {
        return name.length() <= 40 ? name : name.substring(0, 39) + "…";
    }

    private static void append(StringBuilder text, int count, String what) {
        if (count > 0) {
            text.append(text.charAt(text.length() - 1) == ':' ? " " : ", ")
                    .append(count)
                    .append(' ')
                    .append(what);
        }
    }
}

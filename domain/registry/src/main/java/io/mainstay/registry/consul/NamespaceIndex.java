package io.mainstay.registry.consul;

import io.mainstay.registry.api.ConsulAttributes;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds the Consul instances of one namespace by the names that requests use. It catches up with
/// the views on demand, and decodes only the instances that have changed. Thread-safe.
final class NamespaceIndex {
    enum Field {
        SERVICE_ID,
        CHECK_ID,
        NODE,
        AGENT
    }

    /// Values are kept as hashes, so that the index stays small beside the instances.
    private record Row(long term, InstanceKey key, Owner owner) {}

    /// Tells apart the instances that share an id, without decoding them.
    record Owner(String agent, String address, String node) {}

    private static final InstanceKey FIRST_KEY = new InstanceKey("", "", "");
    private static final Owner NO_OWNER = new Owner("", "", "");

    private final CatalogBackend backend;
    private final String namespace;

    // Guarded by this.
    private final TreeSet<Row> rows =
            new TreeSet<>(Comparator.comparingLong(Row::term).thenComparing(Row::key));
    private Map<String, ServiceInstancesView> indexed = Map.of();
    private Map<String, ServiceInstancesView> listed = Map.of();
    private @Nullable CatalogSnapshot snapshot;
    private boolean wasUsed = true;

    NamespaceIndex(CatalogBackend backend, String namespace) {
        this.backend = backend;
        this.namespace = namespace;
    }

    @SuppressWarnings("ReferenceEquality") // Views are immutable, and share what has not changed.
    synchronized CatalogSnapshot snapshot() {
        wasUsed = true;
        long watermark = backend.watermark();
        Map<String, ServiceInstancesView> services = backend.registry().view(namespace).services();
        if (snapshot == null || services != listed) {
            listed = services;
            snapshot =
                    CatalogSnapshot.ofNamespace(
                            services.values(), watermark, snapshot == null ? 0 : snapshot.index());
        }
        return snapshot;
    }

    List<CatalogEntry> find(Field field, String value, Predicate<Owner> filter) {
        return stream(field, value, filter).toList();
    }

    /// Decodes the instances as they are consumed.
    synchronized Stream<CatalogEntry> stream(Field field, String value, Predicate<Owner> filter) {
        wasUsed = true;
        catchUp();
        long term = termOf(field, value);
        List<InstanceKey> keys = new ArrayList<>();
        for (Row row :
                rows.subSet(
                        new Row(term, FIRST_KEY, NO_OWNER),
                        new Row(term + 1, FIRST_KEY, NO_OWNER))) {
            if (filter.test(row.owner)) {
                keys.add(row.key);
            }
        }
        return keys.stream()
                .flatMap(key -> backend.registry().instance(key).stream())
                .map(CatalogEntry::declared)
                .filter(entry -> valuesOf(field, entry.instance()).contains(value));
    }

    /// Returns whether the index was unused since the last call.
    synchronized boolean takeIdle() {
        boolean wasIdle = !wasUsed;
        wasUsed = false;
        return wasIdle;
    }

    @SuppressWarnings("ReferenceEquality") // See snapshot().
    private void catchUp() {
        Map<String, ServiceInstancesView> services = backend.registry().view(namespace).services();
        if (services == indexed) {
            return;
        }
        diff(
                indexed.values(),
                services.values(),
                ServiceInstancesView::service,
                (before, after) ->
                        diff(
                                instancesOf(before),
                                instancesOf(after),
                                each -> each.key().instanceId(),
                                this::reindex));
        indexed = services;
    }

    private static List<RegisteredInstance> instancesOf(@Nullable ServiceInstancesView view) {
        return view == null ? List.of() : view.instances();
    }

    private interface DiffListener<T> {
        void onChanged(@Nullable T before, @Nullable T after);
    }

    /// Walks two collections that are sorted by name.
    private static <T> void diff(
            Collection<T> before,
            Collection<T> after,
            Function<T, String> name,
            DiffListener<T> listener) {
        Iterator<T> older = before.iterator();
        Iterator<T> newer = after.iterator();
        T left = next(older);
        T right = next(newer);
        while (left != null || right != null) {
            int order = 0;
            if (left != right) {
                order =
                        left == null
                                ? 1
                                : right == null
                                        ? -1
                                        : name.apply(left).compareTo(name.apply(right));
                listener.onChanged(order <= 0 ? left : null, order >= 0 ? right : null);
            }
            left = order <= 0 ? next(older) : left;
            right = order >= 0 ? next(newer) : right;
        }
    }

    private static <T> @Nullable T next(Iterator<T> items) {
        return items.hasNext() ? items.next() : null;
    }

    private void reindex(@Nullable RegisteredInstance before, @Nullable RegisteredInstance after) {
        forEachRow(before, rows::remove);
        forEachRow(after, rows::add);
    }

    private static void forEachRow(@Nullable RegisteredInstance stored, Consumer<Row> action) {
        if (stored != null && ConsulAttributes.isConsul(stored)) {
            ConsulInstance instance = ConsulAttributes.declared(stored);
            Owner owner = new Owner(instance.agent(), instance.address(), instance.node().name());
            for (Field field : Field.values()) {
                valuesOf(field, instance)
                        .forEach(
                                value ->
                                        action.accept(
                                                new Row(
                                                        termOf(field, value),
                                                        stored.key(),
                                                        owner)));
            }
        }
    }

    private static long termOf(Field field, String value) {
        return 31L * value.hashCode() + field.name().hashCode();
    }

    private static List<String> valuesOf(Field field, ConsulInstance instance) {
        if (instance.isNodeRecord()) {
            return List.of();
        }
        return switch (field) {
            case SERVICE_ID -> List.of(instance.service().id());
            case CHECK_ID -> instance.checks().stream().map(ConsulCheck::id).toList();
            case NODE -> List.of(instance.node().name().toLowerCase(Locale.ROOT));
            case AGENT -> List.of(instance.agent());
        };
    }
}

package io.mainstay.registry.view;

import io.mainstay.registry.api.ServiceInstancesView;

import org.jspecify.annotations.Nullable;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The services of a namespace by name, in a sorted array. Every change of the registry copies this
/// map, and a tree would cost an allocation per service. Immutable once it is published.
final class SortedServiceMap extends AbstractMap<String, ServiceInstancesView>
        implements SortedMap<String, ServiceInstancesView> {
    private final List<Map.Entry<String, ServiceInstancesView>> entries;

    /// @param source in natural order
    SortedServiceMap(SortedMap<String, ServiceInstancesView> source) {
        entries =
                new ArrayList<>(
                        source instanceof SortedServiceMap same ? same.entries : source.entrySet());
    }

    /// Stores a service, or removes it if it has no instances, and returns its previous view. Only
    /// before the map is published.
    @Nullable ServiceInstancesView update(ServiceInstancesView service) {
        int index = indexOf(service.service());
        if (service.instances().isEmpty()) {
            return index < 0 ? null : entries.remove(index).getValue();
        }
        var entry = Map.entry(service.service(), service);
        if (index >= 0) {
            return entries.set(index, entry).getValue();
        }
        entries.add(-index - 1, entry);
        return null;
    }

    private int indexOf(String name) {
        return Collections.<Map.Entry<String, ?>>binarySearch(
                entries, Map.entry(name, name), (a, b) -> a.getKey().compareTo(b.getKey()));
    }

    @Override
    public @Nullable ServiceInstancesView get(Object key) {
        int index = key instanceof String name ? indexOf(name) : -1;
        return index < 0 ? null : entries.get(index).getValue();
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Map.Entry<String, ServiceInstancesView>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, ServiceInstancesView>> iterator() {
                return Collections.unmodifiableList(entries).iterator();
            }

            @Override
            public int size() {
                return entries.size();
            }
        };
    }

    @Override
    public @Nullable Comparator<? super String> comparator() {
        return null;
    }

    @Override
    public String firstKey() {
        return entries.getFirst().getKey();
    }

    @Override
    public String lastKey() {
        return entries.getLast().getKey();
    }

    @Override
    public SortedMap<String, ServiceInstancesView> subMap(String from, String to) {
        return copyAsTree().subMap(from, to);
    }

    @Override
    public SortedMap<String, ServiceInstancesView> headMap(String to) {
        return copyAsTree().headMap(to);
    }

    @Override
    public SortedMap<String, ServiceInstancesView> tailMap(String from) {
        return copyAsTree().tailMap(from);
    }

    private SortedMap<String, ServiceInstancesView> copyAsTree() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(this));
    }
}

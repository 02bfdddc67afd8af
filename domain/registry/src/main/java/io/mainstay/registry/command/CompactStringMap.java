package io.mainstay.registry.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// An immutable sorted map of strings, stored in one array as `key, value, key, value …` in natural
/// key order.
///
/// An entry takes 8 bytes instead of the 40 of a tree. That matters because a registry holds a
/// dozen entries for each of many thousands of instances.
public final class CompactStringMap extends AbstractMap<String, String>
        implements SortedMap<String, String> {
    private final String[] keysAndValues;

    private CompactStringMap(String[] keysAndValues) {
        this.keysAndValues = keysAndValues;
    }

    /// @param keysAndValues alternating keys and values; the map takes ownership of the array. For
    ///     duplicate keys the last one wins.
    static SortedMap<String, String> of(String[] keysAndValues) {
        for (int index = 2; index < keysAndValues.length; index += 2) {
            if (keysAndValues[index - 2].compareTo(keysAndValues[index]) >= 0) {
                return new CompactStringMap(sorted(keysAndValues));
            }
        }
        return new CompactStringMap(keysAndValues);
    }

    private static String[] sorted(String[] keysAndValues) {
        TreeMap<String, String> entries = new TreeMap<>();
        for (int index = 0; index < keysAndValues.length; index += 2) {
            entries.put(keysAndValues[index], keysAndValues[index + 1]);
        }
        String[] sorted = new String[2 * entries.size()];
        int index = 0;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            sorted[index++] = entry.getKey();
            sorted[index++] = entry.getValue();
        }
        return sorted;
    }

    @Override
    public int size() {
        return keysAndValues.length / 2;
    }

    @Override
    public @Nullable String get(@Nullable Object key) {
        int index = key instanceof String text ? indexOf(text) : -1;
        return index < 0 ? null : keysAndValues[index + 1];
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return key instanceof String text && indexOf(text) >= 0;
    }

    private int indexOf(String key) {
        int low = 0;
        int high = size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = keysAndValues[2 * middle].compareTo(key);
            if (order == 0) {
                return 2 * middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    @Override
    public Set<Map.Entry<String, String>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return CompactStringMap.this.size();
            }

            @Override
            public Iterator<Map.Entry<String, String>> iterator() {
                return new EntryIterator();
            }
        };
    }

    private final class EntryIterator implements Iterator<Map.Entry<String, String>> {
        private int next;

        @Override
        public boolean hasNext() {
            return next < keysAndValues.length;
        }

        @Override
        public Map.Entry<String, String> next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            next += 2;
            return Map.entry(keysAndValues[next - 2], keysAndValues[next - 1]);
        }
    }

    /// Natural order.
    @Override
    public @Nullable Comparator<? super String> comparator() {
        return null;
    }

    @Override
    public String firstKey() {
        return key(0);
    }

    @Override
    public String lastKey() {
        return key(keysAndValues.length - 2);
    }

    private String key(int index) {
        if (keysAndValues.length == 0) {
            throw new NoSuchElementException("The map is empty");
        }
        return keysAndValues[index];
    }

    @Override
    public SortedMap<String, String> subMap(String from, String to) {
        int begin = ceilingIndex(from);
        return range(begin, Math.max(begin, ceilingIndex(to)));
    }

    @Override
    public SortedMap<String, String> headMap(String to) {
        return range(0, ceilingIndex(to));
    }

    @Override
    public SortedMap<String, String> tailMap(String from) {
        return range(ceilingIndex(from), keysAndValues.length);
    }

    private int ceilingIndex(String key) {
        int index = 0;
        while (index < keysAndValues.length && keysAndValues[index].compareTo(key) < 0) {
            index += 2;
        }
        return index;
    }

    private SortedMap<String, String> range(int begin, int end) {
        return new CompactStringMap(Arrays.copyOfRange(keysAndValues, begin, end));
    }

    /// Writes the count, then the keys and values in key order.
    public static void write(FieldWriter out, SortedMap<String, String> entries) {
        out.count(entries.size());
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            out.text(entry.getKey()).text(entry.getValue());
        }
    }

    public static SortedMap<String, String> read(FieldReader in) {
        int count = in.count(2);
        if (count == 0) {
            return Collections.emptySortedMap();
        }
        String[] entries = new String[2 * count];
        for (int i = 0; i < entries.length; i++) {
            entries[i] = in.text();
        }
        return of(entries);
    }
}

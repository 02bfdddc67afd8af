package io.mainstay.head.http.router;

import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/// Derives sort orders from the components of a record.
final class RecordComparators {

    private RecordComparators() {}

    /// Returns an order for each comparable component, by its name. `null` sorts first.
    static <J extends Record> Map<String, Comparator<J>> byField(Class<J> type) {
        Map<String, Comparator<J>> comparators = new TreeMap<>();
        for (RecordComponent field : type.getRecordComponents()) {
            if (field.getType().isPrimitive()
                    || Comparable.class.isAssignableFrom(field.getType())) {
                Method accessor = field.getAccessor();
                // Response records are package-private.
                accessor.setAccessible(true);
                comparators.put(field.getName(), (a, b) -> compare(accessor, a, b));
            }
        }
        return comparators;
    }

    @SuppressWarnings("unchecked") // both values come from the same comparable component
    private static int compare(Method accessor, Record a, Record b) {
        try {
            Object first = accessor.invoke(a);
            Object second = accessor.invoke(b);
            if (first == null || second == null) {
                return Boolean.compare(first != null, second != null);
            }
            return ((Comparable<Object>) first).compareTo(second);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("Cannot read " + accessor, e);
        }
    }
}

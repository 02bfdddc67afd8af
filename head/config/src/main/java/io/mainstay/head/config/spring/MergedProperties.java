package io.mainstay.head.config.spring;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Combines property sources into one flat map, and that into a tree of maps and lists.
final class MergedProperties {
    private static final int MAX_DEPTH = 100;
    private static final int CHARS_PER_GAP = 8;

    /// The end of a name: a dot, or a list index that is a whole step.
    private static final Pattern STEP = Pattern.compile("\\.|\\[(0|[1-9]\\d{0,8})](?=\\.|\\[|$)");

    private MergedProperties() {}

    /// A source replaces a list as a whole. Lists come last, as in Config Server.
    ///
    /// @param sources highest precedence first
    static Map<String, Object> merge(List<FlatPropertySource> sources) {
        Map<String, Object> merged = new LinkedHashMap<>();
        Map<String, Map<String, Object>> lists = new LinkedHashMap<>();
        for (FlatPropertySource source : sources.reversed()) {
            Map<String, Map<String, Object>> ownLists = new LinkedHashMap<>();
            source.entries()
                    .forEach(
                            (key, entry) -> {
                                int bracket = key.indexOf('[');
                                if (bracket < 0) {
                                    merged.put(key, entry.typedValue());
                                    lists.remove(key);
                                } else {
                                    ownLists.computeIfAbsent(
                                                    key.substring(0, bracket),
                                                    _ -> new LinkedHashMap<>())
                                            .put(key, entry.typedValue());
                                }
                            });
            ownLists.keySet().stream()
                    .filter(key -> !source.entries().containsKey(key))
                    .forEach(merged::remove);
            lists.putAll(ownLists);
        }
        lists.values().forEach(merged::putAll);
        merged.remove("spring.profiles");
        return merged;
    }

    /// Loses no property: where a key conflicts with another, as `level.org.x` does with `level.org`,
    /// its remainder stays flat.
    static Map<String, Object> nest(Map<String, Object> flat, ExpansionBudget budget) {
        Map<String, Object> root = new LinkedHashMap<>();
        flat.forEach(
                (key, value) -> {
                    if (!insert(root, steps(key, flat), value, budget)) {
                        root.put(key, value);
                    }
                });
        return root;
    }

    /// Splits a key into names and indexes.
    private static List<Object> steps(String key, Map<String, Object> flat) {
        List<Object> steps = new ArrayList<>();
        int from = 0;
        boolean followsIndex = false;
        for (Matcher step = STEP.matcher(key); step.find(); ) {
            String name = key.substring(from, step.start());
            boolean endsHere =
                    flat.containsKey(key.substring(0, step.start()))
                            || step.end() == key.length() && step.group(1) == null
                            || key.startsWith(".[", step.start());
            if (steps.size() > MAX_DEPTH
                    || name.isEmpty() != followsIndex
                    || (endsHere && followsIndex)) {
                return List.of(key);
            }
            if (endsHere) {
                break;
            }
            if (!followsIndex) {
                steps.add(name);
            }
            followsIndex = step.group(1) != null;
            if (followsIndex) {
                steps.add(Integer.valueOf(step.group(1)));
            }
            from = step.end();
        }
        if (followsIndex && from < key.length()) {
            return List.of(key);
        }
        if (from < key.length() || steps.isEmpty()) {
            steps.add(key.substring(from));
        }
        return steps;
    }

    /// Returns false if one key needs a list where another has a map.
    @SuppressWarnings("unchecked")
    private static boolean insert(
            Map<String, Object> root, List<Object> steps, Object value, ExpansionBudget budget) {
        Object parent = root;
        for (int i = 0; i < steps.size(); i++) {
            Object fresh =
                    i + 1 == steps.size()
                            ? value
                            : steps.get(i + 1) instanceof Integer
                                    ? new ArrayList<>()
                                    : new LinkedHashMap<>();
            if (steps.get(i) instanceof String name && parent instanceof Map) {
                parent =
                        ((Map<String, Object>) parent)
                                .computeIfAbsent(
                                        name,
                                        _ -> {
                                            budget.charge(name.length());
                                            return fresh;
                                        });
            } else if (steps.get(i) instanceof Integer index && parent instanceof List) {
                List<@Nullable Object> list = (List<@Nullable Object>) parent;
                if (list.size() <= index) {
                    budget.charge((long) CHARS_PER_GAP * (index - list.size()));
                    list.addAll(Collections.nCopies(index + 1 - list.size(), null));
                }
                parent = Objects.requireNonNullElse(list.get(index), fresh);
                list.set(index, parent);
            } else {
                return false;
            }
        }
        return true;
    }
}

package io.mainstay.head.rabbitmq;

import io.mainstay.common.MappedList;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.IntStream;

/// Applies the query parameters that every list endpoint accepts: `sort`, `sort_reverse`,
/// `columns`, and with `page` also `page_size`, `name` and `use_regex`. Column names may be nested
/// paths, such as `message_stats.publish_details.rate`.
final class RabbitListQuery {

    private static final int MAX_PAGE_SIZE = 500;
    private static final int DEFAULT_PAGE_SIZE = 100;
    private static final int MAX_REGEX_LENGTH = 1000;

    /// Returns the value of a query parameter, or `null`.
    interface QueryParameters {
        @Nullable String get(String name) throws ManagementApiException;
    }

    private RabbitListQuery() {}

    /// Returns the response body: a list, or an object that holds one page of it.
    static Object apply(List<Map<String, @Nullable Object>> all, QueryParameters query)
            throws ManagementApiException {
        List<Map<String, @Nullable Object>> items = sorted(all, query);
        String page = query.get("page");
        return page == null
                ? selectColumns(items, query)
                : paginate(all.size(), items, parsePageNumber(page, Integer.MAX_VALUE), query);
    }

    private static Object paginate(
            int total, List<Map<String, @Nullable Object>> sorted, int page, QueryParameters query)
            throws ManagementApiException {
        String requested = query.get("page_size");
        int size =
                requested == null ? DEFAULT_PAGE_SIZE : parsePageNumber(requested, MAX_PAGE_SIZE);
        List<Map<String, @Nullable Object>> items = filterByName(sorted, query);
        int pages = Math.max(1, (items.size() + size - 1) / size);
        if (page > pages) {
            throw new ManagementApiException(
                    400,
                    "page_out_of_range",
                    "Page out of range, page: %d page size: %d, len: %d"
                            .formatted(page, size, items.size()));
        }
        List<Map<String, @Nullable Object>> part =
                items.subList((page - 1) * size, Math.min(items.size(), page * size));
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("filtered_count", items.size());
        fields.put("item_count", part.size());
        fields.put("items", selectColumns(part, query));
        fields.put("page", page);
        fields.put("page_count", pages);
        fields.put("page_size", size);
        fields.put("total_count", total);
        return fields;
    }

    private static int parsePageNumber(String text, int max) throws ManagementApiException {
        try {
            int number = Integer.parseInt(text);
            if (number >= 1 && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Rejected below, like a number out of range.
        }
        throw ManagementApiException.badRequest(
                "Pagination parameters are invalid: page must be at least 1, and page_size from 1 to "
                        + MAX_PAGE_SIZE);
    }

    private static List<Map<String, @Nullable Object>> filterByName(
            List<Map<String, @Nullable Object>> items, QueryParameters query)
            throws ManagementApiException {
        String name = query.get("name");
        if (name == null || name.isEmpty()) {
            return items;
        }
        Predicate<String> filter;
        if ("true".equals(query.get("use_regex"))) {
            filter = compileFilter(name);
        } else {
            String lower = name.toLowerCase(Locale.ROOT);
            filter = text -> text.toLowerCase(Locale.ROOT).contains(lower);
        }
        return matchingNames(items, filter);
    }

    static List<Map<String, @Nullable Object>> matchingNames(
            List<Map<String, @Nullable Object>> items, Predicate<String> filter)
            throws ManagementApiException {
        List<Integer> matches = new ArrayList<>();
        try {
            for (int i = 0; i < items.size(); i++) {
                if (filter.test(String.valueOf(items.get(i).get("name")))) {
                    matches.add(i);
                }
            }
        } catch (ReadLimitedCharSequence.BudgetExceededException e) {
            throw ManagementApiException.badRequest(
                    "The regular expression takes too long to match");
        } catch (StackOverflowError overflow) {
            // java.util.regex recurses for each repetition of a group.
            throw ManagementApiException.badRequest(
                    "The regular expression is nested too deeply to match");
        }
        return MappedList.of(matches, items::get);
    }

    static Predicate<String> compileFilter(String name) throws ManagementApiException {
        if (name.length() > MAX_REGEX_LENGTH) {
            throw ManagementApiException.badRequest(
                    "The regular expression exceeds the limit of "
                            + MAX_REGEX_LENGTH
                            + " characters");
        }
        Pattern pattern;
        try {
            pattern = Pattern.compile(name, Pattern.CASE_INSENSITIVE);
        } catch (PatternSyntaxException e) {
            throw ManagementApiException.badRequest(
                    "Invalid regular expression: " + e.getDescription());
        }
        ReadLimitedCharSequence.Budget budget = new ReadLimitedCharSequence.Budget();
        return text -> pattern.matcher(new ReadLimitedCharSequence(text, budget)).find();
    }

    private static List<Map<String, @Nullable Object>> sorted(
            List<Map<String, @Nullable Object>> items, QueryParameters query)
            throws ManagementApiException {
        String by = query.get("sort");
        if (by == null || by.isEmpty()) {
            return items;
        }
        String[] path = by.split("\\.");
        Object[] keys = items.stream().map(item -> valueAt(item, path)).toArray();
        Comparator<Integer> order = (left, right) -> compare(keys[left], keys[right]);
        List<Integer> sorted =
                IntStream.range(0, keys.length)
                        .boxed()
                        .sorted("true".equals(query.get("sort_reverse")) ? order.reversed() : order)
                        .toList();
        return MappedList.of(sorted, items::get);
    }

    private static Object valueAt(Map<String, @Nullable Object> item, String[] path) {
        Object value = item;
        for (String part : path) {
            value = value instanceof Map<?, ?> map ? map.get(part) : null;
        }
        return value == null ? "" : value;
    }

    private static int compare(Object left, Object right) {
        return left instanceof Number a && right instanceof Number b
                ? Double.compare(a.doubleValue(), b.doubleValue())
                : left.toString().compareTo(right.toString());
    }

    static List<Map<String, @Nullable Object>> selectColumns(
            List<Map<String, @Nullable Object>> items, QueryParameters query)
            throws ManagementApiException {
        String requested = query.get("columns");
        if (requested == null || requested.isEmpty()) {
            return items;
        }
        String[] columns = requested.split(",");
        return MappedList.of(items, item -> project(item, columns));
    }

    private static Map<String, @Nullable Object> project(
            Map<String, @Nullable Object> item, String[] columns) {
        Map<String, @Nullable Object> projected = new LinkedHashMap<>();
        for (String column : columns) {
            copyColumn(item, column.strip(), projected);
        }
        return projected;
    }

    @SuppressWarnings("unchecked")
    private static void copyColumn(
            Map<String, @Nullable Object> from, String column, Map<String, @Nullable Object> into) {
        int dot = column.indexOf('.');
        String first = dot < 0 ? column : column.substring(0, dot);
        if (!from.containsKey(first)) {
            return;
        }
        Object value = from.get(first);
        if (dot < 0) {
            into.put(first, value);
        } else if (value instanceof Map<?, ?> inner) {
            Object existing =
                    into.computeIfAbsent(
                            first, ignored -> new LinkedHashMap<String, @Nullable Object>());
            if (existing != inner && existing instanceof Map<?, ?> map) {
                copyColumn(
                        (Map<String, @Nullable Object>) inner,
                        column.substring(dot + 1),
                        (Map<String, @Nullable Object>) map);
            }
        }
    }
}

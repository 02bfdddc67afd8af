package io.mainstay.head.http.router;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/// Filters, sorts and pages a list for the admin API. In the query, `name=` is a case-insensitive
/// substring filter, `sort=` and `reverse=true` set the order, and `page=` selects a page (default:
/// the whole list). Only the returned items are converted to JSON.
///
/// @param searchText the string of an item that the `name=` filter searches
/// @param comparators the sort orders, by `sort` value
/// @param toJson converts an item to its JSON fields
public record ListPager<T>(
        Function<T, String> searchText,
        Map<String, Comparator<T>> comparators,
        Function<T, Map<String, @Nullable Object>> toJson) {

    public static final int MAX_PAGE_SIZE = 500;
    private static final int DEFAULT_PAGE_SIZE = 100;

    public void respond(AdminRequest request, Collection<T> all) throws BadRequestException {
        respond(request, all, Map.of());
    }

    /// @param extraFields further fields of the response, besides the list
    public void respond(AdminRequest request, Collection<T> all, Map<String, Object> extraFields)
            throws BadRequestException {
        List<T> found = sorted(request, filterByName(request, all));
        Map<String, Object> fields = new LinkedHashMap<>(extraFields);
        String page = request.query("page", "");
        if (!page.isEmpty()) {
            int size = request.query("pageSize", DEFAULT_PAGE_SIZE, MAX_PAGE_SIZE);
            int pages = Math.max(1, (found.size() + size - 1) / size);
            // The list may have shrunk, so clamp the page number to the last page.
            int number = Math.min(pages, request.query("page", 1, Integer.MAX_VALUE));
            fields.put("total", all.size());
            fields.put("found", found.size());
            fields.put("page", number);
            fields.put("pages", pages);
            found = found.subList((number - 1) * size, Math.min(found.size(), number * size));
        }
        fields.put("items", found.stream().map(toJson).toList());
        request.respond(200, fields);
    }

    private List<T> filterByName(AdminRequest request, Collection<T> all)
            throws BadRequestException {
        String query = request.query("name", "").toLowerCase(Locale.ROOT);
        return query.isEmpty()
                ? List.copyOf(all)
                : all.stream()
                        .filter(
                                item ->
                                        searchText
                                                .apply(item)
                                                .toLowerCase(Locale.ROOT)
                                                .contains(query))
                        .toList();
    }

    private List<T> sorted(AdminRequest request, List<T> items) throws BadRequestException {
        String sortKey = request.query("sort", "");
        if (sortKey.isEmpty()) {
            return items;
        }
        Comparator<T> order = comparators.get(sortKey);
        if (order == null) {
            throw new BadRequestException(
                    "sort",
                    "sort has an invalid value: '" + sortKey + "'",
                    String.join(", ", new TreeMap<>(comparators).keySet()));
        }
        List<T> sorted = new ArrayList<>(items);
        // The sort is stable, so equal items stay in name order.
        sorted.sort(request.queryFlag("reverse") ? order.reversed() : order);
        return sorted;
    }
}

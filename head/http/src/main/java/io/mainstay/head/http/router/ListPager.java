package io.mainstay.head.http.router;

import io.mainstay.common.MappedList;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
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
/// @param toJson converts an item to its response record
public record ListPager<T, J extends Record>(
        Function<T, String> searchText,
        Map<String, Comparator<T>> comparators,
        Function<T, J> toJson) {

    private static final int MAX_PAGE_SIZE = 500;
    private static final int DEFAULT_PAGE_SIZE = 100;

    /// Returns a pager for response records, which sorts by any of their fields that is a string, a
    /// number, a boolean or an enum.
    public static <J extends Record> ListPager<J, J> of(
            Class<J> type, Function<J, String> searchText) {
        return new ListPager<>(searchText, RecordComparators.byField(type), Function.identity());
    }

    /// Returns whether the query filters, sorts or pages, which requires the whole list.
    public static boolean needsWholeList(AdminRequest request) throws BadRequestException {
        return !request.query("page", "").isEmpty()
                || !request.query("name", "").isEmpty()
                || !request.query("sort", "").isEmpty();
    }

    /// Responds with the requested items, or with 400 if the query is invalid.
    public void respond(AdminRequest request, Collection<T> all) {
        try {
            request.respond(200, page(request, all));
        } catch (BadRequestException invalid) {
            request.reject(invalid);
        }
    }

    /// Returns the requested items, for a response that has further fields.
    public Page<J> page(AdminRequest request, Collection<T> all) throws BadRequestException {
        return select(request, all, Integer.MAX_VALUE);
    }

    /// Like [#page], for a list that also has a `limit` parameter.
    ///
    /// @param limit the max number of items if the query selects no page
    public Page<J> page(AdminRequest request, Collection<T> all, int limit)
            throws BadRequestException {
        if (!request.query("page", "").isEmpty() && !request.query("limit", "").isEmpty()) {
            throw new BadRequestException(
                    "limit", "limit cannot be combined with page", "pageSize");
        }
        return select(request, all, limit);
    }

    private Page<J> select(AdminRequest request, Collection<T> all, int limit)
            throws BadRequestException {
        List<T> found = sorted(request, filterByName(request, all));
        if (request.query("page", "").isEmpty()) {
            return new Page<>(
                    null,
                    null,
                    null,
                    null,
                    MappedList.of(found.subList(0, Math.min(limit, found.size())), toJson));
        }
        int size = request.query("pageSize", DEFAULT_PAGE_SIZE, MAX_PAGE_SIZE);
        int pages = Math.max(1, (found.size() + size - 1) / size);
        // The list may have shrunk, so clamp the page number to the last page.
        int number = Math.min(pages, request.query("page", 1, Integer.MAX_VALUE));
        List<T> items = found.subList((number - 1) * size, Math.min(found.size(), number * size));
        return new Page<>(
                all.size(), found.size(), number, pages, items.stream().map(toJson).toList());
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
        // The sort is stable, so equal items keep their order.
        sorted.sort(request.queryFlag("reverse") ? order.reversed() : order);
        return sorted;
    }
}

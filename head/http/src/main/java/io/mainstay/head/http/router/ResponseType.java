package io.mainstay.head.http.router;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The body with which a route responds on success. [AdminRequest#respond] enforces it, and
/// `OpenApiSchemaTest` compares it with the route's schema in `openapi.yaml`.
///
/// @param records the alternatives, in the order of `openapi.yaml`
/// @param item the type of the items if the body is a [Page]; otherwise `null`
public record ResponseType(
        List<Class<? extends Record>> records, @Nullable Class<? extends Record> item) {

    /// A body that is not JSON, or whose format another product defines.
    public static final ResponseType OTHER = new ResponseType(List.of(), null);

    public static ResponseType of(Class<? extends Record> type) {
        return new ResponseType(List.of(type), null);
    }

    public static ResponseType oneOf(
            Class<? extends Record> first, Class<? extends Record> second) {
        return new ResponseType(List.of(first, second), null);
    }

    /// A list that a [ListPager] filters, sorts and pages.
    public static ResponseType pageOf(Class<? extends Record> item) {
        return new ResponseType(List.of(Page.class), item);
    }

    boolean matches(Record body) {
        return records.contains(body.getClass())
                && (item == null
                        || ((Page<?>) body).items().stream().limit(1).allMatch(item::isInstance));
    }
}

package io.mainstay.head.http.traffic;

import org.jspecify.annotations.Nullable;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// A vertex of the service map.
///
/// @param detail the virtual host of a queue or an exchange, or the user and host of a client
/// @param backlog the ready messages of a queue
record MapVertexJson(
        String id,
        Kind kind,
        String name,
        String detail,
        @Nullable Integer instances,
        @Nullable Long up,
        @Nullable Long backlog) {

    enum Kind {
        SERVICE,
        /// A client that matches no registered service.
        CLIENT,
        /// A called address that matches no registered service.
        EXTERNAL,
        ROUTE,
        QUEUE,
        EXCHANGE,
        TOPIC,
        CONSUMER_GROUP
    }

    static MapVertexJson of(Kind kind, String name) {
        return of(kind, name, "");
    }

    static MapVertexJson of(Kind kind, String name, String detail) {
        String id =
                kind.name().toLowerCase(Locale.ROOT)
                        + ":"
                        + encode(name)
                        + (detail.isEmpty() ? "" : ":" + encode(detail));
        return new MapVertexJson(id, kind, name, detail, null, null, null);
    }

    private static String encode(String part) {
        return URLEncoder.encode(part, StandardCharsets.UTF_8);
    }

    MapVertexJson withInstances(int all, long available) {
        return new MapVertexJson(id, kind, name, detail, all, available, backlog);
    }

    MapVertexJson withBacklog(long messages) {
        return new MapVertexJson(id, kind, name, detail, instances, up, messages);
    }
}

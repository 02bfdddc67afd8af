package io.mainstay.head.web;

import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// One route of an HTTP API. Each API's implementation adds the required permissions and the
/// handler. See [RouteTable].
public interface HttpRoute {

    HttpMethod method();

    /// Returns the path pattern, which begins with `/`. A segment in braces matches any one
    /// segment.
    String path();

    default boolean acceptsMethod(HttpMethod requested) {
        return requested.equals(method());
    }

    /// Returns the values of the path parameters in order, or `null` if the path does not match.
    ///
    /// @param segments the decoded segments of the request path
    default @Nullable List<String> match(List<String> segments) {
        String[] pattern = path().substring(1).split("/");
        if (pattern.length != segments.size()) {
            return null;
        }
        List<String> parameters = new ArrayList<>();
        for (int i = 0; i < pattern.length; i++) {
            if (pattern[i].startsWith("{")) {
                parameters.add(segments.get(i));
            } else if (!pattern[i].equals(segments.get(i))) {
                return null;
            }
        }
        return parameters;
    }
}

package io.mainstay.head.web;

import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// One call of an HTTP API; a head adds what may be done with it and what it does. See [RouteTable].
public interface HttpRoute {

    HttpMethod method();

    /// Begins with `/`; a part in braces stands for any one part.
    String path();

    default boolean acceptsMethod(HttpMethod requested) {
        return requested.equals(method());
    }

    /// The parts that stand where the path has names, in their order, or `null` if it is another
    /// path.
    ///
    /// @param segments decoded, of the request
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

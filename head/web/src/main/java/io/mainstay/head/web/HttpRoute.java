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

    default boolean acceptsMethod(HttpMethod asked) {
        return asked.equals(method());
    }

    /// The parts that stand where the path has names, in their order, or `null` if it is another path.
    ///
    /// @param parts decoded, of the request
    default @Nullable List<String> match(List<String> parts) {
        String[] own = path().substring(1).split("/");
        if (own.length != parts.size()) {
            return null;
        }
        List<String> names = new ArrayList<>();
        for (int i = 0; i < own.length; i++) {
            if (own[i].startsWith("{")) {
                names.add(parts.get(i));
            } else if (!own[i].equals(parts.get(i))) {
                return null;
            }
        }
        return names;
    }
}

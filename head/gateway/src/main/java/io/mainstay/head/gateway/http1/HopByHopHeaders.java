package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;

import java.util.Arrays;
import java.util.List;

/// Removes hop-by-hop headers, which apply to one connection and must not be forwarded.
public final class HopByHopHeaders {

    private static final String[] NAMES = {
        "connection",
        "keep-alive",
        "proxy-connection",
        "proxy-authenticate",
        "proxy-authorization",
        "te",
        "trailer",
        "transfer-encoding",
        "upgrade"
    };

    private HopByHopHeaders() {}

    /// Removes the end-to-end headers that `Connection` lists, and their entries in that list, from
    /// an incoming request. Doing this later would also remove same-named headers that filters have
    /// set. The other options stay, since routes match on `Connection: Upgrade`.
    static void removeNamed(HeaderFields fields) {
        List<String> options = fields.listValues("connection");
        fields.remove("connection");
        for (String option : options) {
            if (Arrays.stream(NAMES).anyMatch(option::equalsIgnoreCase)) {
                fields.add("Connection", option);
            } else {
                fields.remove(option);
            }
        }
    }

    /// Removes the standard hop-by-hop headers and those that `Connection` lists.
    public static void remove(HeaderFields fields) {
        for (String named : fields.listValues("connection")) {
            fields.remove(named);
        }
        for (String name : NAMES) {
            fields.remove(name);
        }
    }
}

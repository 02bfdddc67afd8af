package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;

import java.util.Arrays;
import java.util.List;

/// Fields that concern one connection and not the message.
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

    /// Removes the end-to-end headers that `Connection` names, and those names, from an arriving
    /// request. Later, it would also remove the headers of those names that filters have set.
    /// The other options stay, since routes match on `Connection: Upgrade`.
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

    /// Removes them, and what `Connection` names.
    public static void remove(HeaderFields fields) {
        for (String named : fields.listValues("connection")) {
            fields.remove(named);
        }
        for (String name : NAMES) {
            fields.remove(name);
        }
    }
}

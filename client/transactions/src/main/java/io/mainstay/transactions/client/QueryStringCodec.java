package io.mainstay.transactions.client;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Parses and formats URL query strings.
final class QueryStringCodec {

    private QueryStringCodec() {}

    /// The last value of a repeated field wins, because the node appends its fields after those
    /// already in the URL.
    static Map<String, String> parse(@Nullable String query) {
        Map<String, String> fields = new HashMap<>();
        if (query != null) {
            for (String pair : query.split("&")) {
                int equals = pair.indexOf('=');
                if (equals > 0) {
                    fields.put(
                            decode(pair.substring(0, equals)), decode(pair.substring(equals + 1)));
                }
            }
        }
        return fields;
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    /// The inverse of [#parse]. Sorts the fields by name.
    static String format(Map<String, String> fields) {
        return new TreeMap<>(fields)
                .entrySet().stream()
                        .map(field -> encode(field.getKey()) + "=" + encode(field.getValue()))
                        .collect(Collectors.joining("&"));
    }

    /// Appends the parameters that identify a branch call to a URL.
    static String appendBranchCall(String address, Barrier.Call call) {
        return address
                + (address.contains("?") ? "&" : "?")
                + "gid="
                + encode(call.gid())
                + "&trans_type="
                + encode(call.type())
                + "&branch_id="
                + encode(call.branch())
                + "&op="
                + encode(call.op());
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}

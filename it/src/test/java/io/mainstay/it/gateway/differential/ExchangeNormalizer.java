package io.mainstay.it.gateway.differential;

import io.mainstay.it.gateway.differential.RawHttpRequest.Reply;
import io.mainstay.it.gateway.differential.RecordingUpstream.RecordedRequest;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Formats the parts of an HTTP exchange that must match. Omits what HTTP lets each server choose.
final class ExchangeNormalizer {

    /// Body framing and hop-by-hop headers.
    private static final Set<String> IGNORED_REQUEST_HEADERS =
            Set.of(
                    "content-length",
                    "transfer-encoding",
                    "connection",
                    RecordingUpstream.NUMBER_HEADER,
                    "forwarded");

    private static final Set<String> IGNORED_RESPONSE_HEADERS =
            Set.of("content-length", "transfer-encoding", "connection", "date", "keep-alive");

    private ExchangeNormalizer() {}

    static String text(@Nullable RecordedRequest seen, Reply reply) {
        List<String> lines = new ArrayList<>();
        if (seen == null) {
            lines.add("service: not asked");
        } else {
            lines.add("service: " + seen.method() + " " + target(seen.target()));
            fields(seen.fields(), IGNORED_REQUEST_HEADERS, "service: ", lines);
            lines.add("service: body " + seen.body());
        }
        lines.add("client: " + reply.status());
        fields(reply.fields(), IGNORED_RESPONSE_HEADERS, "client: ", lines);
        if (seen != null) {
            lines.add("client: body " + reply.body().replaceAll("[to]\\d+$", ""));
        }
        return String.join("\n", lines);
    }

    /// Decodes the query parameters, because one gateway re-encodes them.
    private static String target(String target) {
        int mark = target.indexOf('?');
        if (mark < 0) {
            return target;
        }
        TreeSet<String> parameters = new TreeSet<>();
        Arrays.stream(target.substring(mark + 1).split("&"))
                .map(one -> URLDecoder.decode(one, StandardCharsets.UTF_8))
                .map(one -> one.endsWith("=") ? one.substring(0, one.length() - 1) : one)
                .forEach(parameters::add);
        return target.substring(0, mark) + "?" + String.join("&", parameters);
    }

    private static void fields(
            TreeMap<String, List<String>> fields,
            Set<String> without,
            String whose,
            List<String> lines) {
        fields.forEach(
                (name, values) -> {
                    if (!without.contains(name)) {
                        List<String> sorted = new ArrayList<>(values);
                        sorted.sort(null);
                        lines.add(whose + name + ": " + sorted);
                    }
                });
    }
}

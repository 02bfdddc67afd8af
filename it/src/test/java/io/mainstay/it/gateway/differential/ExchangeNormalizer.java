package io.mainstay.it.gateway.differential;

import io.mainstay.it.gateway.differential.RawHttpRequest.Reply;
import io.mainstay.it.gateway.differential.RecordingUpstream.RecordedRequest;
import io.mainstay.it.peer.JsonComparison;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// Describes an HTTP exchange as JSON. Omits what HTTP lets each server choose.
final class ExchangeNormalizer {

    /// Each hop chooses its own body framing and connection handling. The test numbers its requests.
    private static final Set<String> IGNORED_HEADERS =
            Set.of(
                    "content-length",
                    "transfer-encoding",
                    "connection",
                    "keep-alive",
                    RecordingUpstream.NUMBER_HEADER);

    private ExchangeNormalizer() {}

    static JsonNode describe(@Nullable RecordedRequest seen, Reply reply) {
        ObjectNode exchange = JsonMapper.shared().createObjectNode();
        if (seen != null) {
            putHeaders(
                    seen.fields(),
                    exchange.putObject("service")
                            .put("method", seen.method())
                            .put("target", seen.target())
                            .put("body", seen.body()));
        }
        // The service's body ends with the request's number.
        String body = reply.body().replaceAll("[to]\\d+$", "");
        putHeaders(
                reply.fields(),
                exchange.putObject("client").put("status", reply.status()).put("body", body));
        // The two requests are sent at different times.
        JsonComparison.maskChosenValues(exchange, Set.of("date"));
        return exchange;
    }

    private static void putHeaders(Map<String, List<String>> headers, ObjectNode json) {
        headers.forEach(
                (name, values) -> {
                    if (!IGNORED_HEADERS.contains(name)) {
                        // `Forwarded` has the client's port, which differs for each connection.
                        json.put(
                                name,
                                String.join(" | ", values)
                                        .replaceAll("(for=\"[\\d.]+):\\d+", "$1:PORT"));
                    }
                });
    }
}

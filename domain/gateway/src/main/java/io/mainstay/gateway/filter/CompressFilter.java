package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;

import java.util.List;
import java.util.Locale;

/// The `Compress` filter: gzips text responses if the client accepts gzip and the service has not
/// already compressed them.
///
/// @param minBytes shorter responses are not compressed
/// @param types the content type prefixes to compress; empty for the common text types
public record CompressFilter(long minBytes, List<String> types) implements RouteFilter {

    private static final String TEXT_TYPES =
            "text/(?!event-stream).*|image/svg\\+xml|application/(json|javascript|xml|wasm|.*\\+(json|xml))";

    static CompressFilter of(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "minSize");
        long min = args.bytes("minSize", 1_000);
        List<String> types =
                args.texts("types").stream().map(type -> type.toLowerCase(Locale.ROOT)).toList();
        args.rejectUnknown();
        return new CompressFilter(min, types);
    }

    /// @param length the body length; negative if it is not known yet
    public boolean shouldCompress(GatewayRequest request, GatewayResponse response, long length) {
        HeaderFields fields = response.fields();
        String type = fields.first("content-type");
        if (type == null
                || length >= 0 && length < minBytes
                || request.method().equals("HEAD")
                || GatewayResponse.isBodiless(response.status())
                || response.status() == 206
                || fields.has("content-encoding")
                || fields.listValues("cache-control").contains("no-transform")) {
            return false;
        }
        String mediaType = type.toLowerCase(Locale.ROOT).replaceAll("\\s*;.*", "");
        return types.isEmpty()
                ? mediaType.matches(TEXT_TYPES)
                : types.stream().anyMatch(mediaType::startsWith);
    }

    public static boolean acceptsGzip(GatewayRequest request) {
        for (String encoding : request.fields().listValues("accept-encoding")) {
            String normalized = encoding.toLowerCase(Locale.ROOT).replace(" ", "");
            if (normalized.startsWith("gzip") || normalized.startsWith("*")) {
                return !normalized.matches(".*;q=0(\\.0*)?");
            }
        }
        return false;
    }

    /// Updates the response headers for a gzipped body.
    public static void markCompressed(GatewayResponse response) {
        HeaderFields fields = response.fields();
        fields.remove("content-length");
        fields.remove("accept-ranges");
        fields.add("Content-Encoding", "gzip");
        String tag = fields.first("etag");
        if (tag != null && tag.startsWith("\"")) {
            // The content is the same but the bytes differ, so the ETag becomes weak.
            fields.set("ETag", "W/" + tag);
        }
    }
}

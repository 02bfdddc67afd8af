package io.mainstay.head.gateway;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.StaticFileStore.StaticFile;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The status and headers for a static file, after the request's conditions and range (RFC 9110).
///
/// @param start the position of the first byte to send
/// @param length the number of bytes to send
record StaticFileHead(int status, HeaderFields fields, long start, long length) {

    /// A server may ignore a `Range`, and this one ignores a list of ranges.
    private static final Pattern RANGE =
            Pattern.compile("bytes=(?:(\\d{1,18})-(\\d{1,18})?|-(\\d{1,18}))");

    static StaticFileHead of(GatewayRequest request, StaticFile file, long maxAgeMs) {
        String type = contentType(file.name());
        HeaderFields fields = new HeaderFields();
        fields.add("ETag", file.etag());
        fields.add(
                "Cache-Control",
                maxAgeMs == 0 || type.startsWith("text/html")
                        ? "no-cache"
                        : "max-age=" + maxAgeMs / 1_000);
        if (request.fields().all("if-none-match").stream()
                .anyMatch(tags -> tags.equals("*") || tags.contains(file.etag()))) {
            return new StaticFileHead(304, fields, 0, 0);
        }
        fields.add("Content-Type", type);
        fields.add("X-Content-Type-Options", "nosniff");
        fields.add("Accept-Ranges", "bytes");
        long size = file.version().size();
        boolean isGet = request.method().equals("GET");
        Matcher range = RANGE.matcher(String.join(",", request.fields().all("range")));
        if (isGet
                && range.matches()
                && request.fields().all("if-range").stream().allMatch(file.etag()::equals)) {
            return partial(range, size, fields);
        }
        fields.add("Content-Length", Long.toString(size));
        return new StaticFileHead(200, fields, 0, isGet ? size : 0);
    }

    private static StaticFileHead partial(Matcher range, long size, HeaderFields fields) {
        long start =
                range.group(1) == null
                        ? Math.max(0, size - Long.parseLong(range.group(3)))
                        : Long.parseLong(range.group(1));
        long end =
                range.group(2) == null ? size : Math.min(size, Long.parseLong(range.group(2)) + 1);
        if (start >= end) {
            HeaderFields unsatisfied = new HeaderFields();
            unsatisfied.add("Content-Range", "bytes */" + size);
            return new StaticFileHead(416, unsatisfied, 0, 0);
        }
        fields.add("Content-Range", "bytes " + start + "-" + (end - 1) + "/" + size);
        fields.add("Content-Length", Long.toString(end - start));
        return new StaticFileHead(206, fields, start, end - start);
    }

    private static String contentType(String name) {
        String extension = name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
        return switch (extension) {
            case "html", "htm" -> "text/html;charset=UTF-8";
            case "js", "mjs" -> "text/javascript;charset=UTF-8";
            case "css", "csv" -> "text/" + extension + ";charset=UTF-8";
            case "txt", "md" -> "text/plain;charset=UTF-8";
            case "json", "map" -> "application/json";
            case "webmanifest" -> "application/manifest+json";
            case "pdf", "wasm", "xml", "zip" -> "application/" + extension;
            case "avif", "bmp", "gif", "jpeg", "png", "webp" -> "image/" + extension;
            case "jpg" -> "image/jpeg";
            case "svg" -> "image/svg+xml";
            case "ico" -> "image/x-icon";
            case "otf", "ttf", "woff", "woff2" -> "font/" + extension;
            case "mp4", "webm" -> "video/" + extension;
            case "mp3" -> "audio/mpeg";
            default -> "application/octet-stream";
        };
    }
}

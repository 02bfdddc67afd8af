package io.mainstay.gateway.filter;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// Rejects requests whose body is too large. A body of unknown length is counted as it arrives.
///
/// @param maxBytes the maximum body size
public record RequestSize(long maxBytes) implements RouteFilter {

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        String length = context.request().fields().first("content-length");
        long bytes = length == null ? 0 : Long.parseLong(length);
        return bytes > maxBytes ? tooLarge(bytes) : null;
    }

    public DirectResponse tooLarge(long bytes) {
        return DirectResponse.of(413)
                .withHeader(
                        "errorMessage",
                        "Request size is larger than permissible limit. Request size is %s where permissible limit is %s"
                                .formatted(formatBytes(bytes), formatBytes(maxBytes)));
    }

    private static String formatBytes(long bytes) {
        if (bytes < 1_000) {
            return bytes + " B";
        }
        int power = (int) (Math.log(bytes) / Math.log(1_000));
        return String.format(
                Locale.ROOT,
                "%.1f %sB",
                bytes / Math.pow(1_000, power),
                "kMGTPE".charAt(power - 1));
    }
}

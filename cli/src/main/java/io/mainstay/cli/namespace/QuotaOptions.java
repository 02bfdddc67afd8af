package io.mainstay.cli.namespace;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.resource.FieldOption;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.LinkedHashMap;
import java.util.Map;

/// The `--quota` option.
final class QuotaOptions {

    private static final String HELP =
            "Limits topics, partitions, consumer-groups, transactions, jobs, znodes, locks, counters, routes, documents, disk-bytes, redis-bytes or kv-bytes; may be repeated. The limit 'none' removes a quota.";

    /// The same option for declared verbs.
    static final FieldOption FIELD =
            FieldOption.entries("--quota", "KIND=LIMIT", "quotas", QuotaOptions::parseLimits, HELP);

    @Option(names = "--quota", paramLabel = "KIND=LIMIT", description = HELP)
    private Map<String, String> quotas = new LinkedHashMap<>();

    boolean isEmpty() {
        return quotas.isEmpty();
    }

    /// Returns the body of the request that sets these quotas.
    Map<String, Object> body() {
        return Map.of("quotas", parseLimits(quotas));
    }

    private static Object parseLimits(Map<String, String> quotas) {
        Map<String, @Nullable Object> limits = new LinkedHashMap<>();
        quotas.forEach((kind, limit) -> limits.put(kind, parse(kind, limit)));
        return limits;
    }

    private static @Nullable Long parse(String kind, String limit) {
        if (limit.equals("none")) {
            return null;
        }
        if (!limit.matches("\\d{1,18}")) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--quota %s has an invalid limit: '%s' (allowed: 0 or more, or none)"
                            .formatted(kind, limit));
        }
        return Long.valueOf(limit);
    }
}

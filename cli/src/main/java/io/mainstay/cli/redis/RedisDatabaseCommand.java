package io.mainstay.cli.redis;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.QuantityFormatter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// A command about the keys of one database.
abstract class RedisDatabaseCommand extends AdminCommand {

    static final String KEY_HELP = "Name of the key; \\xNN stands for a byte.";

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Option(names = "--db", paramLabel = "NUMBER", description = "The database (default 0).")
    private int database;

    static String path(int database) {
        return "/redis/databases/" + database;
    }

    static String size(@Nullable Object item, String field) {
        return CliJson.member(item, field) instanceof Number bytes
                ? QuantityFormatter.bytes(bytes.longValue())
                : "";
    }

    static String ttl(@Nullable Object key) {
        return CliJson.member(key, "ttlMs") instanceof Number ms
                ? QuantityFormatter.millis(ms.longValue())
                : "none";
    }

    final String path() {
        return path(database);
    }

    final String keyPath(String key) {
        return path() + "/key?name=" + AdminClient.encodeSegment(key);
    }

    /// Follows a route's cursors, and returns its last response with up to `limit` items.
    final Map<Object, Object> readPages(AdminClient client, String path, int limit) {
        if (limit < 1) {
            throw new CliException(ExitCode.USAGE, "--max must be at least 1");
        }
        Map<Object, Object> result = new LinkedHashMap<>();
        List<Object> items = new ArrayList<>();
        for (Object cursor = "0";
                cursor != null && items.size() <= limit;
                cursor = result.remove("cursor")) {
            result.putAll(
                    (Map<?, ?>) Objects.requireNonNull(client.get(path + "&cursor=" + cursor)));
            items.addAll(CliJson.list(result, "items"));
        }
        if (items.size() > limit && !isQuiet()) {
            err().println("mainstay: stopped after " + limit + "; raise --max for more");
        }
        result.put("items", items.subList(0, Math.min(limit, items.size())));
        return result;
    }
}

package io.mainstay.head.redis;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Authorizer;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.GlobPattern;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.KeyspaceStats;
import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// `CONFIG GET` and `CONFIG SET`. The parameters that can be set are replicated, except those of the slow log.
final class ConfigCommands {
    private static final String EVENTS = "notify-keyspace-events";
    private static final String MAX_MEMORY = "maxmemory";
    private static final String POLICY = "maxmemory-policy";
    private static final int MAX_PATTERNS = 256;
    private static final Pattern SIZE = Pattern.compile("(\\d{1,18})([kmg]?)(b?)");

    private ConfigCommands() {}

    static void register(CommandRouter router) {
        router.addDeferred("config|get", -3, ConfigCommands::get);
        router.addDeferred("config|set", -4, ConfigCommands::set);
    }

    private static Map<String, String> fixedParameters(RedisConnection connection) {
        return Map.of(
                "appendonly",
                "yes",
                "appendfsync",
                "always",
                "save",
                "",
                "timeout",
                "0",
                "cluster-enabled",
                InfoCommands.isClusterEnabled(connection) ? "yes" : "no",
                "databases",
                "" + RedisCommands.DATABASES,
                "maxclients",
                "" + connection.head().maxConnections(),
                "port",
                "" + connection.channel().localAddress().getPort(),
                "proto-max-bulk-len",
                "" + connection.maxRequestBytes());
    }

    /// Returns the eviction policy of the selected database.
    static EvictionPolicy policy(RedisConnection connection, KeyspaceStats stats) {
        return stats.databases().stream()
                .filter(
                        database ->
                                database.number() == connection.database()
                                        && database.namespace()
                                                .equals(connection.login().namespace()))
                .map(KeyspaceStats.DatabaseStats::policy)
                .findFirst()
                .orElse(EvictionPolicy.NOEVICTION);
    }

    private static void get(RedisConnection connection, byte[][] args) {
        if (args.length - 2 > MAX_PATTERNS) {
            connection.finish(
                    Replies.error("CONFIG GET accepts at most " + MAX_PATTERNS + " patterns"));
            return;
        }
        List<byte[]> patterns =
                Replies.from(args, 2).stream()
                        .map(pattern -> Bytes.latin1(Replies.keyword(pattern)))
                        .toList();
        KeyspaceSession session = connection.session();
        session.whenCurrent(
                () -> connection.finish(matching(connection, session.description(), patterns)),
                connection::finish);
    }

    private static Reply matching(
            RedisConnection connection, NamespaceDescription namespace, List<byte[]> patterns) {
        KeyspaceStats stats = connection.head().keyspace().localStats();
        Map<String, String> parameters = new TreeMap<>(fixedParameters(connection));
        parameters.putAll(connection.head().slowLog().parameters());
        parameters.put(EVENTS, namespace.keyspaceEvents());
        parameters.put(MAX_MEMORY, Long.toString(stats.maxBytes()));
        parameters.put(POLICY, namespace.evictionPolicy(connection.database()).externalName());
        parameters
                .keySet()
                .removeIf(
                        name ->
                                patterns.stream()
                                        .noneMatch(
                                                pattern ->
                                                        GlobPattern.matches(
                                                                pattern, Bytes.latin1(name))));
        return Replies.map(
                parameters.entrySet().stream()
                        .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
                        .toArray());
    }

    private static void set(RedisConnection connection, byte[][] args) {
        String name = Replies.keyword(args[2]);
        String value = Replies.keyword(args[3]);
        // Spring Session turns on keyspace events with the application's own user.
        Reply denied =
                connection
                        .login()
                        .authorize(
                                name.equals(EVENTS) ? Action.WRITE : Action.OPERATE, "config|set");
        if (denied != null || args.length > 4) {
            connection.finish(
                    denied == null
                            ? failure(name, "Mainstay sets one parameter per command")
                            : denied);
            return;
        }
        switch (name) {
            case EVENTS ->
                    connection
                            .session()
                            .setKeyspaceEvents(Bytes.latin1(args[3]), connection::finish);
            case SlowLog.THRESHOLD, SlowLog.MAX_LENGTH -> setSlowLog(connection, name, args[3]);
            case POLICY -> setPolicy(connection, value);
            case MAX_MEMORY -> setMemoryLimit(connection, value);
            default ->
                    connection.finish(
                            value.equals(fixedParameters(connection).get(name))
                                    ? Reply.OK
                                    : failure(
                                            name,
                                            "Mainstay can set only %s, %s, %s and slowlog-*"
                                                    .formatted(EVENTS, MAX_MEMORY, POLICY)));
        }
    }

    private static void setPolicy(RedisConnection connection, String value) {
        EvictionPolicy policy = EvictionPolicy.ofExternalName(value);
        if (policy == null) {
            connection.finish(
                    failure(
                            POLICY,
                            "argument must be one of "
                                    + Stream.of(EvictionPolicy.values())
                                            .map(EvictionPolicy::externalName)
                                            .toList()));
        } else {
            connection.finishWith(
                    connection
                            .head()
                            .keyspace()
                            .setEvictionPolicy(
                                    connection.login().namespace(), connection.database(), policy));
        }
    }

    private static void setMemoryLimit(RedisConnection connection, String value) {
        if (!requireClusterOperator(connection, MAX_MEMORY)) {
            return;
        }
        Matcher size = SIZE.matcher(value);
        if (size.matches()) {
            double unit =
                    Math.pow(
                            size.group(3).isEmpty() ? 1000 : 1024,
                            List.of("", "k", "m", "g").indexOf(size.group(2)));
            connection.finishWith(
                    connection
                            .head()
                            .keyspace()
                            .setMemoryLimit((long) (Long.parseLong(size.group(1)) * unit)));
        } else {
            connection.finish(failure(MAX_MEMORY, "argument must be a memory value"));
        }
    }

    private static void setSlowLog(RedisConnection connection, String name, byte[] value) {
        if (requireClusterOperator(connection, name)) {
            connection.finish(
                    connection.head().slowLog().set(name, RedisNumbers.parseLong(value))
                                    instanceof String reason
                            ? failure(name, reason)
                            : Reply.OK);
        }
    }

    /// Ends the command and returns false if the user is limited to namespaces.
    private static boolean requireClusterOperator(RedisConnection connection, String parameter) {
        RedisLogin login = connection.login();
        boolean isAllowed = Authorizer.isClusterOperator(login.user());
        if (!isAllowed) {
            AuditLog.denied(
                    login.user().name(),
                    "CONFIG SET " + parameter,
                    "the limit applies to all namespaces");
            connection.finish(login.denial("config|set"));
        }
        return isAllowed;
    }

    private static Reply failure(String parameter, String reason) {
        return Replies.error(
                "CONFIG SET failed (possibly related to argument '%s') - %s"
                        .formatted(parameter, reason));
    }
}

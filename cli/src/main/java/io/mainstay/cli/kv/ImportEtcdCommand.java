package io.mainstay.cli.kv;

import static io.mainstay.cli.kv.JsonServer.json;
import static io.mainstay.cli.kv.JsonServer.number;
import static io.mainstay.cli.kv.JsonServer.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// `mainstay kv import-etcd`
@Command(
        name = "import-etcd",
        description =
                "Copies the keys of a running etcd 3.4 or later, with their revisions and leases.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay kv import-etcd old-etcd:2379 --prefix /service/"})
final class ImportEtcdCommand extends KvImportCommand {
    private static final int LISTED_KEYS = 20_000;

    /// Few enough that the largest values fit in one response.
    private static final int READ_KEYS = 24;

    @Option(
            names = "--etcd-user",
            paramLabel = "ETCD_USER",
            description = "Logs in to etcd, with the password in ETCD_PASSWORD.")
    private @Nullable String user;

    /// Whether each lease that was seen is still alive.
    private final Map<Long, Boolean> leases = new HashMap<>();

    ImportEtcdCommand() {
        super("etcd");
    }

    /// Lists the names first, because etcd scans a whole range for each page of it.
    @Override
    boolean copy(JsonServer source, KvImportWriter writer, AdminClient client) {
        logIn(source);
        long revision =
                number(
                        range(source, start(), end(), Map.of("count_only", true)),
                        "header.revision");
        if (revision == 0) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the response has no revision: is this the client port of etcd?");
        }
        writer.raiseRevision(revision);
        long readCount = 0;
        String from = start();
        Object page;
        do {
            page =
                    range(
                            source,
                            from,
                            end(),
                            Map.of("revision", revision, "keys_only", true, "limit", LISTED_KEYS));
            List<?> names = CliJson.list(page, "kvs");
            for (int i = 0; i < names.size(); i += READ_KEYS) {
                String to =
                        successor(
                                text(names.get(Math.min(i + READ_KEYS, names.size()) - 1), "key"));
                CliJson.list(range(source, from, to, Map.of("revision", revision)), "kvs")
                        .forEach(key -> copyKey(source, writer, key));
                from = to;
            }
            readCount += names.size();
        } while (text(page, "more").equals("true"));
        writer.flush();
        counts.put("lease", leases.values().stream().filter(isAlive -> isAlive).count());
        if (writer.importedCount() < readCount) {
            warnings.add(
                    "skipped "
                            + (readCount - writer.importedCount())
                            + " keys whose leases have expired meanwhile");
        }
        Object changed =
                range(
                        source,
                        start(),
                        end(),
                        Map.of("min_mod_revision", revision + 1, "keys_only", true, "limit", 1));
        return CliJson.list(changed, "kvs").isEmpty() && number(changed, "count") == readCount;
    }

    private void copyKey(JsonServer source, KvImportWriter writer, Object key) {
        long lease = number(key, "lease");
        if (lease == 0 || leases.computeIfAbsent(lease, id -> copyLease(source, writer, id))) {
            writer.addKey(
                    text(key, "key"),
                    text(key, "value"),
                    Map.of(
                            "createRevision",
                            number(key, "create_revision"),
                            "modRevision",
                            number(key, "mod_revision"),
                            "version",
                            number(key, "version"),
                            "lease",
                            lease));
        }
    }

    private boolean copyLease(JsonServer source, KvImportWriter writer, long id) {
        long ttlSeconds =
                number(
                        call(source, "/v3/kv/lease/timetolive", Map.of("ID", "" + id)),
                        "grantedTTL");
        if (ttlSeconds > 0) {
            writer.addLease(id, ttlSeconds * 1_000);
        }
        return ttlSeconds > 0;
    }

    private @Nullable Object range(
            JsonServer source, String from, String to, Map<String, Object> options) {
        Map<String, Object> request = new HashMap<>(options);
        request.put("key", from);
        request.put("range_end", to);
        return call(source, "/v3/kv/range", request);
    }

    private @Nullable Object call(JsonServer source, String path, Object request) {
        JsonServer.Response response = post(source, path, request);
        if (response.status() == 401 && user != null) {
            logIn(source);
            response = post(source, path, request);
        }
        if (response.status() == 404) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the source has no JSON gateway at /v3: it needs etcd 3.4 or later, with enable-grpc-gateway");
        }
        if (response.status() != 200 && response.body().contains("user name is empty")) {
            throw new CliException(
                    ExitCode.AUTH, "etcd requires a login: pass --etcd-user, with ETCD_PASSWORD");
        }
        return json(response);
    }

    private static JsonServer.Response post(JsonServer source, String path, Object request) {
        JsonServer.Response response = source.send("POST", path, request);
        if (response.status() == 400 && response.body().startsWith("CommonName of client")) {
            throw new CliException(
                    ExitCode.AUTH,
                    "etcd's JSON gateway rejects a client certificate with a common name: use one without a CN, and log in with --etcd-user");
        }
        return response;
    }

    private void logIn(JsonServer source) {
        if (user != null) {
            source.setHeader("Authorization", null);
            Object response =
                    json(
                            post(
                                    source,
                                    "/v3/auth/authenticate",
                                    Map.of(
                                            "name",
                                            user,
                                            "password",
                                            System.getenv().getOrDefault("ETCD_PASSWORD", ""))));
            source.setHeader("Authorization", text(response, "token"));
        }
    }

    /// For etcd, a zero byte is both the lowest key and the end of all keys.
    private String start() {
        return prefix.isEmpty()
                ? successor("")
                : Base64.getEncoder().encodeToString(prefix.getBytes(UTF_8));
    }

    private String end() {
        if (prefix.isEmpty()) {
            return successor("");
        }
        // UTF-8 has no byte 0xff, so this cannot overflow.
        byte[] end = prefix.getBytes(UTF_8);
        end[end.length - 1]++;
        return Base64.getEncoder().encodeToString(end);
    }

    private static String successor(String key) {
        byte[] bytes = Base64.getDecoder().decode(key);
        return Base64.getEncoder().encodeToString(Arrays.copyOf(bytes, bytes.length + 1));
    }
}

package io.mainstay.cli.redis;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CaTrustLoader;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.QuantityFormatter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;

/// `mainstay redis import`
@Command(
        name = "import",
        description = {
            "Copies the keys of a running Redis or Valkey, with their TTLs and the consumer groups of streams. Stop its writers first.",
            "The password is read from REDISCLI_AUTH. Nothing is changed in the source."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay redis import redis.example.com:6379",
            "  mainstay redis import rediss://redis.example.com --db 3=0 --match 'stock:*' --namespace shop"
        })
final class ImportRedisCommand extends AdminCommand {

    private static final int DEFAULT_PORT = 6379;
    private static final Pattern ADDRESS =
            Pattern.compile("(?:rediss?://)?([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?");
    private static final Pattern FIELD_TTLS =
            Pattern.compile("(subexpiry|keys_with_volatile_items)=[1-9]");
    private static final String CHANGES = "rdb_changes_since_last_save";
    private static final String LAST_SAVE = "rdb_last_save_time";

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(
            paramLabel = "HOST:PORT",
            description = "Address of the source; with rediss:// for TLS.")
    private String address = "";

    @Option(
            names = "--db",
            paramLabel = "NUMBER[=NUMBER]",
            description =
                    "Copies only this database, optionally into another one. Repeatable. Default: all that have keys.")
    private List<String> databases = new ArrayList<>();

    @Option(
            names = "--match",
            paramLabel = "PATTERN",
            description = "Copies only the keys that match this glob pattern.")
    private String pattern = "*";

    @Option(
            names = "--redis-user",
            paramLabel = "REDIS_USER",
            description = "The ACL user in the source.")
    private @Nullable String user;

    @Option(
            names = "--redis-ca",
            paramLabel = "FILE",
            description = "Uses TLS, and trusts this CA for the source.")
    private @Nullable String caFile;

    @Option(
            names = "--merge",
            description =
                    "Imports into databases that have keys. Keys with the same name are overwritten, and the others stay.")
    private boolean merge;

    @Option(
            names = "--skip-existing",
            description =
                    "Imports into databases that have keys, while applications use them. Existing keys stay unchanged, and each new key appears atomically.")
    private boolean skipExisting;

    @Option(
            names = "--allow-writers",
            description =
                    "Accepts writes to the source during the import. The result may be inconsistent: use it for trial runs and caches.")
    private boolean allowWriters;

    private final RedisImportReport report = new RedisImportReport();
    private String outcome = "nothing was imported";

    @Override
    protected int run(AdminClient client) {
        Matcher parts = ADDRESS.matcher(address);
        require(
                parts.matches(),
                ExitCode.USAGE,
                "the source must be HOST:PORT or rediss://HOST:PORT, without a password or a database");
        require(
                !merge || !skipExisting,
                ExitCode.USAGE,
                "--merge and --skip-existing are mutually exclusive");
        try (Socket socket = new Socket()) {
            int port = parts.group(2) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(2));
            RedisSourceConnection source =
                    new RedisSourceConnection(socket, parts.group(1), port, tls());
            authenticate(source);
            copy(source, client);
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    outcome
                            + ": cannot read from "
                            + address
                            + ": "
                            + e.getMessage()
                            + (isHandshakeFailure(e)
                                    ? "; give the source's CA with --redis-ca"
                                    : ""),
                    e);
        } catch (CliException e) {
            throw new CliException(e.exitCode(), outcome + ": " + e.getMessage(), e);
        }
        report.warnings.forEach(warning -> warnOrConfirm(true, warning));
        String summary =
                "copied "
                        + QuantityFormatter.plural(report.copiedKeys, "key")
                        + (skipExisting ? "; kept " + report.keptKeys + " existing" : "");
        require(
                report.failedKeys == 0,
                ExitCode.FAILED,
                summary + ", but could not copy " + report.failedKeys + ":" + report.failures);
        printResult(
                skipExisting
                        ? Map.of("copied", report.copiedKeys, "kept", report.keptKeys)
                        : Map.of("copied", report.copiedKeys),
                summary);
        return ExitCode.OK;
    }

    private static boolean isHandshakeFailure(Exception e) {
        return e instanceof SSLHandshakeException || e.getCause() instanceof SSLHandshakeException;
    }

    private @Nullable SSLSocketFactory tls() {
        if (caFile != null) {
            return CaTrustLoader.load("--redis-ca", caFile).getSocketFactory();
        }
        return address.startsWith("rediss://")
                ? (SSLSocketFactory) SSLSocketFactory.getDefault()
                : null;
    }

    private void authenticate(RedisSourceConnection source) {
        String password = utf8(System.getenv().getOrDefault("REDISCLI_AUTH", ""));
        if (user != null) {
            source.call("AUTH", utf8(user), password).check();
        } else if (!password.isEmpty()) {
            source.call("AUTH", password).check();
        }
    }

    private void copy(RedisSourceConnection source, AdminClient client) {
        Map<String, String> info = source.info();
        checkSource(info);
        if (skipExisting && info.get("mainstay_namespace") instanceof String home) {
            requireSameNamespace(home, client);
        }
        Map<Integer, RedisImportTarget> targets = new TreeMap<>();
        selectDatabases(info)
                .forEach(
                        (from, to) -> {
                            RedisImportTarget target = new RedisImportTarget(client, to);
                            require(
                                    merge || skipExisting || target.initialKeys() == 0,
                                    ExitCode.CONFLICT,
                                    "database "
                                            + to
                                            + " already has keys. Pass --merge to overwrite those with the same name, or --skip-existing to keep them");
                            targets.put(from, target);
                        });
        outcome =
                skipExisting
                        ? "the import is incomplete; run it again"
                        : "the import is incomplete; run it again with --merge before you start applications";
        targets.forEach(
                (from, target) -> {
                    source.call("SELECT", from).check();
                    new RedisDatabaseCopier(
                                    source,
                                    target,
                                    report,
                                    FIELD_TTLS.matcher(info.getOrDefault("db" + from, "")).find(),
                                    skipExisting)
                            .copy(utf8(pattern));
                });
        targets.values().forEach(RedisImportTarget::checkEvictions);
        if (!allowWriters) {
            checkUnchanged(info, source.info());
        }
    }

    private void checkSource(Map<String, String> info) {
        // Copying a key onto itself would delete it before it has been read completely.
        require(
                !merge || !info.containsKey("mainstay_version"),
                ExitCode.USAGE,
                "the source is a Mainstay node, which --merge does not support; use --skip-existing");
        require(
                !info.containsKey("sentinel_masters"),
                ExitCode.USAGE,
                "the source is a Sentinel; give the address of its master");
        require(
                !"1".equals(info.get("loading")) && !"down".equals(info.get("master_link_status")),
                ExitCode.FAILED,
                "the source is still loading, or is a replica without its master");
        if (!info.getOrDefault("number_of_libraries", "0").equals("0")) {
            report.warnings.add("functions are not copied; use FUNCTION DUMP and FUNCTION RESTORE");
        }
        if ("1".equals(info.get("cluster_enabled"))) {
            report.warnings.add(
                    "the source is one node of a cluster; import each of the other masters with --merge");
        }
    }

    /// The login selects the namespace of a Mainstay source, whereas `--namespace` selects the target.
    private void requireSameNamespace(String home, AdminClient client) {
        Object target =
                namespace.selected() instanceof String selected
                        ? selected
                        : CliJson.member(client.get("/session"), "home");
        require(
                home.equals(target),
                ExitCode.USAGE,
                "the login at the source reads the namespace '%s', but the target is '%s'. Give a --redis-user whose home is '%2$s'"
                        .formatted(home, target));
    }

    private Map<Integer, Integer> selectDatabases(Map<String, String> info) {
        List<String> selected =
                databases.isEmpty()
                        ? info.keySet().stream()
                                .filter(field -> field.matches("db\\d+"))
                                .map(field -> field.substring(2))
                                .toList()
                        : databases;
        Map<Integer, Integer> mapping = new TreeMap<>();
        for (String entry : selected) {
            require(
                    entry.matches("\\d{1,9}(=\\d{1,9})?"),
                    ExitCode.USAGE,
                    "--db must look like 3 or 3=0");
            List<Integer> pair = Arrays.stream(entry.split("=")).map(Integer::valueOf).toList();
            require(
                    !mapping.containsKey(pair.getFirst()) && !mapping.containsValue(pair.getLast()),
                    ExitCode.USAGE,
                    "--db " + entry + " repeats a database");
            mapping.put(pair.getFirst(), pair.getLast());
        }
        return mapping;
    }

    /// Compares Redis's count of changes, which ignores expiry and restarts at each save.
    private void checkUnchanged(Map<String, String> before, Map<String, String> after) {
        boolean saved = !Objects.equals(before.get(LAST_SAVE), after.get(LAST_SAVE));
        require(
                after.getOrDefault(CHANGES, "0")
                        .equals(saved ? "0" : before.getOrDefault(CHANGES, "0")),
                ExitCode.CONFLICT,
                "the source changed while it was read. Stop its clients, or pass --allow-writers");
        if (saved || !after.containsKey(CHANGES)) {
            report.warnings.add("could not verify that no client wrote to the source meanwhile");
        }
    }

    private static String utf8(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static void require(boolean condition, int exitCode, String message) {
        if (!condition) {
            throw new CliException(exitCode, message);
        }
    }
}

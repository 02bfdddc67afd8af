package io.mainstay.cli.kv;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CaTrustLoader;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.QuantityFormatter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// The options and steps that the imports from etcd and Consul share.
abstract class KvImportCommand extends AdminCommand {
    @Mixin NamespaceOption namespace = new NamespaceOption();

    @Parameters(paramLabel = "URL", description = "HOST:PORT or the URL of the source.")
    private String address = "";

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Copies only the keys that start with this.")
    String prefix = "";

    @Option(
            names = "--merge",
            description = "Allows existing keys, and overwrites those with the same name.")
    private boolean merge;

    @Option(
            names = "--allow-writers",
            description = "Succeeds even if the source changes meanwhile, as in a trial run.")
    private boolean allowWriters;

    @Option(
            names = "--source-ca",
            paramLabel = "FILE",
            description = "PEM file with the CA of the source; enables TLS.")
    private @Nullable String ca;

    @Option(
            names = "--source-keystore",
            paramLabel = "FILE",
            description =
                    "PKCS #12 file with a client certificate, and its password in SOURCE_KEYSTORE_PASSWORD. Needs --source-ca.")
    private @Nullable Path keystore;

    /// The counts of the result, by what was copied.
    final Map<String, Long> counts = new TreeMap<>();

    final List<String> warnings = new ArrayList<>();
    private final String store;

    KvImportCommand(String store) {
        this.store = store;
    }

    /// Copies and flushes everything. Returns whether the source's keys are unchanged since the start.
    abstract boolean copy(JsonServer source, KvImportWriter writer, AdminClient client);

    @Override
    protected final int run(AdminClient client) {
        long existing =
                JsonServer.number(
                        client.get(
                                "/kv/keys?pageSize=1&store="
                                        + store
                                        + "&prefix="
                                        + AdminClient.encodeSegment(prefix.replace("\\", "\\x5c"))),
                        "total");
        if (existing > 0 && !merge) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "the store already has %s. Delete those of a trial run, or pass --merge to overwrite those with the same name"
                            .formatted(QuantityFormatter.groupedPlural(existing, "key")));
        }
        KvImportWriter writer = new KvImportWriter(client, store);
        JsonServer source = new JsonServer(address, sourceTls());
        try {
            if (!copy(source, writer, client) && !allowWriters) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "the source changed while it was read. Stop its clients and let their leases expire, or pass --allow-writers");
            }
        } catch (CliException failure) {
            throw new CliException(
                    failure.exitCode(),
                    failure.getMessage()
                            + (writer.hasStarted()
                                    ? "\nthe import is incomplete; delete the copied keys and run it again before you start applications"
                                    : "\nnothing was imported"),
                    failure);
        }
        counts.put("key", writer.importedCount());
        Map<String, Object> result =
                new TreeMap<>(Map.of("revision", writer.revision(), "warnings", warnings));
        List<String> copied = new ArrayList<>();
        counts.forEach(
                (noun, count) -> {
                    result.put(noun + "s", count);
                    copied.add(QuantityFormatter.groupedPlural(count, noun));
                });
        printWarnings(result);
        printResult(
                result,
                "copied " + String.join(" and ", copied) + " at revision " + writer.revision());
        return ExitCode.OK;
    }

    private @Nullable SSLContext sourceTls() {
        if (ca == null && keystore != null) {
            throw new CliException(ExitCode.USAGE, "--source-keystore needs --source-ca");
        }
        return ca == null ? null : CaTrustLoader.load("--source-ca", ca, clientKeys());
    }

    private KeyManager[] clientKeys() {
        if (keystore == null) {
            return new KeyManager[0];
        }
        char[] password =
                System.getenv().getOrDefault("SOURCE_KEYSTORE_PASSWORD", "").toCharArray();
        try {
            KeyManagerFactory keys =
                    KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(KeyStore.getInstance(keystore.toFile(), password), password);
            return keys.getKeyManagers();
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "cannot read --source-keystore " + keystore + ": " + e.getMessage(),
                    e);
        }
    }
}

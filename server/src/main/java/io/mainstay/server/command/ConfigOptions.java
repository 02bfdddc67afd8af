package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.ResolvedConfig;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/// The command-line options that select or override the configuration.
final class ConfigOptions {

    private static final Path DEFAULT_FILE = Path.of("mainstay.yaml");

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory of the node; the same as -X data.dir=DIR.")
    private @Nullable String data;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:MAINSTAY_CONFIG}",
            description = "YAML file (MAINSTAY_CONFIG; default ./mainstay.yaml, if it exists).")
    private @Nullable Path file;

    @Option(
            names = "--join",
            paramLabel = "HOST:PORT",
            description =
                    "Any node of the cluster to join with an empty data directory; the same as -X cluster.join=HOST:PORT.")
    private @Nullable String join;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description =
                    "Join token printed by 'mainstay cluster invite'; the same as -X cluster.token=TOKEN.")
    private @Nullable String token;

    @Option(
            names = "-X",
            paramLabel = "KEY=VALUE",
            description = "Sets one key; overrides the environment and the file. May be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    /// Sets a key as `-X` does, for a command-specific flag.
    void set(String key, String value) {
        settings.put(key, value);
    }

    NodeConfig load() {
        try {
            return ConfigLoader.load(chosenFile(), flags(), System.getenv());
        } catch (ConfigException invalid) {
            throw new CliException(ExitCode.USAGE, String.valueOf(invalid.getMessage()), invalid);
        }
    }

    /// Like [#load], with another data directory.
    NodeConfig loadFor(Path directory) {
        data = directory.toString();
        return load();
    }

    ResolvedConfig resolve() {
        try {
            return ConfigLoader.resolve(chosenFile(), flags(), System.getenv());
        } catch (ConfigException invalid) {
            throw new CliException(ExitCode.USAGE, String.valueOf(invalid.getMessage()), invalid);
        }
    }

    private @Nullable Path chosenFile() {
        return file != null ? file : Files.exists(DEFAULT_FILE) ? DEFAULT_FILE : null;
    }

    private Map<String, String> flags() {
        Map<String, String> flags = new LinkedHashMap<>(settings);
        if (data != null) {
            flags.put("data.dir", data);
        }
        if (join != null) {
            flags.put("cluster.join", join);
        }
        if (token != null) {
            flags.put("cluster.token", token);
        }
        return flags;
    }
}

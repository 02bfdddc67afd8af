package io.mainstay.server.config;

import io.mainstay.platform.Disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The settings that `mainstay migrate --apply` keeps in a node's data directory. They replace only defaults.
public final class StoredSettings {
    public static final String FILE = "stored-settings.yaml";

    /// The keys that a plan can have. An admin of the API does not control the machine, so none of them
    /// names a file, or loosens the rules for logins, TLS or outgoing calls.
    private static final Pattern STORABLE =
            Pattern.compile(
                    String.join(
                            "|",
                            "(nacos|eureka|spring-config|redis|amqp|rabbitmq|kafka)\\.(port|enabled)",
                            "(rocketmq|rocketmq-broker|zookeeper|openwire|seata)\\.(port|enabled)",
                            "documents\\.git\\.(uri|username|password|default-label|labels|search-paths)",
                            "spring-config\\.(bus-destination|service)",
                            "seata\\.registry\\.(types|cluster|nacos-service|nacos-namespace)",
                            "(consul|etcd)\\.(port|enabled)",
                            "consul\\.datacenter",
                            "redis\\.max-connections",
                            "amqp\\.(message-max-bytes|channel-max|consumer-timeout-ms)",
                            "rocketmq\\.(create-topics|delay-levels|max-pull-messages)",
                            "rocketmq\\.transaction-(timeout-ms|check-interval-ms|max-checks)",
                            "kafka\\.(create-topics|partitions|topic-defaults|transaction-max-timeout-ms|request-max-bytes)",
                            "zookeeper\\.max-connections-per-address",
                            "coordination\\.(min|max)-session-ms"));

    private StoredSettings() {}

    public static boolean isStorable(String key) {
        return STORABLE.matcher(key).matches();
    }

    static Path file(ResolvedConfig config) {
        return Path.of(config.text("data.dir"), FILE);
    }

    /// Returns no settings for a data directory that is missing, or belongs to another user.
    public static SortedMap<String, String> read(ResolvedConfig config) throws ConfigException {
        SortedMap<String, String> settings = new TreeMap<>();
        List<ConfigProblem> problems = new ArrayList<>();
        if (Files.exists(file(config))) {
            YamlConfigReader.read(
                    file(config),
                    (key, text, origin) -> {
                        if (isStorable(key)) {
                            settings.put(key, text);
                        } else {
                            problems.add(
                                    new ConfigProblem(
                                            key,
                                            origin,
                                            key + " belongs in the configuration file"));
                        }
                    },
                    problems);
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return settings;
    }

    /// Replaces the file atomically. Durable on return.
    public static void write(Disk disk, SortedMap<String, String> settings) throws IOException {
        StringBuilder text = new StringBuilder("# Written by 'mainstay migrate --apply'.\n");
        settings.forEach(
                (key, value) -> text.append(key).append(": ").append(quote(value)).append('\n'));
        String temporary = FILE + ".tmp";
        try (Disk.File file = disk.open(temporary, true)) {
            file.truncate(0);
            file.write(StandardCharsets.UTF_8.encode(text.toString()), 0);
            file.sync();
        }
        disk.rename(temporary, FILE);
        disk.syncDirectory("");
    }

    /// Escapes all but printable ASCII, because YAML forbids or folds some other characters.
    private static String quote(String value) {
        return value.codePoints()
                .mapToObj(
                        c ->
                                c < ' ' || c > '~' || c == '"' || c == '\\'
                                        ? "\\U%08x".formatted(c)
                                        : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }
}

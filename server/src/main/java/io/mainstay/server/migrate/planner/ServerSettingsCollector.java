package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.ComposeVariables;
import io.mainstay.server.migrate.project.Dockerfile;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.ProjectFiles;
import io.mainstay.server.migrate.project.ShellWords;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Collects the settings of a server from its files, its environment and its command line, in that
/// order of precedence from low to high.
final class ServerSettingsCollector {
    private static final String CONFIG_FILE =
            ".*\\.(conf|config|cfg|properties|json|ya?ml|xml|acl|hcl)|enabled_plugins";

    private static final Pattern BROKER_KEY =
            Pattern.compile("(?m)^\\h*(broker\\.id|node\\.id|log\\.(dirs?|retention))\\b");

    /// @param name as written
    record ServerSetting(String source, String name, String value) {
        @Override
        public String toString() {
            return name;
        }
    }

    private final PlanDraft draft;
    private final Middleware server;

    /// By the name in lower case, without separators and the server's prefix for variables.
    private final Map<String, ServerSetting> settings = new TreeMap<>();

    private ServerSettingsCollector(PlanDraft draft, Middleware server) {
        this.draft = draft;
        this.server = server;
    }

    /// Plans the settings of a server's Compose services, or without any, of the files with its usual names.
    static void plan(PlanDraft draft, Middleware server, List<ComposeService> services) {
        Set<Path> unused = new TreeSet<>(draft.files.named(server.fileRegex));
        // Other programs have a server.properties too.
        unused.removeIf(
                file ->
                        server == Middleware.KAFKA
                                && !BROKER_KEY.matcher(draft.files.text(file)).find());
        for (ComposeService service : services) {
            ServerSettingsCollector collector = new ServerSettingsCollector(draft, server);
            for (Path file : collector.filesOf(service)) {
                unused.remove(file);
                collector.readFile(file);
            }
            collector.readService(service);
            ServerSettingsMapper.map(
                    draft, server, "service " + service.name(), collector.settings);
        }
        for (Path file : unused) {
            if (services.isEmpty()) {
                ServerSettingsCollector collector = new ServerSettingsCollector(draft, server);
                collector.readFile(file);
                if (server == Middleware.REDIS && !draft.merged.contains(server)) {
                    // The files may belong to separate servers, of which only one evicts.
                    draft.claim(
                            "whether Redis evicts",
                            ServerSettingsMapper.isEvicting(collector.settings),
                            draft.files.name(file));
                }
                ServerSettingsMapper.map(draft, server, draft.files.name(file), collector.settings);
            } else {
                draft.report.add(
                        Section.NOT_MOVED,
                        "Files that no Compose service uses",
                        draft.files.name(file));
            }
        }
    }

    private Set<Path> filesOf(ComposeService service) {
        Set<Path> found = new TreeSet<>();
        service.mounts().forEach((path, target) -> found.addAll(mountedFiles(path, target)));
        if (service.buildContext() instanceof Path context) {
            found.addAll(filesBelow(context, server.fileRegex));
            draft.report.add(
                    Section.NOT_MOVED, "RUN instructions in the Dockerfiles of", service.name());
        } else if (server == Middleware.REDIS
                && isOfficialRedis(service)
                && service.command().stream()
                        .noneMatch(word -> word.contains("/") || word.endsWith(".conf"))) {
            // The official image reads only a file that its command names.
            found.clear();
        }
        for (String attribute : List.of("configs", "secrets")) {
            service.list(attribute, "source").forEach(name -> reportUnread(attribute + "." + name));
        }
        if (found.isEmpty()) {
            service.command().stream()
                    .filter(word -> word.endsWith(".conf"))
                    .forEach(this::reportUnread);
        }
        return found;
    }

    /// That image takes no settings from variables. Valkey's takes only `VALKEY_EXTRA_FLAGS`.
    private boolean isOfficialRedis(ComposeService service) {
        String base = service.dockerfile(draft.files).baseImage();
        String image = base.isEmpty() ? service.image() : base;
        return !Middleware.ofImage(image).isEmpty() && !image.contains("bitnami");
    }

    private List<Path> mountedFiles(Path path, String target) {
        if (draft.files.contains(path)) {
            return List.of(path);
        }
        boolean isData =
                target.matches(
                        "(?i).*/(data|datalog|store|logs?|var/lib|localtime|timezone)(/[^.]*)?");
        List<Path> found = filesBelow(path, isData ? server.fileRegex : CONFIG_FILE);
        if (found.isEmpty() && !isData) {
            reportUnread(ComposeVariables.withPlaceholders(draft.files.name(path)));
        }
        return found;
    }

    private List<Path> filesBelow(Path directory, String nameRegex) {
        return directory.startsWith(draft.files.root())
                ? draft.files.named(nameRegex).stream()
                        .filter(file -> file.startsWith(directory))
                        .toList()
                : List.of();
    }

    private void readFile(Path file) {
        String name = ProjectFiles.lowerName(file);
        String source = draft.files.name(file);
        if (server == Middleware.RABBITMQ && name.endsWith(".json")) {
            RabbitDefinitionsPlanner.plan(draft, file);
            return;
        }
        draft.replaced.add(server);
        if (!name.matches(".*\\.(conf|cfg|properties)")
                || name.contains("jaas")
                || server == Middleware.SEATA) {
            reportUnread(source);
        } else if (server == Middleware.REDIS) {
            readRedisFile(file, source);
        } else {
            draft.files
                    .properties(file)
                    .forEach(
                            (key, value) ->
                                    put(
                                            source,
                                            key,
                                            server == Middleware.RABBITMQ
                                                    ? rabbitValue(value)
                                                    : value));
        }
    }

    private static String rabbitValue(String value) {
        return value.startsWith("'")
                ? ShellWords.split(value).getFirst()
                : value.replaceFirst("\\s*#.*", "");
    }

    private void readRedisFile(Path file, String source) {
        List<String> lines = draft.files.text(file).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            List<String> words = ShellWords.split(lines.get(i));
            if (words.isEmpty() || words.getFirst().startsWith("#")) {
                continue;
            }
            if (words.size() < 2
                    || !words.getFirst().matches("[\\w.-]+")
                    || (words.size() > 2
                            && words.getFirst().matches("(?i)requirepass|port|maxmemory"))) {
                throw draft.files.invalid(
                        file, i + 1, "expected a directive of Redis and its value");
            }
            put(
                    source,
                    words.getFirst().toLowerCase(Locale.ROOT),
                    String.join(" ", words.subList(1, words.size())));
        }
    }

    private void readService(ComposeService service) {
        String source = "service " + service.name();
        Dockerfile image = service.dockerfile(draft.files);
        List<String> words = new ArrayList<>(service.command(image));
        Map<String, String> variables = new TreeMap<>(image.environment());
        variables.putAll(service.environment());
        variables.forEach(
                (name, value) -> {
                    if (server != Middleware.REDIS) {
                        put(source, name, value);
                    } else if (isOfficialRedis(service) && !name.equals("VALKEY_EXTRA_FLAGS")) {
                        draft.notMoved(source, name);
                    } else if (name.endsWith("_EXTRA_FLAGS") || name.equals("REDIS_ARGS")) {
                        words.addAll(ShellWords.split(value));
                    } else {
                        put(source, name, value);
                    }
                });
        if (server == Middleware.REDIS) {
            // Redis also takes a name and its value in one argument.
            words.replaceAll(
                    word -> word.replaceFirst("^(--[\\w-]+)\\s+(['\"]?)(.*)\\2$", "$1=$3"));
        }
        if (server == Middleware.CONSUL || server == Middleware.ETCD) {
            // Go's flags may have one dash.
            words.replaceAll(word -> word.replaceFirst("^-(?=[a-z])", "--"));
        }
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            if (word.matches("(--|-D)?[\\w.-]+=.*")) {
                put(
                        source,
                        word.replaceAll("^--|^-D|=.*", ""),
                        word.substring(word.indexOf('=') + 1));
            } else if (word.startsWith("--") && !word.matches("--(override|set)")) {
                boolean hasValue = i + 1 < words.size() && !words.get(i + 1).startsWith("--");
                put(source, word.substring(2), hasValue ? words.get(++i) : "");
            } else if (!ComposeVariables.isResolved(word)) {
                draft.report.addRisk(
                        "The arguments of %s have variables without a value, which may hold any setting. Pass --set NAME=VALUE"
                                .formatted(source),
                        ComposeVariables.firstUnset(word));
            }
        }
    }

    private void put(String source, String name, String value) {
        String key =
                name.toLowerCase(Locale.ROOT)
                        .replaceFirst(
                                "^(kafka_cfg|kafka|rabbitmq|redis|valkey|zookeeper|zoo|seata|consul|etcd)_",
                                "")
                        .replaceAll("[^a-z0-9]", "");
        // Consul combines the fragments of all its -hcl options.
        String earlier =
                key.equals("hcl") && settings.get(key) instanceof ServerSetting fragment
                        ? fragment.value() + "\n"
                        : "";
        settings.put(key, new ServerSetting(source, name, earlier + value));
    }

    private void reportUnread(String name) {
        draft.logins.onUnreadSettings(server);
        String heading =
                "Files of "
                        + server.title
                        + " that are missing from the project or have no equivalent";
        if (name.matches("(?i).*(plugins|\\.ez|\\.sock|log(back|4j)[^/]*)")) {
            draft.report.add(Section.NOT_MOVED, heading, name);
        } else {
            draft.report.addRisk(heading + " may affect retention, eviction or access", name);
        }
    }
}

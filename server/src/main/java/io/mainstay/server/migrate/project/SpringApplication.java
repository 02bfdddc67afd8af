package io.mainstay.server.migrate.project;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.file.SpringEnvironment;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The configuration of one Spring application: its own files, and the documents that it loads from
/// a configuration server.
public final class SpringApplication {
    private static final String INACTIVE_PROFILES =
            "Settings of the profiles that are not active (see --profile)";
    private static final Pattern FILE =
            Pattern.compile("(bootstrap|application)(?:-(.+))?\\.(ya?ml|properties)");
    private static final Pattern MAVEN_TOKEN = Pattern.compile("@([\\w.-]+)@");

    private static final Comparator<Path> ASCENDING_PRECEDENCE =
            Comparator.comparing(
                            (Path file) -> ProjectFiles.lowerName(file).startsWith("application"))
                    .thenComparing(Path::getNameCount)
                    .thenComparing(file -> ProjectFiles.lowerName(file).endsWith(".properties"));

    private final Path module;
    private final Map<String, String> variables;
    private final MigrationReport report;
    private final List<List<PropertyEntry>> documents = new ArrayList<>();
    private final IdentityHashMap<List<PropertyEntry>, String> origins = new IdentityHashMap<>();
    private final Set<String> unreadSources = new TreeSet<>();
    private SpringEnvironment environment;

    /// Returns the configuration files of each application, by the directory of its module.
    public static Map<Path, List<Path>> find(ProjectFiles files) {
        Map<Path, List<Path>> modules = new TreeMap<>();
        for (Path file : files.named(FILE.pattern())) {
            String directory = ProjectFiles.directoryOf(file).toString();
            String module = directory.replaceFirst("/src/main/resources(/config)?$", "");
            if (!module.equals(directory) && !files.name(Path.of(module)).contains("src/main/")) {
                modules.computeIfAbsent(Path.of(module), _ -> new ArrayList<>()).add(file);
            }
        }
        return modules;
    }

    /// @param variables the environment and the arguments of the application
    public SpringApplication(
            Path module,
            List<Path> ownFiles,
            Map<String, String> variables,
            ProjectFiles files,
            BuildModules builds,
            MigrationReport report) {
        this.module = module;
        this.variables = new TreeMap<>(variables);
        this.report = report;
        environment = new SpringEnvironment(documents, variables);
        loadFiles(ownFiles.stream().sorted(ASCENDING_PRECEDENCE).toList(), files, builds);
    }

    private void loadFiles(List<Path> ordered, ProjectFiles files, BuildModules builds) {
        Set<Path> loaded = new HashSet<>();
        Consumer<Path> load =
                file -> {
                    try {
                        if (loaded.add(file)) {
                            add(
                                    files.name(file),
                                    builds.filter(module, files.text(file), variables),
                                    ProjectFiles.lowerName(file).endsWith(".properties"));
                        }
                    } catch (PropertyFileException e) {
                        throw files.invalid(file, e);
                    }
                };
        ordered.stream().filter(file -> profileOf(file).isEmpty()).forEach(load);
        // Later files cannot select other profiles.
        String declared = value("spring.profiles.active");
        if (!declared.isEmpty()) {
            this.variables.put("spring.profiles.active", declared);
        }
        for (String profile : profiles()) {
            ordered.stream()
                    .filter(file -> profileOf(file).equalsIgnoreCase(profile))
                    .forEach(load);
        }
        for (String location : imports()) {
            String resource = "src/main/resources/" + location.replaceFirst("^classpath:", "");
            Path file =
                    builds.closure(module).stream()
                            .map(each -> each.resolve(resource).normalize())
                            .filter(files::contains)
                            .findFirst()
                            .orElse(null);
            if (file != null) {
                load.accept(file);
            } else if (!location.matches("(nacos|configserver|consul):.*")) {
                addUnreadSource(location.replaceFirst("//[^/]*@", "//"));
            }
        }
        ordered.stream()
                .filter(file -> !loaded.contains(file))
                .forEach(file -> report.add(Section.NOT_MOVED, INACTIVE_PROFILES, profileOf(file)));
    }

    private static String profileOf(Path file) {
        return FILE.matcher(ProjectFiles.lowerName(file)).replaceFirst("$2");
    }

    /// Adds a file or document that overrides the earlier ones.
    public void add(String origin, String text, boolean isProperties) throws PropertyFileException {
        for (List<PropertyEntry> document : ProjectFiles.parse(text, isProperties)) {
            documents.add(document);
            origins.put(document, origin);
        }
        List<String> known = environment.profileProblems();
        environment = new SpringEnvironment(documents, variables);
        for (List<PropertyEntry> document : documents) {
            if (!environment.activeDocuments().contains(document)) {
                document.stream()
                        .filter(
                                entry ->
                                        SpringEnvironment.normalize(entry.key())
                                                .matches(
                                                        "spring\\.(profiles|config\\.activate\\.onprofile)"))
                        .forEach(
                                entry ->
                                        report.add(
                                                Section.NOT_MOVED,
                                                INACTIVE_PROFILES,
                                                entry.value()));
            }
        }
        environment.profileProblems().stream()
                .filter(problem -> !known.contains(problem))
                .forEach(problem -> report.add(Section.QUESTIONS, origin + ": " + problem));
    }

    /// Records configuration that the application loads, but that could not be read.
    public void addUnreadSource(String source) {
        unreadSources.add(source);
    }

    public Set<String> unreadSources() {
        return unreadSources;
    }

    public Path module() {
        return module;
    }

    /// Returns `spring.application.name`, or else the name of the module.
    public String name() {
        return valueOr(String.valueOf(module.getFileName()), "spring.application.name");
    }

    public List<String> profiles() {
        return environment.profiles();
    }

    public Map<String, String> variables() {
        return variables;
    }

    public SpringEnvironment environment() {
        return environment;
    }

    /// Returns the file or document that one of the environment's documents is from.
    public String originOf(List<PropertyEntry> document) {
        return origins.getOrDefault(document, "");
    }

    /// Returns whether a file or a variable sets a key at or below the prefix.
    public boolean has(String prefix) {
        return !environment.keys(prefix).isEmpty() || hasVariable(prefix);
    }

    public boolean hasVariable(String prefix) {
        String start = SpringEnvironment.normalize(prefix) + ".";
        return variables.keySet().stream()
                .anyMatch(
                        name ->
                                (SpringEnvironment.normalize(name.replace('_', '.')) + ".")
                                        .startsWith(start));
    }

    /// Returns the value of the first key that has one, or an empty string. A placeholder without a
    /// value becomes a question of the report.
    public String value(String... keys) {
        return valueOr("", keys);
    }

    public String valueOr(String defaultValue, String... keys) {
        for (String key : keys) {
            try {
                String value = environment.value(key);
                if (MAVEN_TOKEN.matcher(value).matches()) {
                    value = environment.resolve(MAVEN_TOKEN.matcher(value).replaceFirst("\\${$1}"));
                }
                if (!value.isEmpty()) {
                    return value;
                }
            } catch (BadClauseException unresolved) {
                ask(key, unresolved);
            }
        }
        return defaultValue;
    }

    /// Returns the locations in `spring.config.import` of all active documents, without `optional:`.
    public List<String> imports() {
        List<String> values = new ArrayList<>();
        for (List<PropertyEntry> document : environment.activeDocuments()) {
            for (PropertyEntry entry : document) {
                if (SpringEnvironment.normalize(entry.key())
                        .matches("spring\\.config\\.import\\d*")) {
                    try {
                        values.add(environment.resolve(entry.value()));
                    } catch (BadClauseException unresolved) {
                        ask(entry.key(), unresolved);
                    }
                }
            }
        }
        values.add(value("spring.config.import"));
        return values.stream()
                .flatMap(value -> Stream.of(value.split("[,;](?!\\s*https?:)")))
                .map(location -> location.strip().replaceFirst("^optional:", ""))
                .filter(location -> !location.isEmpty())
                .distinct()
                .toList();
    }

    private void ask(String key, BadClauseException unresolved) {
        report.add(
                Section.QUESTIONS,
                unresolved.getMessage() + ". Used by",
                key + " of " + module.getFileName());
    }
}

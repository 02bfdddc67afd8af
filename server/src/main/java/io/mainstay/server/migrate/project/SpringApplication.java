package io.mainstay.server.migrate.project;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.file.SpringEnvironment;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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

    private final Path module;
    private final ApplicationLaunch launch;
    private final BuildModules builds;
    private final MigrationReport report;
    private final ConfigSource root = new ConfigSource("", "", List.of(), false);
    private final Set<String> unreadSources = new TreeSet<>();

    /// The relaxed keys of the documents that override even the variables.
    private final Set<String> bootstrapKeys = new HashSet<>();

    /// `null` until the files without a profile are read.
    private @Nullable List<String> profiles;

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

    public SpringApplication(
            Path module,
            List<Path> ownFiles,
            ApplicationLaunch launch,
            ProjectFiles files,
            BuildModules builds,
            MigrationReport report) {
        this.module = module;
        this.launch = launch;
        this.builds = builds;
        this.report = report;
        environment = new SpringEnvironment(List.of(), launch.variables(), null);
        Set<Path> loaded = new ConfigFileLoader(this, files, builds).load();
        for (Path file : ownFiles) {
            String profile = FILE.matcher(ProjectFiles.lowerName(file)).replaceFirst("$2");
            if (!loaded.contains(file) && !profile.isEmpty()) {
                report.add(Section.NOT_MOVED, INACTIVE_PROFILES, profile);
            }
        }
        if (!launch.isInContainer()) {
            loaded.stream()
                    .filter(
                            file ->
                                    !file.startsWith(module)
                                            && !files.name(file).contains("src/main/"))
                    .forEach(
                            file ->
                                    report.add(
                                            Section.MANUAL,
                                            "The plan assumes that the applications run in the project's directory, and so read these files. Otherwise pass --exclude with",
                                            files.name(file)));
        }
        launch.mounts().keySet().stream()
                .filter(path -> path.startsWith(files.root()))
                .flatMap(path -> files.below(path).stream())
                .filter(
                        file ->
                                ProjectFiles.lowerName(file)
                                        .matches("application\\.(ya?ml|properties)"))
                .filter(file -> !loaded.contains(file) && !files.name(file).contains("src/main/"))
                .forEach(file -> addUnreadSource(files.name(file)));
        reportProfiles(root.descending().toList());
    }

    ConfigSource root() {
        return root;
    }

    void fixProfiles(List<String> active) {
        // Asks for a placeholder without a value.
        var _ = value("spring.profiles.active");
        profiles = active.stream().map(ComposeVariables::withPlaceholders).toList();
        refresh();
    }

    /// Must follow each change of the sources.
    void refresh() {
        environment =
                new SpringEnvironment(
                        root.descending()
                                .map(source -> source.document)
                                .filter(each -> !each.isEmpty())
                                .toList()
                                .reversed(),
                        launch.variables(),
                        profiles);
    }

    boolean isActive(ConfigSource source) {
        return environment.activeDocuments().contains(source.document);
    }

    static boolean isProfileCondition(PropertyEntry entry) {
        return SpringEnvironment.normalize(entry.key())
                .matches("spring\\.(profiles|config\\.activate\\.onprofile)\\d*");
    }

    /// Adds a document of a configuration server. An imported one has the precedence of its import.
    /// Spring Cloud's bootstrap puts any other one above all sources, even the variables.
    ///
    /// @param location the start of its import, such as `nacos:orders.yaml`
    /// @param isProfileSpecific whether an imported document also overrides the files of the profiles
    public void add(
            String location,
            String origin,
            String text,
            boolean isProperties,
            boolean isProfileSpecific)
            throws PropertyFileException {
        ConfigSource importer =
                root.descending()
                        .filter(
                                source ->
                                        source.imports.stream()
                                                .anyMatch(
                                                        each ->
                                                                each.replaceFirst("^optional:", "")
                                                                        .startsWith(location)))
                        .findFirst()
                        .orElse(null);
        List<ConfigSource> added = new ArrayList<>();
        for (List<PropertyEntry> document : ProjectFiles.parse(text, isProperties)) {
            ConfigSource source = new ConfigSource(origin, "", document, false);
            if (location.startsWith("nacos:")) {
                valuesIn(document, "spring.config.import")
                        .forEach(list -> source.imports.addAll(ConfigFileLoader.split(list)));
            }
            added.add(source);
            (importer == null || isProfileSpecific ? root : importer).addOverride(source);
        }
        refresh();
        if (importer == null) {
            added.stream().filter(this::isActive).forEach(this::addBootstrapKeys);
        }
        reportProfiles(added);
    }

    private void addBootstrapKeys(ConfigSource source) {
        for (PropertyEntry entry : source.document) {
            String key = SpringEnvironment.relaxed(entry.key().replaceFirst("\\[\\d+]$", ""));
            bootstrapKeys.add(key);
            if (key.equals("springcloudconfigoverridenone")
                    && entry.value().equalsIgnoreCase("true")) {
                report.addRisk(
                        "The plan assumes that documents override an application's own files, but spring.cloud.config.override-none reverses that. Pass the affected values with --set",
                        "override-none");
            }
        }
    }

    private void reportProfiles(List<ConfigSource> sources) {
        for (ConfigSource source : sources) {
            if (!isActive(source)) {
                source.document.stream()
                        .filter(SpringApplication::isProfileCondition)
                        .forEach(
                                entry ->
                                        report.add(
                                                Section.NOT_MOVED,
                                                INACTIVE_PROFILES,
                                                entry.value()));
            }
        }
        environment
                .profileProblems()
                .forEach(
                        problem ->
                                report.add(
                                        Section.QUESTIONS, module.getFileName() + ": " + problem));
    }

    /// Records configuration that the application loads, but that could not be read.
    public void addUnreadSource(String source) {
        unreadSources.add(source);
    }

    public Set<String> unreadSources() {
        return unreadSources;
    }

    /// Returns whether its module, or one that it depends on, declares a matching artifact id.
    public boolean hasLibrary(String artifactRegex) {
        return builds.closure(module).stream()
                .flatMap(each -> builds.dependencies(each).stream())
                .anyMatch(id -> id.matches(artifactRegex));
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

    public ApplicationLaunch launch() {
        return launch;
    }

    public Map<String, String> variables() {
        return launch.variables();
    }

    public SpringEnvironment environment() {
        return environment;
    }

    /// Returns the file or document that one of the environment's documents is from.
    public String originOf(List<PropertyEntry> document) {
        return root.descending()
                .filter(source -> source.document.equals(document))
                .map(source -> source.origin)
                .findFirst()
                .orElse("");
    }

    /// Returns whether a file or a variable sets a key at or below the prefix.
    public boolean has(String prefix) {
        return !environment.keys(prefix).isEmpty() || hasVariable(prefix);
    }

    public boolean hasVariable(String prefix) {
        String start = SpringEnvironment.normalize(prefix) + ".";
        return variables().keySet().stream()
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
                String value = lookUp(key);
                if (MAVEN_TOKEN.matcher(value).matches()) {
                    value = environment.resolve(MAVEN_TOKEN.matcher(value).replaceFirst("\\${$1}"));
                }
                if (requireSet(key, value) && !value.isEmpty()) {
                    return value;
                }
            } catch (BadClauseException unresolved) {
                ask(key, unresolved);
            }
        }
        return defaultValue;
    }

    /// Like [#value], but asks no question, for a value that only improves a hint.
    public String valueIfResolved(String key) {
        try {
            return ComposeVariables.withPlaceholders(lookUp(key));
        } catch (BadClauseException unresolved) {
            return "";
        }
    }

    private String lookUp(String key) throws BadClauseException {
        return isSetByBootstrap(key) ? environment.documentValue(key) : environment.value(key);
    }

    private boolean isSetByBootstrap(String key) throws BadClauseException {
        String name = SpringEnvironment.relaxed(key);
        return bootstrapKeys.contains(name)
                && !launch.forced().contains(name)
                && !environment
                        .value("spring.cloud.config.override-system-properties")
                        .equalsIgnoreCase("false");
    }

    /// Asks for a variable that Compose takes from the shell.
    private boolean requireSet(String key, String value) {
        if (!ComposeVariables.isResolved(value)) {
            report.add(
                    Section.QUESTIONS,
                    "The Compose variable %s has no value in the project: pass --set %<s=VALUE. Used by"
                            .formatted(ComposeVariables.firstUnset(value)),
                    key + " of " + module.getFileName());
        }
        return ComposeVariables.isResolved(value);
    }

    /// Returns the resolved value of a key in one document, or the elements of its list.
    List<String> valuesIn(List<PropertyEntry> document, String key) {
        List<String> values = new ArrayList<>();
        for (PropertyEntry entry : document) {
            if (SpringEnvironment.normalize(entry.key().replaceFirst("\\[\\d+]$", ""))
                    .equals(key)) {
                try {
                    String value = environment.resolve(entry.value());
                    if (requireSet(key, value)) {
                        values.add(value);
                    }
                } catch (BadClauseException unresolved) {
                    ask(key, unresolved);
                }
            }
        }
        return values;
    }

    /// Returns the locations that the active sources import, without `optional:` and in ascending precedence.
    public List<String> imports() {
        return root
                .descending()
                .filter(source -> source.document.isEmpty() || isActive(source))
                .toList()
                .reversed()
                .stream()
                .flatMap(source -> source.imports.stream())
                .flatMap(group -> Stream.of(group.split(";(?!\\s*https?:)", -1)))
                .map(location -> location.strip().replaceFirst("^optional:", ""))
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

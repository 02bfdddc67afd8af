package io.mainstay.server.migrate.project;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.server.migrate.project.ConfigLocations.Resource;
import io.mainstay.server.migrate.project.ConfigSource.Phase;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Loads the files of a Spring application, and those that they import, in Spring Boot's order.
final class ConfigFileLoader {
    private static final String CLASS_PATH = "classpath:/;classpath:/config/";
    private static final String EXTERNAL = "file:./;file:./config/";

    private final SpringApplication application;
    private final ProjectFiles files;
    private final BuildModules builds;
    private final ConfigLocations locations;
    private final Set<Path> loaded = new HashSet<>();

    /// The sources that stand for the search locations, and have no document.
    private final Set<ConfigSource> roots = new HashSet<>();

    private final ConfigSource bootstrap = new ConfigSource("", "", List.of(), false);

    ConfigFileLoader(SpringApplication application, ProjectFiles files, BuildModules builds) {
        this.application = application;
        this.files = files;
        this.builds = builds;
        locations = new ConfigLocations(application.module(), application.launch(), files, builds);
    }

    /// Returns the files that were read.
    Set<Path> load() {
        List<String> names = split(application.valueOr("application", "spring.config.name"));
        List<String> searched = new ArrayList<>(split(application.value("spring.config.location")));
        if (searched.isEmpty()) {
            searched.addAll(List.of(CLASS_PATH, EXTERNAL));
        }
        searched.addAll(split(application.value("spring.config.additional-location")));
        searched.addAll(split(application.value("spring.config.import")));
        addRoot(bootstrap, CLASS_PATH);
        searched.forEach(location -> addRoot(new ConfigSource("", "", List.of(), false), location));

        loadImports(Phase.BEFORE_PROFILES, names);
        application.fixProfiles(application.profiles());
        loadImports(Phase.AFTER_PROFILES, names);
        // Before Spring Boot 2.4, the file of a profile could include further ones. Later versions
        // reject such a file.
        for (List<String> more = included(); !more.isEmpty(); more = included()) {
            application.fixProfiles(
                    Stream.concat(application.profiles().stream(), more.stream()).toList());
            for (String location : searched) {
                read(locations.resolve(location, names, more))
                        .reversed()
                        .forEach(application.root()::addOverride);
            }
            application.refresh();
        }
        return loaded;
    }

    private void addRoot(ConfigSource source, String location) {
        source.imports.add(location);
        roots.add(source);
        application.root().addOverride(source);
    }

    private List<String> included() {
        return application.environment().activeDocuments().stream()
                .flatMap(document -> listIn(document, "spring.profiles.include").stream())
                .filter(profile -> !application.profiles().contains(profile))
                .distinct()
                .toList();
    }

    private void loadImports(Phase phase, List<String> names) {
        Set<ConfigSource> done = new HashSet<>(Set.of(application.root()));
        while (true) {
            ConfigSource next =
                    application
                            .root()
                            .descending()
                            .filter(source -> !done.contains(source) && isActive(source, phase))
                            .findFirst()
                            .orElse(null);
            if (next == null) {
                return;
            }
            done.add(next);
            if (!roots.contains(next)) {
                next.imports.clear();
                next.imports.addAll(listIn(next.document, "spring.config.import"));
            }
            if (!next.imports.isEmpty()) {
                next.addImports(
                        phase,
                        read(
                                resolve(
                                        next,
                                        phase,
                                        next.equals(bootstrap) ? List.of("bootstrap") : names)));
                application.refresh();
            }
        }
    }

    private boolean isActive(ConfigSource source, Phase phase) {
        return phase == Phase.BEFORE_PROFILES
                ? source.document.stream().noneMatch(SpringApplication::isProfileCondition)
                : roots.contains(source) || application.isActive(source);
    }

    private List<Resource> resolve(ConfigSource importer, Phase phase, List<String> names) {
        List<Resource> resources = new ArrayList<>();
        for (String declared : importer.imports) {
            String location =
                    String.join(
                            ";",
                            Stream.of(declared.split(";", -1))
                                    .map(
                                            each ->
                                                    ConfigLocations.absolute(
                                                            each.strip()
                                                                    .replaceFirst("^optional:", ""),
                                                            importer.location))
                                    .toList());
            List<Resource> found =
                    locations.resolve(
                            location,
                            names,
                            phase == Phase.AFTER_PROFILES ? application.profiles() : List.of());
            resources.addAll(found);
            if (found.isEmpty()
                    && phase == Phase.AFTER_PROFILES
                    && !List.of(CLASS_PATH, EXTERNAL).contains(location)
                    && !location.matches("(nacos|configserver|consul):.*")) {
                application.addUnreadSource(location.replaceFirst("//[^/]*@", "//"));
            }
        }
        return resources;
    }

    /// Returns the documents of the files that were not read before, in descending precedence.
    private List<ConfigSource> read(List<Resource> resources) {
        List<ConfigSource> sources = new ArrayList<>();
        for (Resource resource : resources.reversed()) {
            Path file = resource.file();
            if (!loaded.add(file)) {
                continue;
            }
            String text = files.text(file);
            if (resource.location().startsWith("classpath:")) {
                text = builds.filter(application.module(), text, application.variables());
            }
            try {
                for (List<PropertyEntry> document :
                        ProjectFiles.parse(text, resource.isProperties()).reversed()) {
                    sources.add(
                            new ConfigSource(
                                    files.name(file),
                                    resource.location(),
                                    document,
                                    resource.isProfileSpecific()));
                }
            } catch (PropertyFileException e) {
                throw files.invalid(file, e);
            }
        }
        return sources;
    }

    private List<String> listIn(List<PropertyEntry> document, String key) {
        return application.valuesIn(document, key).stream()
                .flatMap(value -> split(value).stream())
                .toList();
    }

    /// A comma before a URL separates the addresses of one server.
    static List<String> split(String list) {
        return Stream.of(list.split(",(?!\\s*https?:)", -1))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }
}

package io.mainstay.head.config.spring;

import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.properties.ProfileExpression;
import io.mainstay.configuration.properties.PropertyLimits;
import io.mainstay.head.config.ConfigRequestException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Selects and orders the property sources of an application, as Spring Boot does for a directory.
///
/// The sources form a tree of imports, which is loaded in two passes. The first loads the sections
/// that need no profile, and these determine the active profiles. The second adds the rest. An
/// import overrides its importer, and the second pass overrides the first.
final class EnvironmentLoader {
    /// In ascending precedence.
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".properties");

    private static final int MAX_IMPORT_DEPTH = 16;
    private static final String IMPORT = "spring.config.import";
    private static final String INCLUDE = "spring.profiles.include";
    private static final String OPTIONAL = "optional:";

    /// Finds a file by its path, which has `:` for `/`.
    interface Lookup {
        @Nullable DocumentContent find(String name);
    }

    private static final class Section {
        final String file;
        final FlatPropertySource source;
        final Map<String, List<String>> directives;
        final int depth;
        boolean isProfileSpecific;

        // The imported sections of each pass, highest precedence first.
        final List<Section> early = new ArrayList<>(0);
        final List<Section> late = new ArrayList<>(0);

        Section(String file, FlatPropertySource source, int depth, boolean isProfileSpecific) {
            this.file = file;
            this.source = source;
            this.directives = source.directives();
            this.depth = depth;
            this.isProfileSpecific = isProfileSpecific;
        }

        /// Returns the key that restricts the section to profiles. It was `spring.profiles` before Spring Boot 2.4.
        @Nullable String conditionKey() {
            return Stream.of("spring.config.activate.onprofile", "spring.profiles")
                    .filter(
                            key ->
                                    directives.getOrDefault(key, List.of()).stream()
                                            .anyMatch(value -> !value.isBlank()))
                    .findFirst()
                    .orElse(null);
        }
    }

    private final Lookup lookup;
    private final ExpansionBudget budget;
    private final LenientPlaceholders placeholders;
    private final Set<String> visited = new HashSet<>();
    private final Set<String> profiles = new LinkedHashSet<>();

    /// The files that the request reads in each directory, in ascending precedence.
    private List<String> fileNames = List.of();

    EnvironmentLoader(Lookup lookup, ExpansionBudget budget) {
        this.lookup = lookup;
        this.budget = budget;
        this.placeholders = new LenientPlaceholders(List.of(), budget);
    }

    /// Returns the active sources, highest precedence first. Call it once.
    ///
    /// @param directories in ascending precedence; each is empty or ends with a colon
    /// @param names the files' names without extension, in ascending precedence
    List<FlatPropertySource> load(
            List<String> directories, List<String> names, List<String> requestedProfiles) {
        Section root = new Section("", new FlatPropertySource("", Map.of()), 0, false);
        fileNames = names.stream().flatMap(name -> EXTENSIONS.stream().map(name::concat)).toList();
        // The directories are one group, so a later profile outranks a later directory.
        List<List<String>> locations =
                List.of(directories.stream().flatMap(each -> filesIn(each).stream()).toList());
        loadEarly(root, locations);
        activateProfiles(
                requestedProfiles.isEmpty() ? List.of("default") : requestedProfiles, active(root));
        loadLate(root, locations);
        return active(root).stream().map(section -> section.source).toList();
    }

    private List<String> filesIn(String directory) {
        return fileNames.stream().map(directory::concat).toList();
    }

    private void loadEarly(Section importer, List<List<String>> locations) {
        List<String> files = locations.stream().flatMap(List::stream).toList();
        files.reversed().forEach(file -> importer.early.addAll(read(file, importer, false)));
        List<Section> unconditional = importer.early.stream().filter(this::isActive).toList();
        unconditional.forEach(section -> placeholders.addFallback(section.source));
        unconditional.forEach(section -> loadEarly(section, imports(section)));
    }

    /// @param locations groups of files, in ascending precedence
    private void loadLate(Section importer, List<List<String>> locations) {
        importer.early.forEach(this::loadLateImports);
        importer.early.forEach(section -> moveProfileSpecific(section, importer.late));
        List<Section> added = new ArrayList<>();
        for (List<String> files : locations.reversed()) {
            for (String profile : List.copyOf(profiles).reversed()) {
                files.reversed()
                        .forEach(
                                file ->
                                        added.addAll(
                                                read(withProfile(file, profile), importer, true)));
            }
            files.reversed().forEach(file -> added.addAll(read(file, importer, false)));
        }
        importer.late.addAll(added);
        added.forEach(this::loadLateImports);
    }

    private void loadLateImports(Section section) {
        if (isActive(section)) {
            placeholders.addFallback(section.source);
            loadLate(section, imports(section));
        }
    }

    /// The profile variant of an import also overrides the siblings of its importer.
    private static void moveProfileSpecific(Section section, List<Section> target) {
        for (List<Section> children : List.of(section.early, section.late)) {
            List<Section> all = List.copyOf(children);
            children.clear();
            for (Section child : all) {
                if (child.isProfileSpecific) {
                    child.isProfileSpecific = false;
                    target.add(child);
                } else {
                    moveProfileSpecific(child, target);
                    children.add(child);
                }
            }
        }
    }

    static String withProfile(String file, String profile) {
        int dot = file.lastIndexOf('.');
        return dot <= file.lastIndexOf(':')
                ? file + "-" + profile
                : file.substring(0, dot) + "-" + profile + file.substring(dot);
    }

    private List<Section> read(String file, Section importer, boolean isProfileSpecific) {
        budget.charge(file.length());
        DocumentContent content = visited.add(file) ? lookup.find(file) : null;
        if (content == null) {
            return List.of();
        }
        if (importer.depth > MAX_IMPORT_DEPTH) {
            throw invalid(
                    importer,
                    "imports are nested more than %d levels deep".formatted(MAX_IMPORT_DEPTH));
        }
        List<Section> sections = new ArrayList<>();
        for (FlatPropertySource source :
                FlatPropertySource.parse(file, content, budget).reversed()) {
            Section section = new Section(file, source, importer.depth + 1, isProfileSpecific);
            if (section.directives.containsKey("spring.config.activate.oncloudplatform")) {
                throw invalid(
                        section,
                        "spring.config.activate.on-cloud-platform is not supported; use a profile");
            }
            if ((isProfileSpecific || section.conditionKey() != null)
                    && section.directives.containsKey(INCLUDE)) {
                throw invalid(
                        section,
                        "spring.profiles.include cannot depend on a profile; use spring.profiles.group");
            }
            sections.add(section);
        }
        return sections;
    }

    /// Returns the files of each imported file or directory.
    private List<List<String>> imports(Section section) {
        List<List<String>> files = new ArrayList<>();
        for (String location : list(section, IMPORT)) {
            boolean isOptional = location.startsWith(OPTIONAL);
            String file = location.substring(isOptional ? OPTIONAL.length() : 0);
            boolean isRelative = !file.contains(":") && !file.contains("${");
            if (isRelative && EXTENSIONS.stream().anyMatch(file::endsWith)) {
                files.add(List.of(resolve(section.file, file)));
            } else if (isRelative && file.endsWith("/")) {
                budget.charge(file.length() * fileNames.size());
                files.add(filesIn(resolve(section.file, file)));
            } else if (!isOptional && !file.startsWith("configserver:")) {
                throw invalid(
                        section,
                        "spring.config.import supports only directories, and YAML or properties documents, in the same group");
            }
        }
        return files;
    }

    /// Resolves an import in the directory of its importer.
    private static String resolve(String importer, String file) {
        List<String> names = new ArrayList<>(List.of(importer.split(":", -1)));
        names.removeLast();
        for (String name : file.split("/", -1)) {
            if (name.equals("..") && !names.isEmpty() && !names.getLast().equals("..")) {
                names.removeLast();
            } else if (!name.equals(".")) {
                names.add(name);
            }
        }
        return String.join(":", names);
    }

    private void activateProfiles(List<String> requested, List<Section> unconditional) {
        // A client asks for `default` first, activates profiles itself, and then asks again.
        List<Section> sections =
                requested.getFirst().equalsIgnoreCase("default") ? List.of() : unconditional;
        Deque<String> pending = new ArrayDeque<>(requested);
        Map<String, Section> definers = new HashMap<>();
        for (Section section : sections) {
            pending.addAll(list(section, INCLUDE));
            section.directives.keySet().forEach(key -> definers.putIfAbsent(key, section));
        }
        while (!pending.isEmpty()) {
            String profile = pending.removeFirst();
            String group = FlatPropertySource.relaxed("spring.profiles.group." + profile);
            Section definer = definers.get(group);
            if (profiles.add(profile) && definer != null) {
                list(definer, group).reversed().forEach(pending::addFirst);
            }
        }
    }

    private List<String> list(Section section, String key) {
        List<String> elements = new ArrayList<>();
        for (String value : section.directives.getOrDefault(key, List.of())) {
            String resolved = placeholders.resolve(value);
            budget.charge(PropertyLimits.chars(resolved));
            Arrays.stream(resolved.split(",", -1))
                    .map(String::strip)
                    .filter(element -> !element.isEmpty())
                    .forEach(elements::add);
        }
        return elements;
    }

    private boolean isActive(Section section) {
        String key = section.conditionKey();
        try {
            return key == null
                    || (!profiles.isEmpty()
                            && list(section, key).stream()
                                    .anyMatch(
                                            expression ->
                                                    ProfileExpression.matches(
                                                            expression, profiles)));
        } catch (IllegalArgumentException malformed) {
            throw invalid(section, "invalid profile expression: " + malformed.getMessage());
        }
    }

    /// Returns the active sections below one, highest precedence first.
    private List<Section> active(Section importer) {
        List<Section> sections = new ArrayList<>();
        Stream.concat(importer.late.stream(), importer.early.stream())
                .filter(this::isActive)
                .forEach(
                        section -> {
                            sections.addAll(active(section));
                            sections.add(section);
                        });
        return sections;
    }

    private static ConfigRequestException invalid(Section section, String reason) {
        return new ConfigRequestException(
                500, "Cannot use document '%s': %s".formatted(section.source.name(), reason));
    }
}

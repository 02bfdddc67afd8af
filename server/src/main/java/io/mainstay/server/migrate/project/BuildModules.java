package io.mainstay.server.migrate.project;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/// Reads the Maven and Gradle files of a project for their dependencies and properties. It runs no
/// build, and takes both its declared parent and the builds of enclosing directories for a module's parents.
public final class BuildModules {
    private static final Pattern GRADLE_DEPENDENCY =
            Pattern.compile(
                    "['\"][\\w.-]+:([\\w.-]+)[:'\"]|['\"][\\w:.-]*:([\\w.-]+)['\"]|\\b(?:libs|projects)\\.([\\w.]+)");
    private static final String PARENT = "project.parent.artifactId";
    private static final Pattern MAVEN_REFERENCE = Pattern.compile("\\$\\{([\\w.-]+)}");
    private static final Pattern MAVEN_TOKEN = Pattern.compile("@([\\w.-]+)@");

    /// @param parent an artifact id; empty for none
    /// @param dependencies artifact ids
    private record Build(
            String artifact,
            String parent,
            Set<String> dependencies,
            Map<String, String> properties) {}

    private final ProjectFiles files;
    private final List<String> profiles;

    /// By directory, so an enclosing build comes first.
    private final Map<Path, Build> builds = new TreeMap<>();

    /// @param profiles the Maven profiles to use instead of those that are active by default
    public BuildModules(ProjectFiles files, List<String> profiles) {
        this.files = files;
        this.profiles = profiles;
        for (Path file : files.named("pom\\.xml|build\\.gradle(\\.kts)?")) {
            if (!files.name(file).contains("src/main/")) {
                builds.put(
                        ProjectFiles.directoryOf(file),
                        ProjectFiles.lowerName(file).equals("pom.xml")
                                ? readMaven(file)
                                : readGradle(file));
            }
        }
    }

    private Build readGradle(Path file) {
        Set<String> dependencies = new TreeSet<>();
        for (Matcher match = GRADLE_DEPENDENCY.matcher(files.text(file)); match.find(); ) {
            dependencies.add(
                    match.group(3) != null
                            ? match.group(3).replace('.', '-')
                            : Objects.requireNonNullElse(match.group(1), match.group(2)));
        }
        return new Build(
                String.valueOf(ProjectFiles.directoryOf(file).getFileName()),
                "",
                dependencies,
                Map.of());
    }

    private Build readMaven(Path file) {
        Map<String, String> properties = new HashMap<>();
        Set<String> dependencies = new TreeSet<>();
        Map<String, String> profile = new HashMap<>();
        List<Map<String, String>> declared = new ArrayList<>();
        readElements(
                file,
                (path, text) -> {
                    String name = path.substring(path.lastIndexOf('/') + 1);
                    if (path.matches("/project/(artifactId|name|version)")) {
                        properties.put(name, text);
                        properties.put("project." + name, text);
                    } else if (path.equals("/project/parent/artifactId")) {
                        properties.put(PARENT, text);
                    } else if (path.startsWith("/project/properties/")) {
                        properties.put(name, text);
                    } else if (path.matches(
                            "/project(/profiles/profile)?/dependencies/dependency/artifactId")) {
                        dependencies.add(text);
                    } else if (path.matches(
                            "/project/profiles/profile/(id|activation/activeByDefault|properties/.+)")) {
                        profile.put(name, text);
                    } else if (path.equals("/project/profiles/profile")) {
                        declared.add(Map.copyOf(profile));
                        profile.clear();
                    }
                });
        Predicate<Map<String, String>> isSelected =
                each -> profiles.contains(each.getOrDefault("id", ""));
        declared.stream()
                .filter(
                        declared.stream().anyMatch(isSelected)
                                ? isSelected
                                : each -> Boolean.parseBoolean(each.get("activeByDefault")))
                .forEach(properties::putAll);
        return new Build(
                properties.getOrDefault("artifactId", ""),
                properties.getOrDefault(PARENT, ""),
                dependencies,
                properties);
    }

    /// Reports the path and the text of each element at its end. Reads no DTD or external entity.
    private void readElements(Path file, BiConsumer<String, String> onElement) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_REPLACING_ENTITY_REFERENCES, false);
        StringBuilder path = new StringBuilder();
        StringBuilder text = new StringBuilder();
        try {
            XMLStreamReader reader =
                    factory.createXMLStreamReader(
                            new ByteArrayInputStream(
                                    files.bytes(file, ProjectFiles.MAX_TEXT_BYTES)));
            while (reader.hasNext()) {
                switch (reader.next()) {
                    case XMLStreamConstants.START_ELEMENT -> {
                        path.append('/').append(reader.getLocalName());
                        text.setLength(0);
                    }
                    case XMLStreamConstants.CHARACTERS -> text.append(reader.getText());
                    case XMLStreamConstants.END_ELEMENT -> {
                        onElement.accept(path.toString(), text.toString().strip());
                        path.setLength(path.lastIndexOf("/"));
                    }
                    default -> {}
                }
            }
        } catch (XMLStreamException e) {
            throw files.invalid(file, 0, "invalid XML: " + e.getMessage());
        }
    }

    /// Returns the builds of a module and its parents, the module's own last.
    private Stream<Build> lineage(Path module) {
        List<Build> lineage = new ArrayList<>();
        builds.forEach(
                (directory, build) -> {
                    if (module.startsWith(directory)) {
                        lineage.add(build);
                    }
                });
        for (int i = lineage.size() - 1; i >= 0; i--) {
            String parent = lineage.get(i).parent();
            if (!parent.isEmpty()
                    && lineage.stream().noneMatch(build -> build.artifact().equals(parent))) {
                List<Build> named =
                        builds.values().stream()
                                .filter(build -> build.artifact().equals(parent))
                                .toList();
                lineage.addAll(i, named);
                i += named.size();
            }
        }
        return lineage.stream();
    }

    /// Returns the artifact ids that a module and its parents declare as dependencies.
    public List<String> dependencies(Path module) {
        return lineage(module).flatMap(build -> build.dependencies().stream()).toList();
    }

    /// Returns a module and the modules of the project that it depends on, directly or not.
    public List<Path> closure(Path module) {
        List<Path> modules = new ArrayList<>(List.of(module));
        for (int i = 0; i < modules.size(); i++) {
            List<String> needed = dependencies(modules.get(i));
            builds.forEach(
                    (directory, build) -> {
                        if (needed.contains(build.artifact()) && !modules.contains(directory)) {
                            modules.add(directory);
                        }
                    });
        }
        return modules;
    }

    /// Replaces `@name@` as Maven's resource filtering does. Unknown names remain.
    String filter(Path module, String text, Map<String, String> overrides) {
        Map<String, String> properties = new HashMap<>();
        lineage(module).forEach(build -> properties.putAll(build.properties()));
        properties.putAll(overrides);
        Map<String, String> declared = Map.copyOf(properties);
        properties.replaceAll((_, value) -> substitute(MAVEN_REFERENCE, value, declared));
        return substitute(MAVEN_TOKEN, text, properties);
    }

    private static String substitute(Pattern reference, String text, Map<String, String> values) {
        return reference
                .matcher(text)
                .replaceAll(
                        match ->
                                Matcher.quoteReplacement(
                                        values.getOrDefault(match.group(1), match.group())));
    }
}

package io.mainstay.server.migrate.project;

import org.jspecify.annotations.Nullable;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the files of a project behind the configuration locations of one Spring application.
final class ConfigLocations {
    /// In ascending precedence.
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".properties");

    /// The stem, and either the extension or a hint such as `[.properties]`.
    private static final Pattern FILE =
            Pattern.compile("(.*)(?:(\\.(?:ya?ml|properties))|\\[(\\.(?:ya?ml|properties))])");

    /// @param location with the prefix `classpath:` or `file:`
    record Resource(Path file, String location, boolean isProperties, boolean isProfileSpecific) {}

    private final Path module;
    private final ApplicationLaunch launch;
    private final ProjectFiles files;
    private final List<Path> classPath;

    ConfigLocations(
            Path module, ApplicationLaunch launch, ProjectFiles files, BuildModules builds) {
        this.module = module;
        this.launch = launch;
        this.files = files;
        classPath =
                builds.closure(module).stream()
                        .map(each -> each.resolve("src/main/resources"))
                        .toList();
    }

    /// Resolves a location without a prefix against the directory of the resource that imports it. For
    /// Spring Boot, `classpath:a.yml` has no directory, unlike `classpath:/a.yml`.
    static String absolute(String location, String importer) {
        if (location.matches("[a-zA-Z][\\w*-]*:.*")) {
            return location;
        }
        String directory = importer.substring(0, importer.lastIndexOf('/') + 1);
        return (location.startsWith("/") || directory.isEmpty() ? "file:" : directory) + location;
    }

    /// Returns the files of a location in ascending precedence: those without a profile, then the
    /// variants for each profile.
    ///
    /// @param group locations of equal rank, separated by `;`
    /// @param names the file names to look for in a directory, without an extension
    List<Resource> resolve(String group, List<String> names, List<String> profiles) {
        List<Resource> found = new ArrayList<>();
        for (String suffix :
                Stream.concat(Stream.of(""), profiles.stream().map(each -> "-" + each)).toList()) {
            for (String location : group.split(";", -1)) {
                Matcher file = FILE.matcher(location);
                if (file.matches()) {
                    String extension = Objects.requireNonNullElse(file.group(2), "");
                    add(
                            found,
                            file.group(1) + suffix + extension,
                            extension + file.group(3),
                            suffix);
                } else if (location.endsWith("/")) {
                    for (String name : names) {
                        EXTENSIONS.forEach(
                                each -> add(found, location + name + suffix + each, each, suffix));
                    }
                }
            }
        }
        return found;
    }

    private void add(List<Resource> found, String location, String format, String suffix) {
        try {
            if (find(location) instanceof Path file) {
                found.add(
                        new Resource(
                                file, location, format.contains("properties"), !suffix.isEmpty()));
            }
        } catch (InvalidPathException noSuchFile) {
            // The caller reports a location without files.
        }
    }

    /// Outside a container, the working directory is taken to be the module or the project.
    private @Nullable Path find(String location) {
        String path = location.substring(location.indexOf(':') + 1);
        Stream<Path> candidates;
        if (location.startsWith("classpath:")) {
            candidates = classPath.stream().map(root -> root.resolve(path.replaceFirst("^/+", "")));
        } else if (!location.startsWith("file:")) {
            candidates = Stream.of();
        } else if (launch.isInContainer()) {
            candidates = launch.mountedAt(path);
        } else {
            candidates = Stream.of(module.resolve(path), files.root().resolve(path));
        }
        return candidates.map(Path::normalize).filter(files::contains).findFirst().orElse(null);
    }
}

package io.mainstay.server.migrate.project;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.gateway.file.SpringEnvironment;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The way in which a Spring application is started.
///
/// @param variables its environment and its property arguments. A name with dots overrides the
///     variable for the same key
/// @param forced the [relaxed][SpringEnvironment#relaxed] names that the user has set
/// @param mounts the path in the container for each host path
/// @param workingDirectory empty if it does not run in a container
public record ApplicationLaunch(
        Map<String, String> variables,
        Set<String> forced,
        Map<Path, String> mounts,
        String workingDirectory) {
    public static final ApplicationLaunch ON_HOST =
            new ApplicationLaunch(Map.of(), Set.of(), Map.of(), "");

    private static final String JSON_VARIABLE = "SPRING_APPLICATION_JSON";
    private static final Pattern ARGUMENT = Pattern.compile("(?s)(-D|--)([\\w.\\[\\]-]+)=(.*)");

    /// Merges the sources of a service in Spring Boot's order: the environment, system properties,
    /// `SPRING_APPLICATION_JSON` and arguments.
    public static ApplicationLaunch of(
            ComposeService service, Dockerfile image, MigrationReport report) {
        Map<String, String> variables = new TreeMap<>(image.environment());
        variables.putAll(service.environment());
        List<String> words = new ArrayList<>();
        variables.forEach(
                (name, value) -> {
                    if (name.matches(".*(OPTS|OPTIONS|ARGS|PARAMS)")) {
                        words.addAll(ShellWords.split(value));
                    }
                });
        words.addAll(service.command(image));
        List<Matcher> arguments =
                words.stream().map(ARGUMENT::matcher).filter(Matcher::matches).toList();
        arguments.stream()
                .filter(each -> each.group(1).equals("-D"))
                .forEach(each -> put(variables, each.group(2), each.group(3)));
        String json =
                arguments.stream()
                        .filter(each -> each.group(2).equals("spring.application.json"))
                        .map(each -> each.group(3))
                        .reduce(variables.getOrDefault(JSON_VARIABLE, ""), (_, later) -> later);
        try {
            if (!json.isBlank()) {
                flatten("", Objects.requireNonNullElse(CliJson.parse(json), ""), variables);
            }
        } catch (CliException invalid) {
            report.add(
                    Section.QUESTIONS,
                    "SPRING_APPLICATION_JSON is not JSON: correct it, or pass its variables with --set, in service",
                    service.name());
        }
        arguments.stream()
                .filter(each -> each.group(1).equals("--"))
                .forEach(each -> put(variables, each.group(2), each.group(3)));
        String directory = service.text("working_dir");
        return new ApplicationLaunch(
                variables,
                Set.of(),
                service.mounts(),
                directory.isEmpty() ? image.workingDirectory() : directory);
    }

    private static void flatten(String key, Object json, Map<String, String> variables) {
        if (json instanceof Map<?, ?> map && !map.isEmpty()) {
            map.forEach(
                    (name, value) -> {
                        if (value != null) {
                            flatten(
                                    key.isEmpty() ? name.toString() : key + "." + name,
                                    value,
                                    variables);
                        }
                    });
        } else if (json instanceof List<?> list && !list.isEmpty()) {
            for (int i = 0; i < list.size(); i++) {
                flatten(
                        key + "[" + i + "]",
                        list.get(i) instanceof Object each ? each : "",
                        variables);
            }
        } else if (!key.isEmpty()) {
            put(
                    variables,
                    key,
                    json instanceof Map<?, ?> || json instanceof List<?> ? "" : json.toString());
        }
    }

    /// Replaces the other spellings of the same property.
    private static void put(Map<String, String> variables, String name, String value) {
        String relaxed = SpringEnvironment.relaxed(name);
        variables
                .keySet()
                .removeIf(
                        other ->
                                other.contains(".")
                                        && SpringEnvironment.relaxed(other).equals(relaxed));
        variables.put(name, value);
    }

    /// Returns a copy with values of the user, which override all other sources.
    public ApplicationLaunch with(Map<String, String> overrides) {
        Map<String, String> all = new TreeMap<>(variables);
        overrides.forEach((name, value) -> put(all, name, value));
        if (overrides.get(JSON_VARIABLE) instanceof String json) {
            flatten(
                    "",
                    Objects.requireNonNullElse(
                            CliJson.parse(json, "--set " + JSON_VARIABLE + " is not JSON"), ""),
                    all);
        }
        return new ApplicationLaunch(
                all,
                Set.copyOf(overrides.keySet().stream().map(SpringEnvironment::relaxed).toList()),
                mounts,
                workingDirectory);
    }

    public boolean isInContainer() {
        return !workingDirectory.isEmpty();
    }

    /// Returns the host paths that may be visible at a path of the container.
    public Stream<Path> mountedAt(String path) {
        Path inside = Path.of(workingDirectory).resolve(path).normalize();
        return mounts.entrySet().stream()
                .filter(mount -> inside.startsWith(mount.getValue()))
                .map(mount -> mount.getKey().resolve(Path.of(mount.getValue()).relativize(inside)));
    }
}

package io.mainstay.server.migrate.project;

import io.mainstay.cli.CliJson;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.configuration.properties.YamlFlattener;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The services of Compose files that run together.
public record ComposeProject(List<Path> files, List<ComposeService> services) {
    public static final ComposeProject NONE = new ComposeProject(List.of(), List.of());

    private static final Pattern MERGE_TAG =
            Pattern.compile("(?m)^[^#\\n]*: +!(reset|override)\\b");

    /// @param overrides variables that replace those of `.env`
    public static ComposeProject read(
            ProjectFiles project,
            List<Path> files,
            Map<String, String> overrides,
            MigrationReport report) {
        Path directory = ProjectFiles.directoryOf(files.getFirst());
        Map<String, String> variables = new HashMap<>(Map.of("PWD", directory.toString()));
        if (project.contains(directory.resolve(".env"))) {
            variables.putAll(EnvFile.read(project, directory.resolve(".env"), overrides, Map.of()));
        }
        variables.putAll(overrides);
        Map<String, ComposeService> services = new TreeMap<>();
        ComposeInheritance inheritance =
                new ComposeInheritance(project, file -> load(project, file, variables));
        for (Path file : files) {
            Object root = load(project, file, variables);
            if (!services.isEmpty() && MERGE_TAG.matcher(project.text(file)).find()) {
                throw project.invalid(
                        file,
                        0,
                        "!reset and !override are not supported; pass the output of 'docker compose config' with --compose");
            }
            if (CliJson.member(root, "include") != null) {
                report.addRisk(
                        "The services in 'include' are not read. Pass those files with --compose too",
                        project.name(file));
            } else if (!(CliJson.member(root, "services") instanceof Map<?, ?>)) {
                throw project.invalid(file, 0, "the Compose file has no mapping 'services'");
            }
            if (CliJson.member(root, "services") instanceof Map<?, ?> declared) {
                declared.forEach(
                        (name, service) -> {
                            if (!(service instanceof Map<?, ?> layer) || !hasValidKeys(layer)) {
                                throw project.invalid(
                                        file,
                                        0,
                                        "service '"
                                                + name
                                                + "' must be a mapping with keys in lower case");
                            }
                            ComposeService merged =
                                    services.computeIfAbsent(
                                            name.toString(),
                                            key -> new ComposeService(key, directory));
                            if (!inheritance.merge(merged, file, layer)) {
                                report.addRisk(
                                        "These Compose services inherit settings with 'extends' from another directory, which are not read. Pass the output of 'docker compose config' with --compose",
                                        merged.name());
                            }
                        });
            }
        }
        services.values().forEach(service -> readEnvironment(project, service, variables, report));
        return new ComposeProject(files, List.copyOf(services.values()));
    }

    private static boolean hasValidKeys(Map<?, ?> service) {
        return service.keySet().stream().allMatch(key -> key.toString().matches("[a-z_]+|x-.*"));
    }

    private static Object load(ProjectFiles project, Path file, Map<String, String> variables) {
        try {
            return YamlFlattener.readTree(
                    project.text(file),
                    ProjectFiles.LIMITS,
                    text -> ComposeVariables.interpolate(text, variables));
        } catch (PropertyFileException e) {
            throw project.invalid(file, e);
        }
    }

    private static void readEnvironment(
            ProjectFiles project,
            ComposeService service,
            Map<String, String> variables,
            MigrationReport report) {

        Map<String, String> declared = service.declared("environment", variables);
        for (Object entry : service.elements("env_file").toList()) {
            Path file =
                    service.resolve(
                            String.valueOf(
                                    entry instanceof Map<?, ?> map ? map.get("path") : entry));
            if (!project.contains(file)) {
                report.addRisk(
                        "These files of 'env_file' are missing, and may have addresses or passwords. Add them, or pass their variables with --set",
                        ComposeVariables.withPlaceholders(project.name(file)));
            } else if ("raw".equals(CliJson.member(entry, "format"))) {
                service.environment().putAll(EnvFile.readRaw(project, file));
            } else {
                Map<String, String> visible = new HashMap<>(declared);
                visible.entrySet()
                        .removeIf(
                                each ->
                                        each.getValue()
                                                .equals(ComposeVariables.unset(each.getKey())));
                visible.putAll(variables);
                service.environment()
                        .putAll(EnvFile.read(project, file, visible, service.environment()));
            }
        }
        service.environment().putAll(declared);
    }

    /// Returns the names under which other containers reach a service.
    public Set<String> hostNames(ComposeService service) {
        Set<String> names =
                new TreeSet<>(
                        List.of(
                                service.name(),
                                service.text("container_name"),
                                service.text("hostname")));
        service.mapping("networks")
                .values()
                .forEach(
                        network ->
                                CliJson.list(network, "aliases")
                                        .forEach(alias -> names.add(alias.toString())));
        for (ComposeService other : services) {
            for (String attribute : List.of("links", "external_links")) {
                for (String link : other.mapping(attribute).keySet()) {
                    List<String> parts = List.of(link.split(":", 2));
                    if (names.contains(parts.getFirst())) {
                        names.add(parts.getLast());
                    }
                }
            }
        }
        names.removeIf(name -> name.isEmpty() || !ComposeVariables.isResolved(name));
        return names;
    }
}

package io.mainstay.server.migrate.project;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The instructions of a Dockerfile that determine how its container starts.
///
/// @param baseImage without its tag
/// @param entrypoint the words; the shell form begins with `sh -c`
public record Dockerfile(
        String baseImage,
        Map<String, String> environment,
        String workingDirectory,
        List<String> entrypoint,
        List<String> command) {
    public static final Dockerfile NONE = new Dockerfile("", Map.of(), "/", List.of(), List.of());

    /// Reads the last stage, with the stages that it builds on. Returns [#NONE] for a missing file.
    ///
    /// @param arguments the values of `ARG`s
    /// @param target the stage to read instead of the last; empty for none
    public static Dockerfile read(
            ProjectFiles files, Path file, Map<String, String> arguments, String target) {
        if (!files.contains(file)) {
            return NONE;
        }
        Map<String, Dockerfile> stages = new HashMap<>();
        Map<String, String> declared = new HashMap<>();
        Dockerfile image = NONE;
        String stage = "";
        String text =
                files.text(file).replaceAll("(?m)^\\h*#.*\\n?", "").replaceAll("\\\\\\h*\\n", "");
        for (String line : text.lines().toList()) {
            String[] parts = line.strip().split("\\s+", 2);
            String rest = parts.length == 2 ? parts[1] : "";
            Map<String, String> visible = new HashMap<>(declared);
            visible.putAll(image.environment);
            switch (parts[0].toUpperCase(Locale.ROOT)) {
                case "FROM" -> {
                    String[] words =
                            expand(rest, declared)
                                    .replaceFirst("^--\\S+\\s+", "")
                                    .toLowerCase(Locale.ROOT)
                                    .split("\\s+", -1);
                    stage = words.length == 3 ? words[2] : "";
                    image =
                            stages.getOrDefault(
                                    words[0],
                                    new Dockerfile(
                                            words[0].replaceFirst("[:@][^/]*$", ""),
                                            Map.of(),
                                            "/",
                                            List.of(),
                                            List.of()));
                }
                case "ARG" -> {
                    for (String word : ShellWords.split(rest)) {
                        String[] pair = word.split("=", 2);
                        if (arguments.get(pair[0]) instanceof String given) {
                            declared.put(pair[0], given);
                        } else if (pair.length == 2) {
                            declared.put(pair[0], expand(pair[1], visible));
                        }
                    }
                }
                case "ENV" -> image = image.withVariables(rest, visible);
                case "WORKDIR" ->
                        image = image.withDirectory(expand(rest, visible).replace("\"", ""));
                case "ENTRYPOINT" -> image = image.withProgram(words(rest), image.command);
                case "CMD" -> image = image.withProgram(image.entrypoint, words(rest));
                default -> {}
            }
            stages.put(stage, image);
        }
        return target.isEmpty()
                ? image
                : stages.getOrDefault(target.toLowerCase(Locale.ROOT), image);
    }

    private Dockerfile withDirectory(String path) {
        return new Dockerfile(
                baseImage,
                environment,
                path.startsWith("/") ? path : workingDirectory + "/" + path,
                entrypoint,
                command);
    }

    private Dockerfile withProgram(List<String> newEntrypoint, List<String> newCommand) {
        return new Dockerfile(baseImage, environment, workingDirectory, newEntrypoint, newCommand);
    }

    /// Reads `NAME=VALUE ...`, or the older `NAME VALUE`.
    private Dockerfile withVariables(String text, Map<String, String> visible) {
        Map<String, String> all = new TreeMap<>(environment);
        List<String> words = ShellWords.split(text);
        if (!words.isEmpty() && !words.getFirst().contains("=")) {
            words =
                    List.of(
                            words.getFirst()
                                    + "="
                                    + String.join(" ", words.subList(1, words.size())));
        }
        for (String word : words) {
            String[] pair = word.split("=", 2);
            if (pair.length == 2) {
                all.put(pair[0], expand(pair[1], visible));
            }
        }
        return new Dockerfile(baseImage, all, workingDirectory, entrypoint, command);
    }

    private static String expand(String text, Map<String, String> variables) {
        return ComposeVariables.withoutUnset(ComposeVariables.interpolate(text, variables));
    }

    private static List<String> words(String text) {
        try {
            if (text.startsWith("[") && CliJson.parse(text) instanceof List<?> list) {
                return list.stream().map(String::valueOf).toList();
            }
        } catch (CliException notJson) {
            // Docker also takes that for the shell form.
        }
        return List.of("sh", "-c", text);
    }
}

package io.mainstay.server.migrate.project;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One service of a Compose project, merged from its files. Accepts the short and the long syntax of
/// each attribute.
public final class ComposeService {
    private static final Pattern PORT_RANGE =
            Pattern.compile("(?:.*:)?(\\d{1,5})(?:-\\d+)?:(\\d{1,5})(?:-(\\d{1,5}))?(?:/tcp)?");

    private final String name;
    private final Path directory;

    /// The service's mapping in each file, in their order.
    private final List<Map<?, ?>> layers = new ArrayList<>();

    private final Map<String, String> environment = new TreeMap<>();

    ComposeService(String name, Path directory) {
        this.name = name;
        this.directory = directory;
    }

    void merge(Map<?, ?> layer) {
        layers.add(layer);
    }

    public String name() {
        return name;
    }

    /// Returns the directory of the project's first file.
    public Path directory() {
        return directory;
    }

    public Map<String, String> environment() {
        return environment;
    }

    private Stream<Object> values(String attribute) {
        return layers.stream()
                .<Object>map(layer -> layer.get(attribute))
                .filter(value -> value != null && !value.equals(""));
    }

    private Object last(String attribute) {
        return values(attribute).reduce("", (_, later) -> later);
    }

    public String text(String attribute) {
        return last(attribute).toString();
    }

    /// Returns the elements of a list, or the given field of those in the long syntax.
    public List<String> list(String attribute, String field) {
        return elements(attribute)
                .map(each -> String.valueOf(each instanceof Map<?, ?> map ? map.get(field) : each))
                .distinct()
                .toList();
    }

    Stream<Object> elements(String attribute) {
        return values(attribute).flatMap(ComposeService::elementsOf);
    }

    private static Stream<Object> elementsOf(Object value) {
        return value instanceof List<?> list
                ? list.stream().map(Object.class::cast)
                : Stream.of(value);
    }

    /// Returns a mapping. The elements of a list become keys with an empty string.
    public Map<String, Object> mapping(String attribute) {
        Map<String, Object> entries = new LinkedHashMap<>();
        elements(attribute)
                .forEach(
                        each -> {
                            if (each instanceof Map<?, ?> map) {
                                map.forEach(
                                        (key, value) ->
                                                entries.put(
                                                        key.toString(),
                                                        Objects.requireNonNullElse(value, "")));
                            } else {
                                entries.put(each.toString(), "");
                            }
                        });
        return entries;
    }

    /// Returns the variables of an attribute. One without a value gets that of the project, while an
    /// empty one stays empty.
    Map<String, String> declared(String attribute, Map<String, String> project) {
        return variablesOf(elements(attribute), project);
    }

    private static Map<String, String> variablesOf(
            Stream<Object> elements, Map<String, String> project) {
        Map<String, String> variables = new TreeMap<>();
        BiConsumer<String, @Nullable Object> put =
                (name, value) ->
                        variables.put(
                                name,
                                value != null
                                        ? value.toString()
                                        : project.getOrDefault(name, ComposeVariables.unset(name)));
        elements.forEach(
                each -> {
                    if (each instanceof Map<?, ?> map) {
                        map.forEach((name, value) -> put.accept(name.toString(), value));
                    } else {
                        String[] pair = each.toString().split("=", 2);
                        put.accept(pair[0].strip(), pair.length == 2 ? pair[1] : null);
                    }
                });
        return variables;
    }

    /// Returns the image without its tag.
    public String image() {
        return text("image").toLowerCase(Locale.ROOT).replaceFirst("[:@][^/]*$", "");
    }

    private Stream<Object> build(String field) {
        return values("build")
                .flatMap(
                        build ->
                                Stream.ofNullable(
                                        build instanceof Map<?, ?> map
                                                ? map.get(field)
                                                : field.equals("context") ? build : null));
    }

    private String buildText(String field, String defaultValue) {
        return build(field).map(Object::toString).reduce(defaultValue, (_, later) -> later);
    }

    public @Nullable Path buildContext() {
        return last("build").equals("") ? null : resolve(buildText("context", "."));
    }

    /// Returns the path of the Dockerfile, which may not exist; `null` without a build.
    public @Nullable Path dockerfilePath(ProjectFiles files) {
        if (!(buildContext() instanceof Path context)) {
            return null;
        }
        String usual = files.contains(context.resolve("dockerfile")) ? "dockerfile" : "Dockerfile";
        return context.resolve(buildText("dockerfile", usual).replace('\\', '/')).normalize();
    }

    public Dockerfile dockerfile(ProjectFiles files) {
        Stream<Object> arguments = build("args").flatMap(ComposeService::elementsOf);
        return dockerfilePath(files) instanceof Path file
                ? Dockerfile.read(
                        files, file, variablesOf(arguments, Map.of()), buildText("target", ""))
                : Dockerfile.NONE;
    }

    /// Returns the words of `entrypoint` and `command`, also those within `sh -c`.
    public List<String> command() {
        return command(Dockerfile.NONE);
    }

    /// Like [#command()], with the image's parts that the service does not replace.
    public List<String> command(Dockerfile image) {
        Object entrypoint = last("entrypoint");
        Object command = last("command");
        if (entrypoint.equals("")) {
            entrypoint = image.entrypoint();
            command = command.equals("") ? image.command() : command;
        }
        Map<String, String> variables = new HashMap<>(image.environment());
        variables.putAll(environment);
        List<String> words = new ArrayList<>();
        for (Object part : List.of(entrypoint, command)) {
            for (Object word :
                    part instanceof List<?> list ? list : ShellWords.split(part.toString())) {
                if (!words.isEmpty() && words.getLast().equals("-c")) {
                    words.addAll(
                            ShellWords.split(
                                    ComposeVariables.interpolate(word.toString(), variables)));
                } else {
                    words.add(word.toString());
                }
            }
        }
        return words;
    }

    /// Returns the words of the attributes that may name another service.
    public Set<String> words() {
        return Stream.of(
                        environment.values(),
                        command(),
                        mapping("depends_on").keySet(),
                        mapping("links").keySet(),
                        mapping("external_links").keySet())
                .flatMap(Collection::stream)
                .flatMap(text -> Stream.of(text.split("[^\\w.-]+", -1)))
                .collect(Collectors.toSet());
    }

    /// Returns the container's port for each published port.
    public Map<Integer, Integer> publishedPorts() {
        Map<Integer, Integer> ports = new TreeMap<>();
        for (Object each : elements("ports").toList()) {
            Matcher range =
                    PORT_RANGE.matcher(
                            each instanceof Map<?, ?> map
                                    ? map.get("published") + ":" + map.get("target")
                                    : each.toString().strip());
            if (range.matches()) {
                int first = Integer.parseInt(range.group(2));
                int last = range.group(3) == null ? first : Integer.parseInt(range.group(3));
                for (int port = first; port <= last; port++) {
                    ports.put(Integer.parseInt(range.group(1)) + port - first, port);
                }
            }
        }
        return ports;
    }

    /// Returns the ports of the short syntax that have no fixed TCP port on the host.
    public List<String> otherPorts() {
        return elements("ports")
                .filter(String.class::isInstance)
                .map(each -> each.toString().strip())
                .filter(each -> !PORT_RANGE.matcher(each).matches())
                .map(ComposeVariables::withPlaceholders)
                .toList();
    }

    /// Returns the path in the container for each host path that is mounted.
    public Map<Path, String> mounts() {
        Map<Path, String> mounts = new TreeMap<>();
        for (Object each : elements("volumes").toList()) {
            String[] parts =
                    (each instanceof Map<?, ?> map
                                    ? map.get("source") + ":" + map.get("target")
                                    : each.toString())
                            .split(":", -1);
            if (parts.length > 1 && parts[0].matches(".*[/\\\\].*|\\.+")) {
                mounts.put(resolve(parts[0]), parts[1]);
            }
        }
        return mounts;
    }

    Path resolve(String path) {
        return directory.resolve(path.replace('\\', '/')).normalize();
    }

    public Set<String> networks() {
        Set<String> named = mapping("networks").keySet();
        return named.isEmpty() ? Set.of("default") : named;
    }
}

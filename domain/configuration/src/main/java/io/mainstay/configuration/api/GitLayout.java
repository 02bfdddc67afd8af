package io.mainstay.configuration.api;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/// Describes how the files of a mirrored commit map to the documents of a group. It is stored as one of
/// them, so it changes atomically with them, and every node can serve them. Paths have `:` for `/`.
///
/// @param label the branch or tag
/// @param directories those that a search path may match, sorted, each with a final colon
/// @param paths the path of each document whose name differs from it, by name
/// @param problems the files that are no documents, by path, with the reason
public record GitLayout(
        String label,
        List<String> searchPaths,
        List<String> directories,
        Map<String, String> paths,
        Map<String, String> problems) {

    /// No file has this name, because the mirror skips those that start with a dot.
    public static final String DOCUMENT = ".git-layout.json";

    /// The layout of a group without that document: each name is a path, and only the root is searched.
    public static final GitLayout FLAT =
            new GitLayout("", List.of(), List.of(), Map.of(), Map.of());

    private static final JsonMapper JSON = new JsonMapper();

    public GitLayout {
        Objects.requireNonNull(label);
        searchPaths = List.copyOf(searchPaths);
        directories = List.copyOf(directories);
        paths = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(paths)));
        problems = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(problems)));
    }

    /// @throws IllegalArgumentException if a user has overwritten the document
    public static GitLayout parse(DocumentContent content) {
        try {
            if (JSON.readValue(content.bytes(), GitLayout.class) instanceof GitLayout layout) {
                return layout;
            }
            throw new IllegalArgumentException("it is null");
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException(malformed.getOriginalMessage(), malformed);
        }
    }

    public DocumentContent toContent() {
        return DocumentContent.wrap(JSON.writeValueAsBytes(this));
    }

    /// Returns the directories of a request in ascending precedence, starting with the root.
    ///
    /// @param onPattern gets the cost of each pattern, and may throw to limit the work
    public List<String> locations(
            List<String> applications, List<String> profiles, IntConsumer onPattern) {
        Set<String> locations = new LinkedHashSet<>(List.of(""));
        Set<SearchPath> patterns = new LinkedHashSet<>();
        for (String text : searchPaths) {
            for (String profile : profiles) {
                for (String application : applications) {
                    SearchPath pattern = SearchPath.of(text, application, profile, label);
                    onPattern.accept(text.length() + application.length() + profile.length());
                    if (patterns.add(pattern)) {
                        onPattern.accept(directories.size());
                        directories.stream().filter(pattern::matches).forEach(locations::add);
                    }
                }
            }
        }
        return List.copyOf(locations);
    }

    /// Returns the name of a path's document; `null` if that name belongs to another path.
    public @Nullable String nameOf(String path) {
        for (int colon = path.indexOf(':'); colon >= 0; colon = path.indexOf(':', colon + 1)) {
            String name = path.substring(colon + 1);
            if (path.equals(paths.get(name))) {
                return name;
            }
        }
        return paths.containsKey(path) ? null : path;
    }
}

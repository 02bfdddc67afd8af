package io.mainstay.gateway.file;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.gateway.clause.BadClauseException;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Looks up any property of a Spring application by the rules of route files: profiles, relaxed
/// names, placeholders and environment variables. Not thread-safe.
public final class SpringEnvironment {
    private final FileDiagnostics diagnostics = new FileDiagnostics();
    private final ProfileSelector.Selection active;
    private final PlaceholderResolver placeholders;
    private final PropertyNode root;

    /// The variables by their letters and digits. One with a property's name, which is an argument or a
    /// system property, replaces one of the environment.
    private final Map<String, String> relaxedVariables = new HashMap<>();

    /// @param documents later ones override earlier ones
    /// @param variables override the documents
    /// @param profiles the active profiles; `null` to take them from the variables and documents
    public SpringEnvironment(
            List<List<PropertyEntry>> documents,
            Map<String, String> variables,
            @Nullable List<String> profiles) {
        variables.forEach(
                (name, value) ->
                        relaxedVariables.merge(
                                relaxed(name),
                                value,
                                (first, later) -> name.contains(".") ? later : first));
        active = ProfileSelector.select(documents, variables, profiles, diagnostics);
        placeholders = new PlaceholderResolver(variables, active.documents());
        root = PropertyNode.root(active.documents(), placeholders, new FileDiagnostics());
    }

    /// Returns the spelling that a key shares with its environment variable.
    public static String relaxed(String name) {
        return normalize(name).replace(".", "");
    }

    /// Normalizes a key for comparison: keeps its letters, digits and dots, in lower case.
    public static String normalize(String key) {
        return PropertyNode.uniform(key);
    }

    public List<String> profiles() {
        return active.profiles();
    }

    /// Returns the reasons why the active documents cannot be determined.
    public List<String> profileProblems() {
        return diagnostics.problems().stream().map(RouteFileReader.Diagnostic::message).toList();
    }

    /// Returns the active ones of the lists that the constructor got.
    public List<List<PropertyEntry>> activeDocuments() {
        return active.documents();
    }

    /// Returns the value of a property, with commas between the elements of a list; empty if it is
    /// not set.
    ///
    /// @throws BadClauseException if a placeholder has no value
    public String value(String key) throws BadClauseException {
        String name = relaxed(key);
        String variable = relaxedVariables.get(name);
        if (variable == null && relaxedVariables.containsKey(name + 0)) {
            variable =
                    IntStream.iterate(0, i -> relaxedVariables.containsKey(name + i), i -> i + 1)
                            .mapToObj(i -> relaxedVariables.get(name + i))
                            .collect(Collectors.joining(","));
        }
        return variable != null ? resolve(variable) : documentValue(key);
    }

    /// Like [#value], but a variable only supplies placeholders.
    public String documentValue(String key) throws BadClauseException {
        return resolve(
                root.child(key).lastDocument().values().stream()
                        .map(PropertyNode::unresolved)
                        .collect(Collectors.joining(",")));
    }

    /// Returns the variable that supplies a name: `BOOKS_URL` supplies `books.url`.
    public @Nullable String variable(String name) {
        return placeholders.variable(name);
    }

    /// Replaces the placeholders of a string.
    public String resolve(String text) throws BadClauseException {
        return placeholders.resolveAll(text).strip();
    }

    /// Returns the keys, as written, that have a value at or below a prefix.
    public List<String> keys(String prefix) {
        return root.child(prefix).values().stream().map(PropertyNode::key).toList();
    }

    /// Returns the keys of the entries of a map, or of the elements of a list.
    public List<String> children(String prefix) {
        return root.child(prefix).children().stream()
                .map(child -> prefix + "." + child.name())
                .toList();
    }
}

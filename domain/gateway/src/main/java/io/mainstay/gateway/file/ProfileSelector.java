package io.mainstay.gateway.file;

import io.mainstay.configuration.properties.ProfileExpression;
import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.gateway.clause.BadClauseException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Selects the documents of a file that are active, as Spring Boot does.
///
/// The active profiles come from the variable `spring.profiles.active`, or else from the documents
/// without a condition. `spring.profiles.include`, `.group` and `.default` apply.
final class ProfileSelector {

    /// @param documents the active documents, in file order
    /// @param profiles the active profiles
    record Selection(List<List<PropertyEntry>> documents, List<String> profiles) {}

    private ProfileSelector() {}

    static Selection select(
            List<List<PropertyEntry>> documents,
            Map<String, String> variables,
            FileDiagnostics diagnostics) {
        return select(documents, variables, null, diagnostics);
    }

    /// @param profiles the active profiles; `null` to take them from the variables and documents
    static Selection select(
            List<List<PropertyEntry>> documents,
            Map<String, String> variables,
            @Nullable List<String> profiles,
            FileDiagnostics diagnostics) {
        PlaceholderResolver variablesOnly = new PlaceholderResolver(variables, List.of());
        List<PropertyNode> roots = new ArrayList<>();
        List<List<PropertyEntry>> common = new ArrayList<>();
        for (List<PropertyEntry> document : documents) {
            PropertyNode root = PropertyNode.root(List.of(document), variablesOnly, diagnostics);
            roots.add(root);
            if (!condition(root).exists() && !platform(root).exists()) {
                common.add(document);
            }
        }
        // If no document has a condition, a profile name that cannot be resolved here is harmless.
        FileDiagnostics profileDiagnostics =
                common.size() == documents.size() ? new FileDiagnostics() : diagnostics;
        PlaceholderResolver placeholders = new PlaceholderResolver(variables, common);
        PropertyNode base = PropertyNode.root(common, placeholders, profileDiagnostics);
        Set<String> active =
                profiles != null
                        ? new LinkedHashSet<>(profiles)
                        : active(
                                base.child("spring.profiles"),
                                common.stream()
                                        .map(
                                                each ->
                                                        PropertyNode.root(
                                                                List.of(each),
                                                                placeholders,
                                                                profileDiagnostics))
                                        .toList(),
                                placeholders);
        String cloud = placeholders.variable("spring.main.cloud-platform");
        String platform = cloud != null ? cloud : base.child("spring.main.cloud-platform").text("");
        List<List<PropertyEntry>> selected = new ArrayList<>();
        for (int i = 0; i < documents.size(); i++) {
            if (isActive(roots.get(i), active, platform, diagnostics)) {
                selected.add(documents.get(i));
            }
        }
        return new Selection(selected, List.copyOf(active));
    }

    private static PropertyNode platform(PropertyNode root) {
        return root.child("spring.config.activate.on-cloud-platform");
    }

    /// Returns `on-profile`, or `spring.profiles` as used before Spring Boot 2.4.
    private static PropertyNode condition(PropertyNode root) {
        PropertyNode legacy = root.child("spring.profiles");
        return legacy.hasValue() || legacy.child("0").exists()
                ? legacy
                : root.child("spring.config.activate.on-profile");
    }

    /// Unlike other lists, `include` adds up over all sources, from the highest precedence down.
    private static Set<String> active(
            PropertyNode profiles, List<PropertyNode> common, PlaceholderResolver placeholders) {
        Deque<String> pending = new ArrayDeque<>(given("include", placeholders).orElse(List.of()));
        common.reversed()
                .forEach(root -> pending.addAll(root.child("spring.profiles.include").texts()));
        pending.addAll(given("active", placeholders).orElseGet(profiles.child("active")::texts));
        if (pending.isEmpty()) {
            PropertyNode defaults = profiles.child("default");
            pending.addAll(
                    given("default", placeholders)
                            .orElseGet(
                                    () ->
                                            defaults.exists()
                                                    ? defaults.texts()
                                                    : List.of("default")));
        }
        Set<String> active = new LinkedHashSet<>();
        while (!pending.isEmpty()) {
            String profile = pending.removeFirst();
            if (active.add(profile)) {
                // The members of a group come right after its profile.
                given("group." + profile, placeholders)
                        .orElseGet(profiles.child("group").child(profile)::texts)
                        .reversed()
                        .forEach(pending::addFirst);
            }
        }
        return active;
    }

    /// Returns the profiles in the variable for a key below `spring.profiles`.
    private static Optional<List<String>> given(String key, PlaceholderResolver placeholders) {
        String names = placeholders.variable("spring.profiles." + key);
        if (names == null) {
            return Optional.empty();
        }
        try {
            names = placeholders.resolveAll(names);
        } catch (BadClauseException unresolved) {
            // The placeholder remains as the name of the profile, which the caller reports.
        }
        return Optional.of(
                Stream.of(names.split(",", -1))
                        .map(String::strip)
                        .filter(name -> !name.isEmpty())
                        .toList());
    }

    private static boolean isActive(
            PropertyNode root, Set<String> active, String platform, FileDiagnostics diagnostics) {
        String requiredPlatform = platform(root).text("");
        if (!requiredPlatform.isEmpty()
                && !requiredPlatform.equalsIgnoreCase(platform.isEmpty() ? "none" : platform)) {
            diagnostics.note(
                    platform(root).line(),
                    "the document for platform '%s' is skipped; --set spring.main.cloud-platform=%s selects it"
                            .formatted(requiredPlatform, requiredPlatform));
            return false;
        }
        PropertyNode condition = condition(root);
        List<String> expressions = condition.texts();
        if (expressions.isEmpty()) {
            return true;
        }
        for (String key : List.of("active", "include", "default", "group")) {
            if (root.child("spring.profiles." + key).exists()) {
                diagnostics.unsupported(
                        root.child("spring.profiles." + key),
                        "a profile-specific document cannot activate profiles; use spring.profiles.group in the first document");
            }
        }
        boolean matches = false;
        for (String expression : expressions) {
            try {
                matches |= ProfileExpression.matches(expression, active);
                checkLetterCase(expression, active, condition, diagnostics);
            } catch (IllegalArgumentException malformed) {
                diagnostics.problem(
                        condition.line(),
                        condition.key()
                                + " is not a valid profile expression: "
                                + malformed.getMessage());
            }
        }
        if (!matches) {
            diagnostics.note(
                    condition.line(),
                    "the document for profile '%s' is skipped (active: %s); use --profile to select other profiles"
                            .formatted(String.join(",", expressions), String.join(",", active)));
        }
        return matches;
    }

    /// Spring compares profiles exactly, so `Live` for `live` would silently select other routes.
    private static void checkLetterCase(
            String expression,
            Set<String> active,
            PropertyNode condition,
            FileDiagnostics diagnostics) {
        for (String name : expression.split("[\\s&|!()]+", -1)) {
            if (!active.contains(name) && active.stream().anyMatch(name::equalsIgnoreCase)) {
                diagnostics.problem(
                        condition.line(),
                        "the profile '%s' differs from an active one (%s) in letter case only: spell both the same"
                                .formatted(name, String.join(",", active)));
            }
        }
    }
}

package io.mainstay.server.migrate.project;

import io.mainstay.configuration.properties.PropertyEntry;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A document of an application's configuration, with the documents that it imports. The tree has the
/// precedence of Spring Boot's `ConfigDataEnvironmentContributor`: an import overrides the document
/// that declares it, but nothing above that document.
final class ConfigSource {
    /// Imports are loaded twice: before the profiles are known, and then for their profile variants.
    enum Phase {
        BEFORE_PROFILES,
        AFTER_PROFILES
    }

    final String origin;

    /// The resource that the document is from, for relative imports; empty if it is not a file.
    final String location;

    final List<PropertyEntry> document;

    /// The locations of `spring.config.import`, once it was read.
    final List<String> imports = new ArrayList<>();

    private boolean isProfileSpecific;

    /// Both in descending precedence.
    private final List<ConfigSource> before = new ArrayList<>();

    private final List<ConfigSource> after = new ArrayList<>();

    ConfigSource(
            String origin,
            String location,
            List<PropertyEntry> document,
            boolean isProfileSpecific) {
        this.origin = origin;
        this.location = location;
        this.document = document;
        this.isProfileSpecific = isProfileSpecific;
    }

    /// Returns this source and its imports, in descending precedence.
    Stream<ConfigSource> descending() {
        return Stream.concat(
                Stream.concat(after.stream(), before.stream()).flatMap(ConfigSource::descending),
                Stream.of(this));
    }

    /// Adds the imports of a phase. The profile variants that the earlier imports have imported move above them, by one level.
    ///
    /// @param sources in descending precedence
    void addImports(Phase phase, List<ConfigSource> sources) {
        if (phase == Phase.BEFORE_PROFILES) {
            before.addAll(sources);
        } else {
            List<ConfigSource> variants = new ArrayList<>();
            before.forEach(source -> source.moveVariantsTo(variants));
            after.addAll(variants);
            after.addAll(sources);
        }
    }

    /// Adds a source that overrides this one and all its imports.
    void addOverride(ConfigSource source) {
        after.addFirst(source);
    }

    private void moveVariantsTo(List<ConfigSource> variants) {
        for (List<ConfigSource> children : List.of(before, after)) {
            for (ConfigSource child : List.copyOf(children)) {
                if (child.isProfileSpecific) {
                    child.isProfileSpecific = false;
                    children.remove(child);
                    variants.add(child);
                }
            }
        }
    }
}

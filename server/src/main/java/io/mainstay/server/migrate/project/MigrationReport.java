package io.mainstay.server.migrate.project;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The explanation of a plan for its user. It names settings and users, but no secrets.
public final class MigrationReport {
    public enum Section {
        MOVES("moves", "Moves to Mainstay"),
        STAYS("stays", "Stays"),
        ADDRESSES("addresses", "Addresses"),
        NOT_MOVED("notMoved", "Not moved"),
        MANUAL("manualSteps", "Manual steps"),
        ACCEPTED("accepted", "Accepted with --accept"),
        /// A plan with questions is neither applied nor written.
        QUESTIONS("questions", "Open questions");

        private final String field;
        private final String title;

        Section(String field, String title) {
            this.field = field;
            this.title = title;
        }
    }

    /// The items of each heading.
    private final Map<Section, Map<String, Set<String>>> sections = new EnumMap<>(Section.class);

    private final Set<String> accepted;
    private final Set<String> risks = new TreeSet<>();

    /// @param accepted the names of the risks that the user accepts
    public MigrationReport(Set<String> accepted) {
        this.accepted = accepted;
    }

    /// Adds a difference that may lose data or change access. It is a question until the user accepts
    /// it by name.
    public void addRisk(String description, String name) {
        risks.add(name);
        if (accepted.contains(name)) {
            add(Section.ACCEPTED, description, name);
        } else {
            add(Section.QUESTIONS, description + ". To continue, pass --accept with", name);
        }
    }

    /// Returns the accepted names that no risk has.
    public List<String> unusedAcceptances() {
        return accepted.stream().filter(name -> !risks.contains(name)).toList();
    }

    public void add(Section section, String line) {
        items(section, line);
    }

    /// Adds an item to the line that begins with `heading`.
    public void add(Section section, String heading, String item) {
        items(section, heading).add(item);
    }

    private Set<String> items(Section section, String heading) {
        return sections.computeIfAbsent(section, _ -> new TreeMap<>())
                .computeIfAbsent(heading, _ -> new TreeSet<>());
    }

    public List<String> lines(Section section) {
        List<String> lines = new ArrayList<>();
        sections.getOrDefault(section, Map.of())
                .forEach(
                        (heading, items) ->
                                lines.add(
                                        items.isEmpty()
                                                ? heading
                                                : heading + ": " + String.join(", ", items)));
        return lines;
    }

    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        for (Section section : Section.values()) {
            json.put(section.field, lines(section));
        }
        return json;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Section section : sections.keySet()) {
            text.append(section.title).append('\n');
            for (String line : lines(section)) {
                text.append("  - ").append(line.replaceAll("[\\p{Cc}\\p{Cf}]", "?")).append('\n');
            }
            text.append('\n');
        }
        return text.toString();
    }
}

package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Keeps the declaration order of enums out of everything that is stored or sent.
///
/// Reads the sources, because in class files every `switch` over an enum calls `ordinal()`.
class ExplicitNumbersTest {

    /// Classes that use an enum's order in memory only: as an array index or a rank.
    private static final Set<String> IN_MEMORY_ONLY =
            Set.of(
                    "EntryIndex",
                    "NamespaceResponseCaches",
                    "NodeHistory",
                    "HistorySampler",
                    "PublishOutcomeAggregator",
                    "MessageProperties",
                    "ProtocolCounters",
                    "RoutePriority",
                    "SampleRing",
                    "TrafficCounters");

    private static final Pattern DEPENDS_ON_ORDER =
            Pattern.compile(
                    "\\bordinal\\(\\)|::ordinal\\b"
                            + "|(?<!\\.)\\bvalues\\(\\)\\[|\\b[A-Z]\\w*\\.values\\(\\)\\["
                            + "|\\[]\\s+\\w+\\s+=\\s+([\\w.]*\\b[A-Z]\\w*\\.)?values\\(\\);");

    @Test
    void noCodecDependsOnTheOrderOfAnEnum() throws IOException {
        Set<String> found = new TreeSet<>();
        for (Path file : MainSources.all()) {
            if (DEPENDS_ON_ORDER.matcher(Files.readString(file)).find()) {
                found.add(file.getFileName().toString().replace(".java", ""));
            }
        }
        assertThat(found)
                .as("Implement NumberedEnum; list a class here only if the order stays in memory")
                .containsExactlyInAnyOrderElementsOf(IN_MEMORY_ONLY);
    }

    @Test
    void everyWayToDependOnTheOrderIsFound() {
        assertThat(
                        List.of(
                                "out.number(kind.ordinal());",
                                "kinds.map(Kind::ordinal)",
                                "Kind.values()[in.get()]",
                                "return values()[number];",
                                "Kind[] KINDS = Outer.Kind.values();"))
                .allMatch(line -> DEPENDS_ON_ORDER.matcher(line).find());
        assertThat(List.of("for (Kind kind : Kind.values()) {", "sample.values()[0]"))
                .noneMatch(line -> DEPENDS_ON_ORDER.matcher(line).find());
    }
}

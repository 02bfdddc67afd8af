package io.mainstay.it.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.Set;

class ExpectedDifferencesTest {

    private final ExpectedDifferences differences =
            new ExpectedDifferences(
                    "list", "# A comment.\nOpen: a reason\nof two lines.\n    a.(*)\n    ? rare\n");

    @Test
    void listedDifferencePasses() {
        differences.record("a.(1)");
        differences.verify();
    }

    @Test
    void newDifferenceFails() {
        differences.record("a.(1)");
        differences.record("ab(1)");
        assertThatThrownBy(differences::verify).hasMessageContaining("new: ab(1)");
    }

    @Test
    void differenceThatHasGoneFailsIfItWasCompared() {
        differences.verify(entry -> entry.startsWith("b"));
        assertThatThrownBy(differences::verify).hasMessageEndingWith("gone: a.(*)\n");
    }

    @Test
    void entryNeedsAReason() {
        assertThatThrownBy(() -> new ExpectedDifferences("list", "Open: why\n    a\n\n    b"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void nullsDefaultsAndMissingFieldsDifferAlsoUnderAMask() {
        JsonNode peer = JsonMapper.shared().readTree("{\"a\":[{\"id\":5},{\"id\":6}],\"b\":false}");
        JsonNode node = JsonMapper.shared().readTree("{\"a\":[{\"id\":7},{\"id\":0}],\"c\":null}");
        JsonComparison.maskChosenValues(peer, Set.of("id"));
        JsonComparison.maskChosenValues(node, Set.of("id"));
        assertThat(JsonComparison.differences(peer, node))
                .containsExactly(
                        ".a.id: 0 instead of \"<NUMBER>\"",
                        ".b: nothing instead of false",
                        ".c: null instead of nothing");
    }
}

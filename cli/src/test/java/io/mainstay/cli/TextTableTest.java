package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.PrintWriter;
import java.io.StringWriter;

class TextTableTest {

    private static String printed(TextTable table, boolean abbreviate) {
        return printed(table, abbreviate, Integer.MAX_VALUE);
    }

    private static String printed(TextTable table, boolean abbreviate, int columns) {
        StringWriter out = new StringWriter();
        table.print(new PrintWriter(out), false, abbreviate, columns);
        return out.toString();
    }

    @Test
    void longCellsAreAbbreviatedOnATerminalAndStayDistinct() {
        String same = "x".repeat(200);
        TextTable table = new TextTable("name").row(same + "a").row(same + "b").row("b" + same);
        assertThat(printed(table, true).lines().map(String::length)).allMatch(n -> n <= 120);
        assertThat(printed(table, true).lines().distinct()).hasSize(4);
        assertThat(printed(new TextTable("name").row(same), false)).contains(same);
    }

    @Test
    void rowsWiderThanTheTerminalAreStacked() {
        TextTable table =
                new TextTable("queue", "type", "ready", "policy")
                        .row("orders-of-europe-and-asia", "classic", 5, null)
                        .row("b", "quorum", 0, "short");

        assertThat(printed(table, true, 30))
                .isEqualToNormalizingNewlines(
                        """
                        orders-of-europe-and-asia
                          type classic  ready 5
                        b
                          type quorum  ready 0
                          policy short
                        """);
        assertThat(printed(table, true, 60)).startsWith("QUEUE                      TYPE");
        assertThat(printed(table, true, 80)).isEqualTo(printed(table, true, 60));
    }

    @Test
    void twoColumnTablesAreNotStacked() {
        TextTable table =
                new TextTable("field", "value").row("name", "x".repeat(40)).row("ready", 1);
        assertThat(printed(table, true, 30)).startsWith("FIELD  VALUE").contains("ready  1");
    }

    @Test
    void controlCharactersAreEscaped() {
        assertThat(TextTable.text("{\n\t\"id\": 1\u202e}")).isEqualTo("{\\n\\t\"id\": 1?}");
    }
}

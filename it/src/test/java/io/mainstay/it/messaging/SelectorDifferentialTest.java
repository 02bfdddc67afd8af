package io.mainstay.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.mainstay.common.selector.Selector;

import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.filter.NonCachedMessageEvaluationContext;
import org.apache.activemq.selector.SelectorParser;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Evaluates generated selectors with our parser and with ActiveMQ's.
class SelectorDifferentialTest {
    private final Random random = new Random(1);

    @Test
    void generatedSelectorsMatchTheSameMessagesAsInActiveMq() throws Exception {
        List<String> differences = new ArrayList<>();
        int matches = 0;
        for (int round = 0; round < 5_000; round++) {
            Map<String, Object> properties =
                    Map.of(
                            "i",
                            random.nextInt(9) - 2,
                            "l",
                            random.nextLong(9),
                            "d",
                            random.nextInt(9) / 2.0,
                            "s",
                            word("ab%_"),
                            "t",
                            word("ab"),
                            "digit",
                            "1",
                            "b",
                            random.nextBoolean());
            ActiveMQMessage message = new ActiveMQMessage();
            message.setProperties(properties);
            var context = new NonCachedMessageEvaluationContext();
            context.setMessageReference(message);
            String text = condition(random.nextInt(3));
            boolean expected = SelectorParser.parse(text).matches(context);
            matches += expected ? 1 : 0;
            if (Selector.parseJms(text).matches(properties::get) != expected) {
                differences.add(text + " is " + expected + " for " + properties);
            }
        }
        assertThat(differences.stream().sorted(Comparator.comparing(String::length)).limit(20))
                .isEmpty();
        assertThat(matches).isBetween(1_000, 4_000);
    }

    @Test
    void invalidAndOversizedSelectorsAreRejected() {
        for (String text :
                List.of(
                        "a +",
                        "a + 1",
                        "a = NULL",
                        "a > 'x'",
                        "a LIKE b",
                        "a LIKE 'x' ESCAPE 'xy'",
                        "a IN (1)",
                        "a = 09",
                        "a CONTAINS 'x'",
                        "XPATH '/a'",
                        "REGEX('a', b)",
                        "a = " + "- ".repeat(99) + "b",
                        "a = 1" + " + 1".repeat(999),
                        "a LIKE '%" + "_".repeat(999) + "%'")) {
            assertThatIllegalArgumentException()
                    .as("%s", text)
                    .isThrownBy(() -> Selector.parseJms(text));
        }
    }

    private String condition(int depth) {
        if (depth > 0) {
            return pick("", "NOT ")
                    + "("
                    + condition(depth - 1)
                    + pick(" AND ", " or ")
                    + condition(depth - 1)
                    + ")";
        }
        String not = pick(" ", " NOT ");
        return switch (random.nextInt(8)) {
            case 0 -> sum() + pick(" = ", " <> ", " < ", " >= ") + sum();
            case 1 -> property() + pick(" = ", " <> ") + pick(property(), "'a'", "1", "TRUE");
            case 2 -> property() + pick(" <= ", " > ") + pick("i", "d", "s", "none", "2");
            case 3 -> property() + not + "BETWEEN " + sum() + " AND " + sum();
            case 4 -> property() + not + "IN ('a', '1', '" + word("ab") + "')";
            case 5 ->
                    pick("s", "t", property())
                            + not
                            + "LIKE '"
                            + word("ab%%_!")
                            + word("a%_")
                            + pick("'", "' ESCAPE '!'");
            case 6 -> property() + " IS" + not + "NULL";
            default -> not + pick("b", "none", "TRUE", "false");
        };
    }

    private String sum() {
        String number =
                pick("i", "l", "d", "-i", "none", "2", "-1", "0x3", "010", "4L", "1.5", "2e0");
        return random.nextInt(3) > 0
                ? number
                : number + pick(" + ", " - ", " * ", " / ", " % ") + sum();
    }

    private String property() {
        return pick("i", "l", "d", "s", "t", "digit", "b", "none");
    }

    private String word(String letters) {
        StringBuilder word = new StringBuilder();
        for (int left = random.nextInt(5); left > 0; left--) {
            word.append(letters.charAt(random.nextInt(letters.length())));
        }
        return word.toString();
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

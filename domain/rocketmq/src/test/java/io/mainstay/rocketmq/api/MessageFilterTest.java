package io.mainstay.rocketmq.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.selector.Selector;
import io.mainstay.platform.sim.Fuzzer;

import org.apache.rocketmq.filter.expression.BooleanExpression;
import org.apache.rocketmq.filter.expression.EvaluationContext;
import org.apache.rocketmq.filter.expression.MQFilterException;
import org.apache.rocketmq.filter.parser.SelectorParser;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

class MessageFilterTest {
    private final Random random = new Random(1);

    private record OracleContext(Map<String, String> properties) implements EvaluationContext {
        @Override
        public Object get(String name) {
            return properties.get(name);
        }

        @Override
        public Map<String, Object> keyValues() {
            return Map.copyOf(properties);
        }
    }

    @Test
    void tagsMatchExactly() {
        MessageFilter filter = MessageFilter.parse(null, " Aa || b c ||");
        assertThat(
                        Stream.of("Aa", "BB", "b c", "b", "", null)
                                .filter(tag -> filter.matches(_ -> tag)))
                .containsExactly("Aa", "b c");
        assertThat(MessageFilter.parse("TAG", "*").matches(_ -> null)).isTrue();
    }

    @Test
    void agreesWithRocketMqWhereverItHasAResult() throws Exception {
        int compared = 0;
        int matched = 0;
        for (int i = 0; i < 3_000; i++) {
            String text = condition(3);
            BooleanExpression oracle = SelectorParser.parse(text);
            MessageFilter filter = sql(text);
            for (int j = 0; j < 10; j++) {
                Map<String, String> properties = new HashMap<>();
                for (int k = 0; k < 4; k++) {
                    properties.put(
                            name(),
                            pick(
                                    "0",
                                    "1",
                                    "-3",
                                    "+7",
                                    "007",
                                    "2.5",
                                    "1e1",
                                    "3000000000",
                                    "TRUE",
                                    "",
                                    "aaab",
                                    "it's"));
                }
                boolean expected;
                try {
                    expected = oracle.matches(new OracleContext(properties));
                } catch (RuntimeException notConvertible) {
                    continue;
                }
                assertThat(filter.matches(properties::get))
                        .as("%s on %s", text, properties)
                        .isEqualTo(expected);
                compared++;
                matched += expected ? 1 : 0;
            }
        }
        assertThat(compared).isGreaterThan(15_000);
        assertThat(matched).isBetween(compared / 4, compared * 3 / 4);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a =",
                "a == 1",
                "a != 1",
                "a > 'x'",
                "a = NULL",
                "a IN (1)",
                "a IN ()",
                "5",
                "(a = 1",
                "a = 'x",
                "a BETWEEN 3 AND 1",
                "a > 1e999"
            })
    void rejectsWhatRocketMqRejects(String text) {
        assertThatThrownBy(() -> SelectorParser.parse(text)).isInstanceOf(MQFilterException.class);
        assertThatThrownBy(() -> sql(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"price > 3", "name > 3 OR name = 'x'", "NOT name = 'y'"})
    void followsSqlWhereRocketMqFailsAndDropsTheMessage(String text) {
        Map<String, String> properties = Map.of("price", "3.5", "name", "x");
        assertThatThrownBy(() -> SelectorParser.parse(text).matches(new OracleContext(properties)))
                .isInstanceOf(RuntimeException.class);
        assertThat(sql(text).matches(properties::get)).isTrue();
    }

    @Test
    void rejectsTrailingTextAndExcessiveSize() {
        for (String text :
                List.of(
                        "a LIKE 'x%'",
                        "a = 1 b = 2",
                        "(".repeat(9_000),
                        "NOT ".repeat(5_000) + "a",
                        "a OR ".repeat(Selector.MAX_PREDICATES) + "a",
                        "a".repeat(Selector.MAX_CHARS + 1),
                        "/*" + "x".repeat(30_000))) {
            assertThatThrownBy(() -> sql(text)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void survivesFuzzing() throws Exception {
        Fuzzer.ofText(Stream.generate(() -> condition(3)).limit(30).toArray(String[]::new))
                .rejectingWith(IllegalArgumentException.class)
                .run(
                        10_000,
                        input -> {
                            String text = new String(input, UTF_8);
                            MessageFilter.parse("TAG", text).matches(_ -> text);
                            sql(text).matches(name -> name.equals("a") ? text : "1");
                        });
    }

    private static MessageFilter sql(String text) {
        return MessageFilter.parse("SQL92", text);
    }

    private String condition(int depth) {
        String not = pick(" ", " not ");
        return switch (random.nextInt(depth == 0 ? 9 : 18)) {
            case 0 ->
                    name() + pick(" = ", "<>") + pick(number(), string(), name(), "true", "FALSE");
            case 1 -> pick(number(), string()) + pick("=", " <> ") + name();
            case 2 -> name() + pick("<", "<=", ">", ">=") + pick(number(), name());
            case 3 -> number() + pick("<", "<=", ">", ">=") + name();
            case 4 -> name() + " IS" + not + "null";
            case 5 ->
                    name()
                            + not
                            + "BETWEEN "
                            + pick("-3", "1", name())
                            + " AND "
                            + pick("1", "7.5", name());
            case 6 -> name() + not + "in (" + string() + ", " + string() + ")";
            case 7 -> name() + not + pick("CONTAINS ", "StartsWith ", "ENDSWITH ") + string();
            case 8 -> not + pick(name(), "TRUE", "false");
            case 9, 10, 11 -> not + "(" + condition(depth - 1) + ")";
            default ->
                    condition(depth - 1)
                            + pick(" AND ", " or ", " /* x */ OR ", " and -- x\n")
                            + condition(depth - 1);
        };
    }

    private String name() {
        return pick("a", "TAGS", "$b_1");
    }

    private String number() {
        return pick("0", "1", "-3", "+7L", "2.5", ".5", "1E1", "3000000000");
    }

    private String string() {
        return pick("'1'", "''", "'aab'", "'a'", "'it''s'", "'7'");
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}

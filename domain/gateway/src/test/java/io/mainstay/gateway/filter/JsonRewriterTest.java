package io.mainstay.gateway.filter;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the edits with the same edits of a tree.
class JsonRewriterTest {

    private static final List<String> SCALARS =
            List.of(
                    "1",
                    "1.50",
                    "1e3",
                    "12345678901234567890123",
                    "null",
                    "true",
                    "\"é\\n\\ud83d\\ude00\"");

    private final SplittableRandom random = new SplittableRandom(1);

    private String value(int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(5)) {
            case 0 -> SCALARS.get(random.nextInt(SCALARS.size()));
            case 1 ->
                    Stream.generate(() -> value(depth - 1))
                            .limit(random.nextInt(3))
                            .collect(Collectors.joining(", ", "[", "]"));
            default ->
                    Stream.of("a", "b", "c")
                            .filter(_ -> random.nextInt(3) > 0)
                            .map(name -> "\"" + name + "\": " + value(depth - 1))
                            .collect(Collectors.joining(", ", "{", "}"));
        };
    }

    private static byte[] removeB(String json, boolean recursive) {
        return new JsonFieldsFilter(List.of("b"), recursive)
                .transform(null, null, json.getBytes(UTF_8));
    }

    private static byte[] removeAB(String json) {
        return new BodyEdit.JsonFieldEdit(List.of("a", "b"), null)
                .apply(null, null, json.getBytes(UTF_8));
    }

    private static void removeB(JsonNode node, boolean recursive) {
        if (node instanceof ObjectNode object) {
            object.remove("b");
        }
        if (recursive) {
            node.forEach(child -> removeB(child, true));
        }
    }

    @Test
    void removalsEqualThoseFromATree() {
        for (int i = 0; i < 2_000; i++) {
            String json = value(4);
            boolean recursive = random.nextBoolean();
            JsonNode tree = JsonRewriter.MAPPER.readTree(json);
            removeB(tree, recursive);
            assertThat(JsonRewriter.MAPPER.readTree(removeB(json, recursive)))
                    .as(json)
                    .isEqualTo(tree);

            tree = JsonRewriter.MAPPER.readTree(json);
            removeB(tree.path("a"), false);
            assertThat(JsonRewriter.MAPPER.readTree(removeAB(json))).as(json).isEqualTo(tree);
        }
    }

    @Test
    void numbersKeepTheirDigits() {
        String json = "{\"a\":{\"c\":[12345678901234567.89,1e400,1.50,-0]}}";
        assertThat(removeAB(json)).asString(UTF_8).isEqualTo(json);
        assertThat(removeB(json, true)).asString(UTF_8).isEqualTo(json);
    }

    @Test
    void everyOccurrenceOfANameIsRemoved() {
        assertThat(removeAB("{\"a\":{\"b\":1,\"b\":2},\"a\":{\"b\":3}}"))
                .asString(UTF_8)
                .isEqualTo("{\"a\":{},\"a\":{}}");
    }

    @Test
    void invalidJsonIsNotPassedOn() {
        for (String json : List.of("{\"a\":{\"b\":1}", "{} {\"b\":1}", "{\"b\":[1,}", "[1", "x")) {
            assertThat(removeB(json, true)).as(json).isNull();
            assertThat(removeAB(json)).as(json).isNull();
        }
    }
}

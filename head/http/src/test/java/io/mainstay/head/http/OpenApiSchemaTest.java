package io.mainstay.head.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.ErrorJson;
import io.mainstay.head.http.router.ResponseType;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Checks the response record of every route against its schema in `openapi.yaml`.
class OpenApiSchemaTest {

    private static List<AdminRoute> routes;
    private static JsonNode document;

    @BeforeAll
    static void load(@TempDir Path directory) throws Exception {
        try (AdminFixture api = new AdminFixture(directory)) {
            routes = api.routes();
            document = parse(api.get("/openapi.yaml").http().body());
        }
    }

    private static JsonNode parse(String yaml) {
        return JsonMapper.builder()
                .build()
                .valueToTree(new Load(LoadSettings.builder().build()).loadFromString(yaml));
    }

    private static String name(AdminRoute route) {
        return route.method() + " " + route.path();
    }

    /// Returns the schemas of the route's successful JSON responses.
    private static List<JsonNode> schemas(AdminRoute route) {
        JsonNode operation =
                document.path("paths")
                        .path(route.path())
                        .path(route.method().name().toLowerCase(Locale.ROOT));
        List<JsonNode> schemas = new ArrayList<>();
        for (Map.Entry<String, JsonNode> response : operation.path("responses").properties()) {
            JsonNode schema = response.getValue().at("/content/application~1json/schema");
            if (response.getKey().startsWith("2") && !schema.isMissingNode()) {
                schemas.addAll(
                        schema.has("oneOf") ? schema.get("oneOf").values() : List.of(schema));
            }
        }
        return schemas;
    }

    @Test
    void everyResponseRecordMatchesItsSchema() {
        List<String> differences = new ArrayList<>();
        for (AdminRoute route : routes) {
            ResponseType response = route.response();
            if (!response.equals(ResponseType.OTHER)) {
                List<JsonNode> schemas = schemas(route);
                assertThat(schemas).as(name(route)).hasSameSizeAs(response.records());
                for (int i = 0; i < schemas.size(); i++) {
                    differences.addAll(
                            SchemaComparison.compare(
                                    document,
                                    name(route) + " ",
                                    response.records().get(i),
                                    response.item(),
                                    schemas.get(i)));
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void errorsAndEventsMatchTheirSchemas() throws Exception {
        JsonNode schemas = document.at("/components/schemas");
        Class<?> change = Class.forName("io.mainstay.head.http.registry.RegistryChangeJson");

        assertThat(
                        SchemaComparison.compare(
                                document, "", ErrorJson.class, null, schemas.get("Error")))
                .isEmpty();
        assertThat(
                        SchemaComparison.compare(
                                document, "", change, null, schemas.get("RegistryChange")))
                .isEmpty();
    }

    @Test
    void onlyJsonInTheFormatOfAnotherProductHasNoRecord() {
        assertThat(routes)
                .filteredOn(route -> route.response().equals(ResponseType.OTHER))
                .filteredOn(route -> !schemas(route).isEmpty())
                .map(OpenApiSchemaTest::name)
                .containsExactlyInAnyOrder(
                        "GET /api/v1/messaging/definitions", "GET /commands/{command}");
    }

    private enum Color {
        RED
    }

    private record Sample(
            long count,
            @Nullable List<String> tags,
            @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String note,
            Color color) {}

    private static final String SAMPLE_SCHEMA =
            """
            type: object
            required: [count, note, color]
            properties:
              count: { type: integer }
              tags: { type: array, items: { type: string } }
              note: { type: [string, "null"] }
              color: { enum: [RED] }
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    tags:            | labels:             | .tags .labels
                    integer          | number              | .count
                    [count, note     | [note               | .count
                    [count, note     | [tags, count, note  | .tags
                    { type: string } | { type: boolean }   | .tags[]
                    [string, "null"] | string              | .note
                    [RED]            | [RED, GREEN]        | .color
                    """)
    void comparisonFindsEachKindOfDifference(String original, String changed, String fields) {
        JsonNode schema = parse(SAMPLE_SCHEMA.replace(original, changed));

        assertThat(SchemaComparison.compare(document, "", Sample.class, null, schema))
                .map(difference -> difference.substring(0, difference.indexOf(':')))
                .containsExactlyInAnyOrder(fields.split(" "));
    }
}

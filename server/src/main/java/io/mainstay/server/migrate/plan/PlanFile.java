package io.mainstay.server.migrate.plan;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Collectors;

/// Encodes a [MigrationPlan] as JSON. Unknown, missing and null fields are errors.
public final class PlanFile {
    public static final String NAME = "mainstay-plan.json";

    private static final int MAX_BYTES = 64 << 20;

    private static final JsonMapper MAPPER =
            JsonMapper.builder()
                    .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(SerializationFeature.INDENT_OUTPUT)
                    .changeDefaultNullHandling(
                            _ -> JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
                    .build();

    private PlanFile() {}

    public static String encode(MigrationPlan plan) {
        return MAPPER.writeValueAsString(plan) + "\n";
    }

    /// @throws IOException with a user-facing message, which quotes no value
    public static MigrationPlan read(Path file) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            throw new IOException("The plan " + file + " is not a readable file");
        }
        if (Files.size(file) > MAX_BYTES) {
            throw new IOException(
                    "The plan %s exceeds the limit of %d bytes".formatted(file, MAX_BYTES));
        }
        byte[] bytes = Files.readAllBytes(file);
        try {
            int version = MAPPER.readTree(bytes).path("version").asInt(0);
            if (version != MigrationPlan.VERSION) {
                throw new IOException(
                        "The plan %s has version %d, allowed: %d"
                                .formatted(file, version, MigrationPlan.VERSION));
            }
            return MAPPER.readValue(bytes, MigrationPlan.class);
        } catch (JacksonException invalid) {
            throw new IOException(
                    "The plan %s is invalid: %s. Write it again with 'mainstay migrate --out'"
                            .formatted(file, describe(invalid)));
        }
    }

    private static String describe(JacksonException invalid) {
        String field =
                invalid.getPath().stream()
                        .map(JacksonException.Reference::getPropertyName)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining("."));
        if (!field.isEmpty()) {
            return "the field '" + field + "' is unknown, missing or of a wrong type";
        }
        return "malformed JSON"
                + (invalid.getLocation() == null
                        ? ""
                        : " in line " + invalid.getLocation().getLineNr());
    }
}

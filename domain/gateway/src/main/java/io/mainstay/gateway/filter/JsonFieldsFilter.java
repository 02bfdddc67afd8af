package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Locale;

/// The `RemoveJsonAttributesResponseBody` filter: removes fields from JSON responses, which are
/// fully buffered for it.
///
/// @param names the names of the fields to remove
/// @param recursive whether to remove them from nested objects too
public record JsonFieldsFilter(List<String> names, boolean recursive)
        implements ResponseBodyFilter {

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    static JsonFieldsFilter of(Clause clause) throws BadClauseException {
        List<String> names = ClauseArguments.list(clause);
        String last = names.getLast().toLowerCase(Locale.ROOT);
        boolean hasFlag = last.equals("true") || last.equals("false");
        if (hasFlag) {
            names.removeLast();
        }
        if (names.isEmpty()) {
            throw new BadClauseException(clause.name() + " needs the name of a field");
        }
        return new JsonFieldsFilter(List.copyOf(names), last.equals("true"));
    }

    @Override
    public boolean appliesTo(GatewayResponse response) {
        String type = response.fields().first("content-type");
        return type != null && type.toLowerCase(Locale.ROOT).matches("application/json(\\s*;.*)?");
    }

    @Override
    public byte @Nullable [] transform(FilterContext context, byte[] body) {
        try {
            JsonNode node = MAPPER.readTree(body);
            remove(node);
            return MAPPER.writeValueAsBytes(node);
        } catch (JacksonException notJson) {
            return null;
        }
    }

    private void remove(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.remove(names);
        }
        if (recursive) {
            node.forEach(this::remove);
        }
    }
}

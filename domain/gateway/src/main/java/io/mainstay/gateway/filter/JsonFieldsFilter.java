package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

import java.util.List;
import java.util.Locale;

/// The `RemoveJsonAttributesResponseBody` filter: removes fields from JSON responses, which are
/// fully buffered for it.
///
/// @param names the names of the fields to remove
/// @param recursive whether to remove them from nested objects too
public record JsonFieldsFilter(List<String> names, boolean recursive)
        implements ResponseBodyFilter {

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
    public byte @Nullable [] transform(FilterContext context, HeaderFields headers, byte[] body) {
        return JsonRewriter.apply(body, this::copyWithout);
    }

    private boolean copyWithout(JsonParser in, JsonGenerator out) {
        int depth = 0;
        do {
            JsonToken token = in.currentToken();
            if (token == JsonToken.PROPERTY_NAME
                    && (recursive || depth == 1)
                    && names.contains(in.currentName())) {
                JsonRewriter.skipValue(in);
            } else {
                JsonRewriter.copyToken(in, out);
                depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            }
        } while (depth > 0 && in.nextToken() != null);
        return true;
    }
}

package io.mainstay.gateway.filter;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;

/// Edits a JSON body token by token. A tree would take up to thirty times the body's size.
final class JsonRewriter {

    static final JsonMapper MAPPER = JsonMapper.builder().build();

    interface Edit {
        /// Copies the value at the parser's current token.
        ///
        /// @return false if the edit does not apply, so that the body stays as it is
        boolean copy(JsonParser in, JsonGenerator out);
    }

    private JsonRewriter() {}

    /// Returns the edited body, or `null` if the body is not valid JSON.
    static byte @Nullable [] apply(byte[] body, Edit edit) {
        ByteArrayOutputStream edited = new ByteArrayOutputStream(body.length + 256);
        try (JsonParser in = MAPPER.createParser(body);
                JsonGenerator out = MAPPER.createGenerator(edited)) {
            boolean applies = in.nextToken() != null && edit.copy(in, out);
            if (in.nextToken() != null) {
                return null;
            }
            out.flush();
            return applies ? edited.toByteArray() : body;
        } catch (JacksonException notJson) {
            return null;
        }
    }

    /// Copies a number as it is written, since a conversion could round it.
    static void copyToken(JsonParser in, JsonGenerator out) {
        if (in.currentToken().isNumeric()) {
            out.writeNumber(in.getString());
        } else {
            out.copyCurrentEvent(in);
        }
    }

    /// Copies the current value, or the current property with its value.
    static void copyValue(JsonParser in, JsonGenerator out) {
        if (in.currentToken() == JsonToken.PROPERTY_NAME) {
            copyToken(in, out);
            in.nextToken();
        }
        int depth = 0;
        do {
            copyToken(in, out);
            depth +=
                    in.currentToken().isStructStart()
                            ? 1
                            : in.currentToken().isStructEnd() ? -1 : 0;
        } while (depth > 0 && in.nextToken() != null);
    }

    /// Skips the value of the current property.
    static void skipValue(JsonParser in) {
        in.nextToken();
        in.skipChildren();
    }
}

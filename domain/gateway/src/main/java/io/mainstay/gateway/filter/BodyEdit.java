package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.IllegalCharsetNameException;
import java.nio.charset.StandardCharsets;
import java.nio.charset.UnsupportedCharsetException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An edit to a request or response body. Immutable.
sealed interface BodyEdit {

    /// Returns whether the edit applies to the content type in these headers.
    boolean appliesTo(HeaderFields headers);

    /// Returns the edited body, or `null` if the body does not match its declared content type.
    byte @Nullable [] apply(FilterContext context, HeaderFields headers, byte[] body);

    /// Parses `RewriteRequestBody=regexp, replacement`, `SetRequestBodyField=customer.id,
    /// {caller}`, `RemoveRequestBodyField=customer.id`, or their response counterparts.
    static BodyEdit of(Clause clause) throws BadClauseException {
        if (clause.name().startsWith("Rewrite")) {
            ClauseArguments args = ClauseArguments.of(clause, "regexp", "replacement");
            args.required("regexp");
            RegexReplacement replacement =
                    RegexReplacement.of(
                            clause.name(),
                            Objects.requireNonNull(args.pattern("regexp")),
                            args.text("replacement", ""));
            args.rejectUnknown();
            return new RegexRewrite(replacement);
        }
        boolean isSet = clause.name().startsWith("Set");
        ClauseArguments args =
                ClauseArguments.of(
                        clause, isSet ? new String[] {"name", "value"} : new String[] {"name"});
        List<String> path = List.of(args.required("name").split("\\."));
        VariableTemplate value = isSet ? VariableTemplate.of(args.required("value")) : null;
        args.rejectUnknown();
        return new JsonFieldEdit(path, value);
    }

    /// Returns whether a body is compressed and therefore cannot be edited.
    static boolean isEncoded(HeaderFields headers) {
        return !headers.listValues("content-encoding").stream()
                .allMatch("identity"::equalsIgnoreCase);
    }

    private static String mediaType(HeaderFields headers) {
        String type = headers.first("content-type");
        return type == null ? "" : type.toLowerCase(Locale.ROOT).replaceAll("\\s*;.*", "");
    }

    /// Rewrites text in the charset of its content type, by default UTF-8.
    record RegexRewrite(RegexReplacement replacement) implements BodyEdit {

        private static final Pattern CHARSET = Pattern.compile("(?i);\\s*charset=\"?([^\";\\s]+)");

        @Override
        public boolean appliesTo(HeaderFields headers) {
            return mediaType(headers)
                    .matches(
                            "text/(?!event-stream).*|application/(json|xml|javascript|x-www-form-urlencoded|.*\\+(json|xml))");
        }

        @Override
        public byte @Nullable [] apply(FilterContext context, HeaderFields headers, byte[] body) {
            Matcher declared = CHARSET.matcher(String.valueOf(headers.first("content-type")));
            try {
                Charset charset =
                        declared.find()
                                ? Charset.forName(declared.group(1))
                                : StandardCharsets.UTF_8;
                String text = charset.newDecoder().decode(ByteBuffer.wrap(body)).toString();
                ByteBuffer edited =
                        charset.newEncoder().encode(CharBuffer.wrap(replacement.applyTo(text)));
                return Arrays.copyOf(edited.array(), edited.limit());
            } catch (CharacterCodingException
                    | IllegalCharsetNameException
                    | UnsupportedCharsetException
                    | UnsupportedOperationException invalid) {
                return null;
            }
        }
    }

    /// Sets or removes one field of a JSON object.
    ///
    /// @param path the names of the enclosing objects, followed by the field's name
    /// @param value the new value: valid JSON (a number, `true`, an object) keeps its type, and
    ///     anything else becomes a string; `null` removes the field
    record JsonFieldEdit(List<String> path, @Nullable VariableTemplate value) implements BodyEdit {

        @Override
        public boolean appliesTo(HeaderFields headers) {
            return mediaType(headers).matches("application/(json|.*\\+json)");
        }

        @Override
        public byte @Nullable [] apply(FilterContext context, HeaderFields headers, byte[] body) {
            JsonNode replacement = value == null ? null : toJsonNode(value, context);
            return JsonRewriter.apply(body, (in, out) -> copy(in, out, 0, replacement));
        }

        /// A name that occurs twice is edited twice, since parsers differ in which one they take.
        ///
        /// @return whether the object that holds the field was found or added
        private boolean copy(
                JsonParser in, JsonGenerator out, int level, @Nullable JsonNode replacement) {
            if (in.currentToken() != JsonToken.START_OBJECT) {
                JsonRewriter.copyValue(in, out);
                return false;
            }
            boolean isLast = level == path.size() - 1;
            boolean applies = isLast;
            boolean isFound = false;
            out.writeStartObject();
            while (in.nextToken() == JsonToken.PROPERTY_NAME) {
                if (!in.currentName().equals(path.get(level))) {
                    JsonRewriter.copyValue(in, out);
                    continue;
                }
                if (isLast) {
                    JsonRewriter.skipValue(in);
                    if (!isFound && replacement != null) {
                        write(out, level, replacement);
                    }
                } else {
                    out.copyCurrentEvent(in);
                    in.nextToken();
                    applies |= copy(in, out, level + 1, replacement);
                }
                isFound = true;
            }
            if (!isFound && replacement != null) {
                write(out, level, replacement);
                applies = true;
            }
            out.writeEndObject();
            return applies;
        }

        private void write(JsonGenerator out, int level, JsonNode replacement) {
            out.writeName(path.get(level));
            if (level == path.size() - 1) {
                out.writeTree(replacement);
            } else {
                out.writeStartObject();
                write(out, level + 1, replacement);
                out.writeEndObject();
            }
        }

        /// A value that comes from a client or token is always a string, even if it looks like
        /// JSON.
        private static JsonNode toJsonNode(VariableTemplate value, FilterContext context) {
            String text = value.toBodyText(context.request().variables());
            if (value.isLiteral()) {
                try {
                    return JsonRewriter.MAPPER.readTree(text);
                } catch (JacksonException notJson) {
                    // Not JSON: use it as a string.
                }
            }
            return JsonRewriter.MAPPER.getNodeFactory().stringNode(text);
        }
    }
}

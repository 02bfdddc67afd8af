package io.mainstay.gateway.token;

import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.token.TokenVerdict.Forbidden;
import io.mainstay.gateway.token.TokenVerdict.Invalid;
import io.mainstay.gateway.token.TokenVerdict.Valid;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads the claims of a JWT for the gateway's filters. Verifies nothing: see [TokenValidator].
public final class TokenClaims {

    private static final int MAX_TOKEN_CHARS = 16 << 10;
    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private TokenClaims() {}

    /// Returns a claim without verifying the signature. Use it only to select a route, never to
    /// authenticate.
    ///
    /// @param header the `Authorization` value, `Bearer …`
    public static @Nullable String unverifiedClaim(@Nullable String header, String claim) {
        String[] parts =
                header == null || header.length() > MAX_TOKEN_CHARS
                        ? new String[0]
                        : header.split("\\.", -1);
        if (parts.length != 3) {
            return null;
        }
        try {
            JsonNode value = decodeObject(parts[1]).path(claim);
            return value.isMissingNode()
                    ? null
                    : value.isString() ? value.stringValue() : value.toString();
        } catch (JacksonException | IllegalArgumentException unreadable) {
            return null;
        }
    }

    private static JsonNode decodeObject(String part) {
        JsonNode node = MAPPER.readTree(Base64.getUrlDecoder().decode(part));
        if (node instanceof ObjectNode) {
            return node;
        }
        throw new IllegalArgumentException("Not a JSON object");
    }

    private static String text(JsonNode node, String name) {
        JsonNode value = node.path(name);
        return value.isString() ? value.stringValue() : "";
    }

    /// Checks the rule's scopes, and returns the caller that a verified token describes.
    ///
    /// @param json the token's payload
    public static TokenVerdict authorize(String json, TokenRule rule) {
        JsonNode claims;
        try {
            claims = MAPPER.readTree(json);
        } catch (JacksonException malformed) {
            return new Invalid("The token is malformed");
        }
        List<String> scopes = new ArrayList<>(texts(claims, "scope"));
        scopes.addAll(texts(claims, "scp"));
        if (!scopes.containsAll(rule.scopes())) {
            return new Forbidden("The token lacks the scope " + String.join(" ", rule.scopes()));
        }
        return new Valid(new Caller(text(claims, "sub"), flatten(claims)));
    }

    /// Returns all claims. A claim in a nested object is named `outer.inner`.
    private static Map<String, List<String>> flatten(JsonNode claims) {
        Map<String, List<String>> all = new HashMap<>();
        claims.forEachEntry(
                (name, value) -> {
                    if (value instanceof ObjectNode) {
                        value.forEachEntry(
                                (inner, innerValue) ->
                                        all.put(name + "." + inner, flatten(inner, innerValue)));
                    } else {
                        all.put(name, flatten(name, value));
                    }
                });
        return all;
    }

    private static List<String> flatten(String name, JsonNode value) {
        if (!value.isArray()) {
            String text = value.isString() ? value.stringValue() : value.toString();
            return name.equals("scope") || name.equals("scp")
                    ? List.of(text.split(" "))
                    : List.of(text);
        }
        List<String> texts = new ArrayList<>();
        value.forEach(
                element ->
                        texts.add(element.isString() ? element.stringValue() : element.toString()));
        return texts;
    }

    /// Returns a claim that is either an array or a space-separated string.
    private static List<String> texts(JsonNode claims, String name) {
        JsonNode value = claims.path(name);
        if (value.isString()) {
            return Arrays.asList(value.stringValue().split(" "));
        }
        List<String> texts = new ArrayList<>();
        value.forEach(element -> texts.add(element.isString() ? element.stringValue() : ""));
        return texts;
    }
}

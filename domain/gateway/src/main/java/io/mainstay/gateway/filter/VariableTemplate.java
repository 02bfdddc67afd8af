package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.PercentEncoding;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A string with `{name}` variables that are filled from the values captured by a route's patterns.
/// A variable without a value is left unchanged.
public final class VariableTemplate {

    private final String text;

    /// Alternating literals and variable names, starting with a literal. A single part means no
    /// variables.
    private final List<String> parts = new ArrayList<>();

    private VariableTemplate(String text) {
        this.text = text;
        int from = 0;
        int open = text.indexOf('{');
        while (open >= 0) {
            int close = text.indexOf('}', open);
            if (close < 0) {
                break;
            }
            parts.add(text.substring(from, open));
            parts.add(text.substring(open + 1, close));
            from = close + 1;
            open = text.indexOf('{', from);
        }
        parts.add(text.substring(from));
    }

    public static VariableTemplate of(String text) {
        return new VariableTemplate(text);
    }

    public boolean isLiteral() {
        return parts.size() == 1;
    }

    /// Expands the template as a header value.
    String toHeaderValue(Map<String, String> variables) {
        String value = isLiteral() ? text : expand(variables, false);
        String wire = HeaderFields.toWireString(value);
        return HeaderFields.isValidValue(wire) ? wire : wire.replaceAll("[\\x00-\\x1f\\x7f]", "");
    }

    /// Expands the template as body text.
    String toBodyText(Map<String, String> variables) {
        return isLiteral() ? text : expand(variables, false);
    }

    /// Expands the template as a path, percent-encoding illegal characters.
    String toPath(Map<String, String> variables) {
        String path = PercentEncoding.encodePath(expand(variables, true));
        return path.startsWith("/") || path.isEmpty() ? path : "/" + path;
    }

    private String expand(Map<String, String> variables, boolean encoded) {
        StringBuilder expanded = new StringBuilder(text.length() + 16);
        for (int i = 0; i < parts.size(); i++) {
            String value = (i & 1) == 0 ? null : variables.get(parts.get(i));
            if (value != null) {
                expanded.append(encoded ? value.replace("%", "%25") : value);
            } else if ((i & 1) == 0) {
                expanded.append(parts.get(i));
            } else {
                expanded.append('{').append(parts.get(i)).append('}');
            }
        }
        return expanded.toString();
    }

    /// Expands the template as a URL. Values are encoded, so that none of them can change the host.
    String toUrl(Map<String, String> variables) {
        StringBuilder expanded = new StringBuilder(text.length() + 16);
        for (int i = 0; i < parts.size(); i++) {
            String value = (i & 1) == 0 ? parts.get(i) : variables.get(parts.get(i));
            if ((i & 1) == 0 || value == null) {
                expanded.append(value == null ? "" : value);
            } else {
                expanded.append(PercentEncoding.encode(value).replace("%2F", "/"));
            }
        }
        return expanded.toString();
    }

    @Override
    public String toString() {
        return text;
    }
}

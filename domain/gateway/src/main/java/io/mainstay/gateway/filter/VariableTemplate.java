package io.mainstay.gateway.filter;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.PercentEncoding;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Text with `{names}` of what the patterns of a route captured. A name that nothing was captured for stays as it is written.
public final class VariableTemplate {

    private final String text;

    /// Text and names in turn, text first; one part: there are no names.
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

    /// As the value of a header.
    String toHeaderValue(Map<String, String> variables) {
        String value = isLiteral() ? text : expand(variables, false);
        String wire = HeaderFields.toWireString(value);
        return HeaderFields.isValidValue(wire) ? wire : wire.replaceAll("[\\x00-\\x1f\\x7f]", "");
    }

    /// As text of a body.
    String toBodyText(Map<String, String> variables) {
        return isLiteral() ? text : expand(variables, false);
    }

    /// As a path: what may not stand in one is percent-encoded.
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

    /// As an address: values are encoded, so none of them can change its host.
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

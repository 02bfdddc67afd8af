package io.mainstay.gateway.http;

import java.util.ArrayList;
import java.util.List;

/// A path split into tokens. Each slash is a token, and so is each segment, decoded and without
/// matrix parameters (`;v=1`).
public final class PathTokens {

    /// Compared by identity, because a segment may contain an encoded slash.
    @SuppressWarnings("StringOperationCanBeSimplified")
    public static final String SLASH = new String("/");

    private final List<String> tokens;

    private PathTokens(List<String> tokens) {
        this.tokens = tokens;
    }

    public static PathTokens of(String path) {
        List<String> tokens = new ArrayList<>(8);
        int at = 0;
        while (at < path.length()) {
            if (path.charAt(at) == '/') {
                tokens.add(SLASH);
                at++;
                continue;
            }
            int end = path.indexOf('/', at);
            if (end < 0) {
                end = path.length();
            }
            tokens.add(segment(path.substring(at, end)));
            at = end;
        }
        return new PathTokens(tokens);
    }

    private static String segment(String raw) {
        int semicolon = raw.indexOf(';');
        return PercentEncoding.decode(semicolon < 0 ? raw : raw.substring(0, semicolon), false);
    }

    public int size() {
        return tokens.size();
    }

    public boolean isSlash(int index) {
        return isSlash(tokens.get(index));
    }

    @SuppressWarnings("ReferenceEquality") // see SLASH
    private static boolean isSlash(String token) {
        return token == SLASH;
    }

    public String get(int index) {
        return tokens.get(index);
    }

    /// Returns `/a` for `/a/`, and any other path as it is.
    public PathTokens withoutTrailingSlash() {
        int last = tokens.size() - 1;
        return last > 0 && isSlash(last) ? new PathTokens(tokens.subList(0, last)) : this;
    }

    /// Joins the tokens from the given index to the end.
    public String joinFrom(int from) {
        return String.join("", tokens.subList(from, tokens.size()));
    }
}

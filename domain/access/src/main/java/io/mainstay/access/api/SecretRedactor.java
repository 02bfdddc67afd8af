package io.mainstay.access.api;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Masks the fields of routes, jobs and transactions that may hold credentials, for a caller without [Action#READ_SECRET].
public enum SecretRedactor {
    /// Redacts nothing.
    NONE,
    SECRETS;

    public static final String MASK = "***";

    /// The scheme, the user information, the host with its port, and the rest.
    private static final Pattern URL =
            Pattern.compile("([a-zA-Z0-9+.-]+://)?([^/?#]*@)?([^/?#]*)(.*)", Pattern.DOTALL);

    /// Addresses that have only the names of the node's own resources.
    private static final Pattern LOCAL =
            Pattern.compile("((queue|message|topic|topic\\+bytes)://|forward:)[^@]*");

    /// @param caller may already see the resource that has the fields
    public static SecretRedactor of(Principal caller) {
        return Authorizer.rolesFor(Action.READ_SECRET).contains(caller.role()) ? NONE : SECRETS;
    }

    public String value(String value) {
        return this == NONE || value.isEmpty() ? value : MASK;
    }

    /// Keeps only the scheme, the host and the port. Webhooks have their token in the path.
    public String url(String url) {
        Matcher parts = URL.matcher(url);
        if (this == NONE || LOCAL.matcher(url).matches() || !parts.matches()) {
            return url;
        }
        String scheme = parts.group(1) == null ? "" : parts.group(1);
        String rest = parts.group(4);
        if (rest.contains("@")) {
            // What looks like the host may be the beginning of a password.
            return scheme + MASK;
        }
        return scheme
                + (parts.group(2) == null ? "" : MASK + "@")
                + parts.group(3)
                + (rest.length() <= 1 ? rest : "/" + MASK);
    }

    /// Keeps an error message up to its first colon, after which it quotes a response or an address.
    public String error(String message) {
        int colon = message.indexOf(':');
        return this == NONE || colon < 0 ? message : message.substring(0, colon) + ": " + MASK;
    }
}

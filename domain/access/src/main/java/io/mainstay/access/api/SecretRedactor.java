package io.mainstay.access.api;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Masks the fields of routes, jobs, transactions and health checks that may hold credentials, as far as the caller's role requires.
public enum SecretRedactor {
    /// Redacts nothing.
    NONE,
    /// Redacts what a role alone must not give, because it bypasses another check: the token of a saga's
    /// compensation, and half messages, which belong to their virtual host.
    PROTECTED,
    /// Also redacts everything that needs [Action#READ_SECRET].
    SECRETS;

    public static final String MASK = "***";

    /// The scheme, the user information, the host with its port, and the rest.
    private static final Pattern URL =
            Pattern.compile("([a-zA-Z0-9+.-]+://)?([^/?#]*@)?([^/?#]*)(.*)", Pattern.DOTALL);

    /// Addresses that have only the names of the node's own resources.
    private static final Pattern LOCAL =
            Pattern.compile("(queue|message|topic|topic\\+bytes)://[^@]*|forward:[^@?]*");

    /// The URL that our Spring library registers. With the token, anyone can run the compensation.
    private static final Pattern COMPENSATION_TOKEN =
            Pattern.compile("(/mainstay/compensations/[^?]*+\\?token=)[^&]*+");

    /// @param caller may already see the resource that has the fields
    public static SecretRedactor of(Principal caller) {
        if (Authorizer.hasAction(caller, Action.BYPASS_ACLS)) {
            return NONE;
        }
        return Authorizer.hasAction(caller, Action.READ_SECRET) ? PROTECTED : SECRETS;
    }

    /// Returns whether the caller may read the payload of a branch with this address.
    public boolean showsPayload(String target) {
        return this == NONE || (this == PROTECTED && !target.startsWith("message://"));
    }

    public String value(String value) {
        return this != SECRETS || value.isEmpty() ? value : MASK;
    }

    /// Keeps only the scheme, the host and the port. Webhooks have their token in the path.
    public String url(String url) {
        if (this == PROTECTED) {
            return COMPENSATION_TOKEN.matcher(url).replaceFirst("$1" + MASK);
        }
        if (this == SECRETS && url.startsWith("forward:") && url.contains("?")) {
            return url(url.substring(0, url.indexOf('?'))) + "?" + MASK;
        }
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
        return this != SECRETS || colon < 0 ? message : message.substring(0, colon) + ": " + MASK;
    }
}

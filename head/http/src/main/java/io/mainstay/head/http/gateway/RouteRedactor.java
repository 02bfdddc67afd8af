package io.mainstay.head.http.gateway;

import static io.mainstay.access.api.SecretRedactor.MASK;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.SecretRedactor;
import io.mainstay.gateway.plan.Clause;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Redacts the parts of routes that may hold secrets, such as API keys, for users who can only read routes.
///
/// It lists what is shown, so the arguments of a new predicate or filter are masked until it is added here.
enum RouteRedactor {
    /// Redacts nothing.
    NONE(SecretRedactor.NONE),
    VALUES(SecretRedactor.SECRETS);

    /// The predicates and filters whose arguments are only names, paths, addresses and limits.
    private static final Set<String> SHOWN =
            words(
                    """
                    After Before Between Host Method Path RemoteAddr Version Weight XForwardedRemoteAddr
                    Bulkhead CacheRequestBody CircuitBreaker Compress DedupeResponseHeader FallbackHeaders
                    Hedge IdempotencyKey LocalResponseCache MapRequestHeader Pace PrefixPath Quota
                    RemoveJsonAttributesResponseBody RemoveRequestBodyField RemoveRequestHeader
                    RemoveRequestParameter RemoveResponseBodyField RemoveResponseHeader RequestHeaderSize
                    RequestHeaderToRequestUri RequestRateLimiter RequestSize RequireClient RequireRole
                    RequireScope Retry RewriteLocationResponseHeader RewritePath SecureHeaders
                    SelectInstances SetPath SetRequestHostHeader SetStatus Share StaticFiles StripPrefix
                    """);

    /// Those whose first argument names a header, a cookie, a parameter or a field.
    private static final Set<String> NAME_SHOWN =
            words(
                    """
                    Cookie Header Query AddRequestHeader AddRequestParameter AddResponseHeader RequireClaim
                    RewriteRequestHeader RewriteRequestParameter RewriteResponseHeader SetRequestBodyField
                    SetRequestHeader SetResponseBodyField SetResponseHeader
                    """);

    private static final Set<String> NAME_KEYS = words("name header param");

    /// The metadata that the gateway uses, by the first part of its key.
    private static final Set<String> SHOWN_METADATA =
            words(
                    """
                    balance client-certificate connect-ahead connect-timeout cors instances list-of-servers
                    namespace rank require-token response-timeout retry-budget slow-start total-timeout
                    zone-first
                    """);

    private static final Pattern HEADER = Pattern.compile("^([+-] [^ :]+: ).*", Pattern.DOTALL);

    /// A rewritten path has its `?` encoded.
    private static final Pattern QUERY = Pattern.compile("(\\?|%3[Ff]).*", Pattern.DOTALL);

    /// The query of a path in a shown argument. Skips the usual `?` of a regular expression: that of
    /// a group, and a quantifier before a slash, a group or the end.
    private static final Pattern ARGUMENT_QUERY =
            Pattern.compile("(?<!\\()\\?(?=[\\w{%]|\\$[\\\\{\\d]).*", Pattern.DOTALL);

    private final SecretRedactor secrets;

    RouteRedactor(SecretRedactor secrets) {
        this.secrets = secrets;
    }

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    static RouteRedactor of(Principal principal) {
        return SecretRedactor.of(principal) == SecretRedactor.SECRETS ? VALUES : NONE;
    }

    /// Formats a predicate or filter, with sensitive values redacted.
    String redactClause(Clause clause) {
        return redactArguments(clause).text();
    }

    /// Redacts a predicate or filter that is already formatted.
    String redactClause(String text) {
        Clause clause = Clause.of(text);
        if (!redacts(clause)) {
            return text;
        }
        return SHOWN.contains(clause.name()) ? maskQuery(text) : redactClause(clause);
    }

    boolean redacts(Clause clause) {
        if (this == NONE || clause.args().isEmpty()) {
            return false;
        }
        return !SHOWN.contains(clause.name())
                || clause.args().values().stream().anyMatch(ARGUMENT_QUERY.asPredicate());
    }

    private static String maskQuery(String argument) {
        return ARGUMENT_QUERY.matcher(argument).replaceFirst("?" + MASK);
    }

    Clause redactArguments(Clause clause) {
        if (!redacts(clause)) {
            return clause;
        }
        LinkedHashMap<String, String> args = new LinkedHashMap<>();
        if (SHOWN.contains(clause.name())) {
            clause.args().forEach((key, value) -> args.put(key, maskQuery(value)));
            return new Clause(clause.name(), args);
        }
        clause.args()
                .forEach(
                        (key, value) -> {
                            boolean isName =
                                    Clause.isPositional(key)
                                            ? args.isEmpty() && value.indexOf(':') < 0
                                            : NAME_KEYS.contains(key);
                            args.put(
                                    key,
                                    isName && NAME_SHOWN.contains(clause.name()) ? value : MASK);
                        });
        return new Clause(clause.name(), args);
    }

    Map<String, String> redactMetadata(Map<String, String> metadata) {
        Map<String, String> shown = new TreeMap<>(metadata);
        shown.replaceAll(
                (key, value) ->
                        SHOWN_METADATA.contains(key.split("[.\\[]", -1)[0])
                                ? value
                                : secrets.value(value));
        return shown;
    }

    String redactUrl(String url) {
        return secrets.url(url);
    }

    /// Redacts a filter's changes to a request or response, given as lines that start with `+` or `-`.
    List<String> redactChanges(List<String> lines) {
        return this == NONE
                ? lines
                : lines.stream()
                        .map(line -> HEADER.matcher(line).replaceFirst("$1" + MASK))
                        .map(line -> QUERY.matcher(line).replaceFirst("?" + MASK))
                        .toList();
    }
}

package io.mainstay.gateway.match;

import io.mainstay.common.outbound.IpNetwork;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Creates predicates from clauses (declarations in a route, such as `Path=/orders/**`), using
/// Spring Cloud Gateway's predicate names. The router builder creates the Weight, Share and Version
/// predicates itself.
public final class PredicateFactory {

    private static final List<String> NAMES =
            List.of(
                    "After",
                    "Before",
                    "Between",
                    "Cookie",
                    "Header",
                    "Host",
                    "Method",
                    "Path",
                    "Query",
                    "RemoteAddr",
                    "Share",
                    "Version",
                    "Weight",
                    "XForwardedRemoteAddr");

    private PredicateFactory() {}

    public static List<String> names() {
        return NAMES;
    }

    public static RoutePredicate of(Clause clause) throws BadClauseException {
        return switch (clause.name()) {
            case "After" -> {
                ClauseArguments args = ClauseArguments.of(clause, "datetime");
                long after = timestampMs(args, "datetime");
                args.rejectUnknown();
                yield request -> request.nowMs() > after;
            }
            case "Before" -> {
                ClauseArguments args = ClauseArguments.of(clause, "datetime");
                long before = timestampMs(args, "datetime");
                args.rejectUnknown();
                yield request -> request.nowMs() < before;
            }
            case "Between" -> between(clause);
            case "Cookie" -> cookie(clause);
            case "Header" -> header(clause);
            case "Host" -> host(clause);
            case "Method" -> method(clause);
            case "Path" -> path(clause);
            case "Query" -> query(clause);
            case "RemoteAddr" -> {
                List<IpNetwork> ranges = ranges(ClauseArguments.list(clause));
                yield request -> isIn(ranges, request.client().getAddress());
            }
            case "XForwardedRemoteAddr" -> forwarded(clause);
            case "ReadBody", "CloudFoundryRouteService" ->
                    throw new BadClauseException(
                            clause.name()
                                    + " requires Java code and is not supported: use Header, Query or Path instead");
            default ->
                    throw new BadClauseException(
                            "unknown predicate '%s', allowed: %s"
                                    .formatted(clause.name(), String.join(", ", NAMES)));
        };
    }

    private static long timestampMs(ClauseArguments args, String name) throws BadClauseException {
        String text = args.required(name);
        try {
            return text.matches("\\d+")
                    ? Long.parseLong(text)
                    : text.indexOf('[') < 0 && text.endsWith("Z")
                            ? Instant.parse(text).toEpochMilli()
                            : ZonedDateTime.parse(text).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException | NumberFormatException invalid) {
            throw args.invalid(
                    name, text, "a timestamp such as 2026-01-20T17:42:47.789+01:00[Europe/Berlin]");
        }
    }

    private static RoutePredicate between(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "datetime1", "datetime2");
        long after = timestampMs(args, "datetime1");
        long before = timestampMs(args, "datetime2");
        args.rejectUnknown();
        if (after >= before) {
            throw new BadClauseException(
                    "Between requires the first timestamp to be earlier than the second");
        }
        return request -> request.nowMs() > after && request.nowMs() < before;
    }

    private static RoutePredicate cookie(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "name", "regexp");
        String name = args.required("name");
        args.required("regexp");
        Pattern pattern = Objects.requireNonNull(args.pattern("regexp"));
        args.rejectUnknown();
        return request -> cookies(request, name).stream().anyMatch(pattern.asMatchPredicate());
    }

    /// Returns the values of all cookies with this name.
    public static List<String> cookies(GatewayRequest request, String name) {
        List<String> values = new ArrayList<>(1);
        for (String header : request.fields().all("cookie")) {
            for (String pair : header.split(";")) {
                int equals = pair.indexOf('=');
                if (equals > 0 && pair.substring(0, equals).strip().equals(name)) {
                    String value = pair.substring(equals + 1).strip();
                    boolean quoted =
                            value.length() > 1 && value.startsWith("\"") && value.endsWith("\"");
                    values.add(quoted ? value.substring(1, value.length() - 1) : value);
                }
            }
        }
        return values;
    }

    private static RoutePredicate header(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "header", "regexp");
        String name = args.requiredHeaderName("header").toLowerCase(Locale.ROOT);
        Pattern pattern = args.pattern("regexp");
        args.rejectUnknown();
        if (pattern == null) {
            // As in Spring Cloud Gateway, a header without a value counts as absent.
            return request -> !request.fields().listValues(name).isEmpty();
        }
        Predicate<String> matcher = pattern.asMatchPredicate();
        return request -> request.fields().listValues(name).stream().anyMatch(matcher);
    }

    private record HostPredicate(List<HostPattern> hosts) implements RoutePredicate {
        @Override
        public boolean test(GatewayRequest request) {
            String host = request.host();
            for (HostPattern pattern : hosts) {
                Map<String, String> captured = pattern.match(host);
                if (captured != null) {
                    request.addVariables(captured);
                    return true;
                }
            }
            return false;
        }
    }

    private static RoutePredicate host(Clause clause) throws BadClauseException {
        List<HostPattern> patterns = new ArrayList<>();
        for (String text : ClauseArguments.list(clause)) {
            patterns.add(HostPattern.of(text));
        }
        return new HostPredicate(List.copyOf(patterns));
    }

    private static RoutePredicate method(Clause clause) throws BadClauseException {
        List<String> methods = new ArrayList<>();
        for (String method : ClauseArguments.list(clause)) {
            if (!method.matches("[A-Za-z]+")) {
                throw new BadClauseException("Method has '" + method + "', allowed: GET, POST...");
            }
            methods.add(method.toUpperCase(Locale.ROOT));
        }
        return request -> methods.contains(request.method());
    }

    private record PathPredicate(List<PathPattern> paths, boolean trailingSlash)
            implements RoutePredicate {
        @Override
        public boolean test(GatewayRequest request) {
            for (PathPattern pattern : paths) {
                Map<String, String> captured = pattern.match(request.tokens());
                if (captured == null && trailingSlash) {
                    captured = pattern.match(request.tokens().withoutTrailingSlash());
                }
                if (captured != null) {
                    request.addVariables(captured);
                    return true;
                }
            }
            return false;
        }
    }

    private static RoutePredicate path(Clause clause) throws BadClauseException {
        boolean trailingSlash = false;
        List<PathPattern> patterns = new ArrayList<>();
        for (String text : ClauseArguments.list(clause)) {
            // This is the matchTrailingSlash argument, since `true` and `false` are not paths.
            if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
                trailingSlash = Boolean.parseBoolean(text);
            } else {
                patterns.add(PathPattern.of(text));
            }
        }
        return new PathPredicate(List.copyOf(patterns), trailingSlash);
    }

    private static RoutePredicate query(Clause clause) throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "param", "regexp");
        String name = args.required("param");
        Pattern pattern = args.pattern("regexp");
        args.rejectUnknown();
        if (pattern == null) {
            return request -> request.parameters().has(name);
        }
        return request ->
                request.parameters().values(name).stream().anyMatch(pattern.asMatchPredicate());
    }

    private static List<IpNetwork> ranges(List<String> texts) throws BadClauseException {
        List<IpNetwork> ranges = new ArrayList<>();
        for (String text : texts) {
            try {
                ranges.add(IpNetwork.parse(text));
            } catch (IllegalArgumentException invalid) {
                throw new BadClauseException(String.valueOf(invalid.getMessage()));
            }
        }
        return List.copyOf(ranges);
    }

    private static boolean isIn(List<IpNetwork> ranges, InetAddress address) {
        return ranges.stream().anyMatch(range -> range.contains(address));
    }

    private static RoutePredicate forwarded(Clause clause) throws BadClauseException {
        long trusted = 1;
        List<String> texts = new ArrayList<>();
        for (Map.Entry<String, String> arg : clause.args().entrySet()) {
            if (arg.getKey().toLowerCase(Locale.ROOT).replace("-", "").equals("maxtrustedindex")) {
                trusted =
                        ClauseArguments.of(clause, "sources").number("maxTrustedIndex", 1, 1, 100);
            } else {
                texts.add(arg.getValue());
            }
        }
        List<IpNetwork> ranges = ranges(texts);
        int index = Math.toIntExact(trusted);
        return request -> {
            InetAddress client = client(request, index);
            return client != null && isIn(ranges, client);
        };
    }

    /// Returns the client that `X-Forwarded-For` names, or the peer if there is no such header.
    /// Returns `null` if the entry is not an address: the peer is then a proxy, not the client.
    ///
    /// @param trusted the number of trusted proxies in front of the gateway, at least 1
    private static @Nullable InetAddress client(GatewayRequest request, int trusted) {
        // Quotes have no meaning here: a client's quote must not join the entries of the proxies.
        List<String> hops =
                request.fields().all("x-forwarded-for").stream()
                        .flatMap(value -> Arrays.stream(value.split(",")))
                        .map(String::strip)
                        .filter(hop -> !hop.isEmpty())
                        .toList();
        if (hops.isEmpty()) {
            return request.client().getAddress();
        }
        String hop = hops.get(Math.max(0, hops.size() - trusted));
        if (hop.startsWith("[") && hop.endsWith("]")) {
            hop = hop.substring(1, hop.length() - 1);
        }
        return IpNetwork.literal(hop);
    }
}

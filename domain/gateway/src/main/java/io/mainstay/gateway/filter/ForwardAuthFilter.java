package io.mainstay.gateway.filter;

import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.match.PathPattern;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.gateway.plan.RouteDefinition;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// The `ForwardAuth=lb://auth/check` filter: admits a request only if that service responds with 2xx.
///
/// @param namespace the namespace of an `lb://` service
/// @param requestHeaders the client's headers that the service receives
/// @param responseHeaders the service's headers that replace the client's in an admitted request
/// @param callerHeader the service's header with the caller's name; empty for none
/// @param rolesHeader the service's header with the caller's roles; empty for none
/// @param describesRequest whether the service also receives the method, URL and client address
/// @param relaysCookies whether the client receives the cookies that an admission sets
/// @param ttlMs how long an admission is cached; 0 for never
/// @param except the paths that pass unchecked
public record ForwardAuthFilter(
        TargetUrl uri,
        String namespace,
        List<String> requestHeaders,
        List<String> responseHeaders,
        String callerHeader,
        String rolesHeader,
        boolean describesRequest,
        boolean relaysCookies,
        long ttlMs,
        long timeoutMs,
        List<PathPattern> except)
        implements CustomFilter {

    /// The result of asking the service.
    public sealed interface Decision {
        /// @param fields the service's values of `responseHeaders`; shared, so not to be modified
        /// @param cookies the values of `Set-Cookie` for this client
        record Admitted(HeaderFields fields, List<String> cookies) implements Decision {}

        record Denied(DirectResponse response) implements Decision {}
    }

    static ForwardAuthFilter of(Clause clause, @Nullable RouteDefinition owner)
            throws BadClauseException {
        ClauseArguments args = ClauseArguments.of(clause, "uri", "ttl");
        TargetUrl uri = TargetUrl.of(args.required("uri"), true);
        if (uri.host().isEmpty()) {
            throw args.invalid(
                    "uri",
                    uri.toString(),
                    "http://host:port/path, https://host/path, lb://service/path");
        }
        List<String> sent = headerNames(args, "requestHeaders");
        Set<String> copied = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        copied.addAll(headerNames(args, "responseHeaders"));
        for (String single : List.of("callerHeader", "rolesHeader")) {
            if (!args.texts(single).isEmpty()) {
                args.requiredHeaderName(single);
                copied.addAll(headerNames(args, single));
            }
        }
        List<PathPattern> except = new ArrayList<>();
        for (String pattern : args.texts("except")) {
            except.add(PathPattern.of(pattern));
        }
        ForwardAuthFilter filter =
                new ForwardAuthFilter(
                        uri,
                        OwnedFilters.namespace(args, owner),
                        sent.isEmpty() ? List.of("Authorization", "Cookie") : sent,
                        List.copyOf(copied),
                        args.text("callerHeader", ""),
                        args.text("rolesHeader", ""),
                        args.flag("describeRequest", true),
                        args.flag("relayCookies", false),
                        args.durationMs("ttl", 0, 0, 3_600_000),
                        args.durationMs("timeout", 5_000, 1, 60_000),
                        List.copyOf(except));
        args.rejectUnknown();
        return filter;
    }

    private static List<String> headerNames(ClauseArguments args, String argument)
            throws BadClauseException {
        List<String> names = args.texts(argument);
        for (String name : names) {
            if (!HeaderFields.isEditable(name)
                    || name.matches(
                            "(?i)x-forwarded-(for|proto|prefix|port|host|method|uri)|forwarded|client-cert|content-type")) {
                throw args.invalid(
                        argument,
                        name,
                        "a header that neither describes the body nor is set by the gateway");
            }
        }
        return List.copyOf(names);
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        GatewayRequest request = context.request();
        if (except.stream().anyMatch(pattern -> pattern.match(request.tokens()) != null)) {
            responseHeaders.forEach(request.fields()::removeWithAliases);
            return null;
        }
        CompletableFuture<?> decision =
                context.takeState(this) instanceof CompletableFuture<?> pending
                        ? pending
                        : context.lookups().authenticate(this);
        if (!decision.isDone()) {
            context.setState(this, decision);
            context.await(decision);
            return null;
        }
        return switch ((Decision) decision.join()) {
            case Decision.Denied(DirectResponse response) -> response;
            case Decision.Admitted(HeaderFields fields, List<String> cookies) -> {
                cookies.forEach(cookie -> context.extraResponseHeaders().add("Set-Cookie", cookie));
                admit(context, fields);
                yield null;
            }
        };
    }

    private void admit(FilterContext context, HeaderFields identity) {
        HeaderFields fields = context.request().fields();
        responseHeaders.forEach(fields::removeWithAliases);
        identity.forEach(fields::add);
        context.addCacheVariant(identity.toString());
        if (!callerHeader.isEmpty() || !rolesHeader.isEmpty()) {
            String name = String.join(",", identity.all(callerHeader));
            List<String> roles =
                    identity.listValues(rolesHeader).stream()
                            .map(ForwardAuthFilter::decode)
                            .toList();
            context.caller(new Caller(decode(name), Map.of("roles", roles)));
        }
    }

    /// Reads a value as UTF-8, or else as ISO 8859-1.
    private static String decode(String wire) {
        String text =
                new String(wire.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return HeaderFields.toWireString(text).equals(wire) ? text : wire;
    }
}

package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.match.PredicateFactory;
import io.mainstay.gateway.token.TokenClaims;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/// Creates key resolvers, which extract the key that distinguishes callers: `address`, `caller`
/// (after authentication), `header:X-User`, `query:user`, `cookie:id`, `path`, `host` or
/// `variable:tenant`.
///
/// Spring Cloud Gateway refers to a bean instead, such as `#{@ipKeyResolver}`. Common bean names
/// are recognized; any other bean must be defined by a setting.
public final class KeyResolverFactory {

    static final String ALLOWED =
            "address, caller, token:CLAIM, header:NAME, query:NAME, cookie:NAME, variable:NAME, path, host";

    /// The words in a bean name that indicate which key it resolves.
    private static final Map<String, String> BEAN_NAME_WORDS =
            Map.of(
                    "address",
                    "ip|addr|address|host",
                    "path",
                    "path|uri|url",
                    "caller",
                    "principal");

    private static final String NEUTRAL_WORDS =
            "key|resolver|rate|limit|limiter|remote|client|request|name|based|by|my|custom|default";

    private KeyResolverFactory() {}

    /// @param configured a bean reference such as `#{@userKeyResolver}`, or one of the built-in
    ///     forms
    /// @param settings the plan's settings, which may define `key-resolvers.userKeyResolver`
    public static Function<GatewayRequest, @Nullable String> of(
            String configured, PlanSettings settings) throws BadClauseException {
        String text = configured.strip();
        if (!text.startsWith("#{")) {
            return parse(text, text);
        }
        String bean = beanName(text);
        if (!bean.matches("[\\w.-]+")) {
            throw new BadClauseException(
                    "the key resolver '" + text + "' is an expression, allowed: " + ALLOWED);
        }
        String definition = settings.text("key-resolvers." + bean);
        return definition != null ? parse(definition, text) : inferFromBeanName(bean, text);
    }

    private static String beanName(String configured) {
        return configured.strip().replaceAll("^#\\{\\s*@?|\\s*}$", "");
    }

    /// Returns whether a key resolver is Spring's default, which limits by authenticated caller.
    static boolean isPrincipal(String configured, PlanSettings settings) {
        return configured.contains("rincipal")
                && !configured.contains(":")
                && settings.text("key-resolvers." + beanName(configured)) == null;
    }

    /// Returns the key that a bean's name suggests, or `null` if a setting defines the bean.
    ///
    /// Stricter than [#of], which must still load the routes that earlier releases stored.
    ///
    /// @throws BadClauseException if the name has words that may change its meaning
    public static @Nullable String guess(String configured, PlanSettings settings)
            throws BadClauseException {
        String bean = beanName(configured);
        if (settings.text("key-resolvers." + bean) != null) {
            return null;
        }
        String name = bean.length() > 100 ? "" : PlanSettings.normalize(bean);
        for (Map.Entry<String, String> entry : BEAN_NAME_WORDS.entrySet()) {
            if (name.matches("(%s)*(%s)(%1$s|%2$s)*".formatted(NEUTRAL_WORDS, entry.getValue()))) {
                return entry.getKey();
            }
        }
        throw unknownBean(bean, configured);
    }

    private static Function<GatewayRequest, @Nullable String> inferFromBeanName(
            String bean, String text) throws BadClauseException {
        String name = bean.toLowerCase(Locale.ROOT);
        if (name.contains("principal")) {
            return parse("caller", text);
        }
        if (name.contains("ip") && !name.contains("recip")
                || name.contains("addr")
                || name.contains("host") && !name.contains("header")) {
            return KeyResolverFactory::address;
        }
        if (name.contains("path") || name.contains("uri") || name.contains("url")) {
            return GatewayRequest::path;
        }
        throw unknownBean(bean, text);
    }

    private static BadClauseException unknownBean(String bean, String text) {
        return new BadClauseException(
                "unknown key resolver bean '%s': set spring.cloud.gateway.key-resolvers.%s to one of %s, or use that value instead of '%s'"
                        .formatted(bean, bean, ALLOWED, text));
    }

    private static String address(GatewayRequest request) {
        return request.client().getAddress().getHostAddress();
    }

    private static Function<GatewayRequest, @Nullable String> parse(String text, String configured)
            throws BadClauseException {
        int colon = text.indexOf(':');
        String kind = (colon < 0 ? text : text.substring(0, colon)).toLowerCase(Locale.ROOT);
        String name = colon < 0 ? "" : text.substring(colon + 1).strip();
        if (name.isEmpty()) {
            switch (kind) {
                case "address" -> {
                    return KeyResolverFactory::address;
                }
                case "caller" -> {
                    return request -> request.variables().get("caller");
                }
                case "path" -> {
                    return GatewayRequest::path;
                }
                case "host" -> {
                    return GatewayRequest::host;
                }
                default -> throw unknown(configured);
            }
        }
        return switch (kind) {
            case "header" -> request -> request.fields().first(name);
            case "token" ->
                    request ->
                            TokenClaims.unverifiedClaim(
                                    request.fields().first("authorization"), name);
            case "query" -> request -> first(request.parameters().values(name));
            case "cookie" -> request -> first(PredicateFactory.cookies(request, name));
            case "variable" -> request -> variable(request.variables(), name);
            default -> throw unknown(configured);
        };
    }

    private static BadClauseException unknown(String configured) {
        return new BadClauseException(
                "the key resolver is '" + configured + "', allowed: " + ALLOWED);
    }

    private static @Nullable String first(List<String> values) {
        return values.isEmpty() ? null : values.getFirst();
    }

    private static @Nullable String variable(Map<String, String> variables, String name) {
        return variables.get(name);
    }
}

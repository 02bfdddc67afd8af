package io.mainstay.gateway.filter;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.HttpStatuses;
import io.mainstay.gateway.plan.Clause;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/// The `RequestRateLimiter` filter: one token bucket per route and caller. It accepts Spring Cloud
/// Gateway's Redis rate limiter arguments, but does not need Redis.
final class RateLimitFilter implements RouteFilter {

    private final Function<GatewayRequest, @Nullable String> key;
    private final boolean byPrincipal;
    private final long rate;
    private final long burst;
    private final long tokens;
    private final int status;
    private final boolean denyEmptyKey;
    private final int emptyKeyStatus;
    private final boolean includeHeaders;
    private final String remainingHeader;
    private final String rateHeader;
    private final String burstHeader;
    private final String tokensHeader;

    /// Whether the limit applies across all nodes of the cluster.
    private final boolean shared;

    private final String whenUnavailable;

    private RateLimitFilter(ClauseArguments args, PlanSettings settings) throws BadClauseException {
        String settingsPrefix = "filter.request-rate-limiter.";
        String resolver = args.text("keyResolver");
        this.byPrincipal = resolver == null || KeyResolverFactory.isPrincipal(resolver, settings);
        if (byPrincipal && TokenFilter.of(settings) == null && !settings.hasPrefix("clients")) {
            throw new BadClauseException(
                    "RequestRateLimiter limits by authenticated user by default, but neither JWT validation nor clients are configured. Set key-resolver to one of "
                            + KeyResolverFactory.ALLOWED);
        }
        this.key =
                resolver == null || byPrincipal
                        ? _ -> null
                        : KeyResolverFactory.of(resolver, settings);
        String limiter = args.text("rateLimiter");
        if (limiter != null && !limiter.toLowerCase(Locale.ROOT).contains("redis")) {
            throw args.invalid(
                    "rateLimiter",
                    limiter,
                    "redis-rate-limiter.replenishRate and related arguments; custom rate limiter beans are not supported");
        }
        String redis = "redis-rate-limiter.";
        long max = 1_000_000_000;
        this.rate =
                args.number(
                        redis + "replenishRate",
                        setting(settings, redis + "replenish-rate", 0),
                        0,
                        max);
        this.burst =
                args.number(
                        redis + "burstCapacity",
                        setting(settings, redis + "burst-capacity", Math.max(1, rate)),
                        0,
                        max);
        this.tokens =
                args.number(
                        redis + "requestedTokens",
                        setting(settings, redis + "requested-tokens", 1),
                        1,
                        max);
        args.text(redis + "includeHeaders");
        if (rate < 1) {
            throw new BadClauseException(
                    "RequestRateLimiter requires redis-rate-limiter.replenishRate: the requests per second, at least 1");
        }
        if (burst < rate) {
            throw new BadClauseException(
                    "RequestRateLimiter's burstCapacity is %d, allowed: at least replenishRate (%d)"
                            .formatted(burst, rate));
        }
        this.status = status(args, "statusCode", "429");
        this.denyEmptyKey =
                args.flag("denyEmptyKey", settings.flag(settingsPrefix + "deny-empty-key", true));
        this.emptyKeyStatus =
                status(
                        args,
                        "emptyKeyStatus",
                        settings.text(settingsPrefix + "empty-key-status-code", "403"));
        args.flag("throwOnLimit", false);
        this.shared = args.flag("shared", true);
        this.whenUnavailable = args.text("whenAway", "local").toLowerCase(Locale.ROOT);
        if (!List.of("local", "allow", "deny").contains(whenUnavailable)) {
            throw args.invalid("whenAway", whenUnavailable, "local, allow, deny");
        }
        this.includeHeaders = settings.flag(redis + "include-headers", true);
        this.remainingHeader = header(settings, "remaining-header", "X-RateLimit-Remaining");
        this.rateHeader = header(settings, "replenish-rate-header", "X-RateLimit-Replenish-Rate");
        this.burstHeader = header(settings, "burst-capacity-header", "X-RateLimit-Burst-Capacity");
        this.tokensHeader =
                header(settings, "requested-tokens-header", "X-RateLimit-Requested-Tokens");
        args.rejectUnknown();
    }

    static RateLimitFilter of(Clause clause, PlanSettings settings) throws BadClauseException {
        return new RateLimitFilter(
                ClauseArguments.of(
                        clause,
                        "redis-rate-limiter.replenishRate",
                        "redis-rate-limiter.burstCapacity",
                        "keyResolver"),
                settings);
    }

    private static String header(PlanSettings settings, String key, String defaultName) {
        String name = settings.text("redis-rate-limiter." + key, defaultName);
        return HeaderFields.isValidName(name) ? name : defaultName;
    }

    private static long setting(PlanSettings settings, String key, long defaultValue)
            throws BadClauseException {
        return (long) settings.number(key, defaultValue);
    }

    private static int status(ClauseArguments args, String name, String defaultValue)
            throws BadClauseException {
        String text = args.text(name, defaultValue);
        int status = HttpStatuses.parse(text).orElse(0);
        if (status < 200) {
            throw args.invalid(name, text, "200 to 599, or a name such as TOO_MANY_REQUESTS");
        }
        return status;
    }

    @Override
    public @Nullable DirectResponse before(FilterContext context) {
        String caller = byPrincipal ? context.caller().name() : key.apply(context.request());
        if (caller == null || caller.isEmpty()) {
            return denyEmptyKey
                    ? DirectResponse.error(
                            emptyKeyStatus,
                            "caller-unknown",
                            "This route is rate-limited per caller, but the request does not identify its caller",
                            context.routeId())
                    : null;
        }
        String suffix =
                context.isFirstLimiter(this) ? "" : "\n" + rate + "/" + burst + "/" + tokens;
        String bucket = context.routeId() + '\n' + caller + suffix;
        RateLimit limit = new RateLimit.TokenBucket(rate, burst, tokens);
        if (!shared) {
            return respond(context, context.services().rateLimiter().take(bucket, limit));
        }
        SharedRateLimiter.Outcome outcome = context.takeShared(this, () -> bucket, limit);
        if (outcome == null) {
            return null;
        }
        if (outcome.isFallback() && !whenUnavailable.equals("local")) {
            return whenUnavailable.equals("allow") ? null : tooManyRequests(context, 1);
        }
        return respond(context, outcome.decision());
    }

    private @Nullable DirectResponse respond(
            FilterContext context, LocalRateLimiter.Decision decision) {
        if (includeHeaders) {
            context.extraResponseHeaders()
                    .add(remainingHeader, Long.toString(decision.remaining()));
            context.extraResponseHeaders().add(rateHeader, Long.toString(rate));
            context.extraResponseHeaders().add(burstHeader, Long.toString(burst));
            context.extraResponseHeaders().add(tokensHeader, Long.toString(tokens));
            RateLimitHeaders.add(
                    context.extraResponseHeaders(),
                    burst / tokens,
                    burst / rate,
                    decision.remaining() / tokens,
                    (decision.waitMs() + 999) / 1_000);
        }
        if (decision.allowed()) {
            return null;
        }
        return tooManyRequests(context, (decision.waitMs() + 999) / 1_000);
    }

    private DirectResponse tooManyRequests(FilterContext context, long seconds) {
        return DirectResponse.error(
                        status,
                        "rate-limit",
                        "Rate limit exceeded: more than %d requests per second from one caller (burst capacity %d)"
                                .formatted(rate, burst),
                        context.routeId())
                .withHeader("Retry-After", Long.toString(seconds));
    }
}

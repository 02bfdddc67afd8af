package io.mainstay.head.gateway;

import io.mainstay.gateway.token.JwkSet;
import io.mainstay.gateway.token.JwtVerifier;
import io.mainstay.gateway.token.TokenRule;
import io.mainstay.gateway.token.TokenValidator;
import io.mainstay.gateway.token.TokenVerdict;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Fetches and caches the signing keys (JWKS) of token issuers. Keys are fetched when a route names
/// the issuer, every five minutes, and when a token names an unknown key, but at most once every
/// ten seconds.
final class JwksCache implements TokenValidator, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JwksCache.class);
    private static final long REFRESH_INTERVAL_NANOS = 300_000_000_000L;
    private static final long MIN_FETCH_INTERVAL_NANOS = 10_000_000_000L;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_BYTES = 1 << 20;
    private static final Pattern JWKS_URI = Pattern.compile("\"jwks_uri\"\\s*:\\s*\"([^\"]+)\"");

    /// @param keys the keys, or `null` if no fetch has succeeded yet
    /// @param fetched completes when the fetch that started at `fetchStartNanos` has ended
    private record CacheEntry(
            @Nullable JwkSet keys, long fetchStartNanos, CompletableFuture<Boolean> fetched) {}

    private final Threads threads;
    private final Clock clock;
    private final Map<String, CacheEntry> entries = new ConcurrentHashMap<>();
    private final HttpClient client;

    JwksCache(Threads threads, Clock clock) {
        this.threads = threads;
        this.clock = clock;
        this.client =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(TIMEOUT)
                        .build();
    }

    @Override
    public TokenVerdict check(String token, TokenRule rule, long nowMs) {
        CacheEntry entry = entries.get(rule.keySource());
        long now = clock.nanoTime();
        if (entry == null || now - entry.fetchStartNanos > REFRESH_INTERVAL_NANOS) {
            fetch(rule.keySource());
        }
        TokenVerdict verdict =
                entry == null || entry.keys == null
                        ? new TokenVerdict.UnknownKey()
                        : JwtVerifier.verify(token, rule, entry.keys, nowMs);
        if (entry != null
                && verdict instanceof TokenVerdict.UnknownKey
                && now - entry.fetchStartNanos > MIN_FETCH_INTERVAL_NANOS) {
            fetch(rule.keySource());
        }
        return verdict;
    }

    @Override
    public @Nullable CompletableFuture<?> latestFetch(TokenRule rule) {
        CacheEntry entry = entries.get(rule.keySource());
        return entry == null ? null : entry.fetched;
    }

    /// Starts a fetch, unless one was started recently.
    void fetch(String source) {
        long now = clock.nanoTime();
        CacheEntry started =
                entries.compute(
                        source,
                        (_, old) ->
                                old != null && now - old.fetchStartNanos < MIN_FETCH_INTERVAL_NANOS
                                        ? old
                                        : new CacheEntry(
                                                old == null ? null : old.keys,
                                                now,
                                                new CompletableFuture<>()));
        if (started.fetchStartNanos == now) {
            // The timeout of a request does not cover its response body.
            started.fetched.completeOnTimeout(false, 2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            threads.startVirtual("token-keys", () -> download(source, started));
        }
    }

    private void download(String source, CacheEntry started) {
        try {
            String address =
                    source.startsWith("issuer:") ? discoverJwksUri(source.substring(7)) : source;
            entries.put(
                    source,
                    new CacheEntry(
                            JwkSet.of(get(address)), started.fetchStartNanos, started.fetched));
        } catch (IOException | IllegalArgumentException unusable) {
            LOG.warn("Cannot fetch token signing keys from {}: {}", source, unusable.toString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            started.fetched.complete(true);
        }
    }

    private String discoverJwksUri(String issuer) throws IOException, InterruptedException {
        String base = issuer.endsWith("/") ? issuer.substring(0, issuer.length() - 1) : issuer;
        String text =
                new String(get(base + "/.well-known/openid-configuration"), StandardCharsets.UTF_8);
        Matcher uri = JWKS_URI.matcher(text);
        if (!uri.find()) {
            throw new IOException(issuer + " has no jwks_uri in its OpenID configuration");
        }
        return uri.group(1).replace("\\/", "/");
    }

    private byte[] get(String address) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(address))
                        .timeout(TIMEOUT)
                        .header("Accept", "application/json")
                        .build();
        HttpResponse<InputStream> response =
                client.send(request, HttpResponse.BodyHandlers.ofInputStream());
        try (InputStream body = response.body()) {
            if (response.statusCode() != 200) {
                throw new IOException(address + " responded with status " + response.statusCode());
            }
            return body.readNBytes(MAX_BYTES);
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}

package io.mainstay.head.base.jwt;

import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Verifies JWTs with the cached signing keys (JWKS) of their issuers. Thread-safe, and never blocks:
/// downloads run on virtual threads.
///
/// A key source is the URL of a JWK set, or `issuer:` and the URL of an OpenID issuer. Its keys are
/// downloaded again after five minutes, and on [#refresh]. They are kept if a download fails.
public final class JwksCache {

    private static final Logger LOG = LoggerFactory.getLogger(JwksCache.class);
    private static final String ISSUER_PREFIX = "issuer:";
    private static final Set<String> LOOPBACK_HOSTS = Set.of("localhost", "127.0.0.1", "[::1]");
    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final long MAX_WAIT_SECONDS = 15;

    static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Downloads a document. May block.
    public interface Downloader {

        /// @param configured whether an operator named the URL's host
        byte[] download(URI url, boolean configured) throws IOException;
    }

    /// Runs blocking work on another thread, after a delay.
    interface Scheduler {
        void schedule(long delayNanos, Runnable work);
    }

    private final Downloader downloader;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Map<String, KeySource> sources = new ConcurrentHashMap<>();

    JwksCache(Downloader downloader, Clock clock, Scheduler scheduler) {
        this.downloader = downloader;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    public static JwksCache of(Downloader downloader, Platform platform) {
        return new JwksCache(
                downloader,
                platform.clock(),
                (delayNanos, work) ->
                        CompletableFuture.delayedExecutor(
                                        delayNanos,
                                        TimeUnit.NANOSECONDS,
                                        task -> platform.threads().startVirtual("token-keys", task))
                                .execute(work));
    }

    public static boolean isLoopback(URI url) {
        return url.getHost() != null && LOOPBACK_HOSTS.contains(url.getHost());
    }

    /// Verifies a token with the keys that are known now. After [JwtResult.UnknownKey], wait for
    /// [#refresh] and verify once more.
    ///
    /// @param nowMs the current Unix time
    public JwtResult verify(String token, String keySource, JwtRequirements required, long nowMs) {
        KeySource source = sources.computeIfAbsent(keySource, KeySource::new);
        if (clock.nanoTime() - source.startNanos > MAX_AGE_NANOS) {
            prefetch(keySource);
        }
        JwtVerifier verifier = source.verifier;
        return (verifier == null ? JwtVerifier.WITHOUT_KEYS : verifier)
                .verify(token, required, nowMs);
    }

    /// Returns a future that completes when the source's next download has ended, successfully or
    /// not. Callers share that download. It is delayed until two seconds after the previous one, so
    /// tokens with unknown keys can neither flood the issuer nor keep a new key from being found.
    public CompletableFuture<?> refresh(String keySource) {
        return sources.computeIfAbsent(keySource, KeySource::new).refresh();
    }

    /// Starts a [#refresh] without waiting for it.
    public void prefetch(String keySource) {
        var _ = refresh(keySource);
    }

    private final class KeySource {
        private final String location;

        /// `null` until a download has succeeded.
        private volatile @Nullable JwtVerifier verifier;

        /// When the latest download started, or will start.
        private volatile long startNanos = clock.nanoTime() - MIN_INTERVAL_NANOS;

        /// Guarded by `this`.
        private CompletableFuture<Boolean> latest = CompletableFuture.completedFuture(true);

        /// The last problem that was logged, so that a lasting one is logged once.
        private volatile String problem = "";

        KeySource(String location) {
            this.location = location;
        }

        synchronized CompletableFuture<?> refresh() {
            if (latest.isDone()) {
                long now = clock.nanoTime();
                long delayNanos = Math.max(0, startNanos + MIN_INTERVAL_NANOS - now);
                startNanos = now + delayNanos;
                // A DNS lookup has no timeout of its own.
                CompletableFuture<Boolean> done =
                        new CompletableFuture<Boolean>()
                                .completeOnTimeout(false, MAX_WAIT_SECONDS, TimeUnit.SECONDS);
                latest = done;
                scheduler.schedule(delayNanos, () -> download(done));
            }
            return latest;
        }

        private void download(CompletableFuture<Boolean> done) {
            try {
                JwtVerifier fresh = JwtVerifier.parse(downloadJwkSet());
                verifier = fresh;
                report(fresh.hasKeys() ? "" : "the JWK set has no usable signing key");
            } catch (IOException | ParseException | RuntimeException unusable) {
                report(unusable.toString());
            } finally {
                done.complete(true);
            }
        }

        private void report(String current) {
            if (!current.isEmpty() && !current.equals(problem)) {
                LOG.warn("Cannot fetch token signing keys from {}: {}", location, current);
            }
            problem = current;
        }

        private String downloadJwkSet() throws IOException, ParseException {
            if (!location.startsWith(ISSUER_PREFIX)) {
                return text(URI.create(location), true);
            }
            String issuer = location.substring(ISSUER_PREFIX.length()).replaceAll("/$", "");
            URI configuration = URI.create(issuer + "/.well-known/openid-configuration");
            URI keys = URI.create(JwtVerifier.jwksUri(text(configuration, true)));
            // An issuer on this machine may use any of its names.
            return text(
                    keys,
                    Objects.equals(keys.getHost(), configuration.getHost())
                            || isLoopback(configuration));
        }

        private String text(URI url, boolean configured) throws IOException {
            return new String(downloader.download(url, configured), StandardCharsets.UTF_8);
        }
    }
}

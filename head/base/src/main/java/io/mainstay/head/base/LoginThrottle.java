package io.mainstay.head.base;

import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Slows down failed logins on all ports of a node. Thread-safe, and never blocks.
///
/// Both limits are token buckets that hold [#BURST] tokens and regain one a second:
///
/// - **Guesses, per address and user name.** Without a token, an attempt waits *before* its check.
///   A delayed rejection alone would not slow a guesser that opens many connections, and takes the
///   lack of a quick response for a rejection. A guess that succeeds gets its token back, and a
///   repeated one takes none, so a client with an outdated password does not delay the others.
/// - **Failures, per address.** Without a token, a rejection is delayed by a second, and the address
///   gets only a small share of the password hashing.
///
/// Nothing is kept per user alone, so a guesser cannot lock a user out at another address.
public final class LoginThrottle {

    static final int BURST = 10;
    static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// Number of intervals that an attempt waits for its check. Below the login timeouts of clients.
    static final int MAX_WAITS = 5;

    /// Max buckets of each kind. The least recently used one is evicted.
    static final int MAX_BUCKETS = 10_000;

    /// Max attempts and rejections that wait. Further ones get their response at once.
    static final int MAX_DELAYED = 2_000;

    /// Max pending password hashes of an address that has run out of tokens.
    static final int MAX_HASHES = 4;

    private static final int REMEMBERED_GUESSES = 8;

    /// Runs work on another thread, after a delay.
    interface Scheduler {
        void schedule(long delayNanos, Runnable work);
    }

    /// Verifies credentials, and calls `done` once, on any thread.
    public interface Verification {
        void run(Consumer<AuthResult> done);
    }

    /// @param userHash the hash code of the name, whose length the client chooses
    private record Target(InetAddress address, int userHash) {
        /// LDAP ignores letter case, so each spelling of a name would otherwise have its own guesses.
        static Target of(InetAddress address, String user) {
            return new Target(address, user.toLowerCase(Locale.ROOT).hashCode());
        }
    }

    private static final class Bucket {
        /// The time at which the bucket is full again.
        private long fullNanos;

        /// Fingerprints of the latest passwords that took a token.
        private final ArrayDeque<Long> guesses = new ArrayDeque<>(0);

        private int hashes;

        Bucket(long now) {
            fullNanos = now;
        }

        boolean hasToken(long now) {
            return fullNanos - now <= (BURST - 1) * INTERVAL_NANOS;
        }

        boolean tryTake(long now) {
            boolean hasToken = hasToken(now);
            if (hasToken) {
                fullNanos = (isFull(now) ? now : fullNanos) + INTERVAL_NANOS;
            }
            return hasToken;
        }

        boolean isFull(long now) {
            return fullNanos - now <= 0;
        }
    }

    private final Clock clock;
    private final Scheduler scheduler;
    private final PasswordCheckDeduplicator deduplicator;
    private final AtomicInteger delayed = new AtomicInteger();

    // In access order. These maps and their buckets are guarded by this object.
    private final LinkedHashMap<Target, Bucket> guesses = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<InetAddress, Bucket> failures =
            new LinkedHashMap<>(16, 0.75f, true);

    LoginThrottle(Clock clock, Scheduler scheduler) {
        this.clock = clock;
        this.scheduler = scheduler;
        this.deduplicator = new PasswordCheckDeduplicator(clock);
    }

    public LoginThrottle(Clock clock) {
        this(
                clock,
                (delayNanos, work) ->
                        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS)
                                .execute(work));
    }

    /// Returns whether the address may guess the user's password now.
    synchronized boolean hasToken(InetAddress address, String user) {
        Bucket bucket = guesses.get(Target.of(address, user));
        return bucket == null || bucket.hasToken(clock.nanoTime());
    }

    /// Runs `verification` once the address may guess the user's password. The result is
    /// [AuthResult.Unavailable] if that takes too long.
    ///
    /// @param fingerprint see [#fingerprint]; `null` if the mechanism does not reveal the password
    /// @param retries runs the attempt after each wait
    void guess(
            InetAddress address,
            String user,
            @Nullable Long fingerprint,
            Executor retries,
            Verification verification,
            Consumer<AuthResult> done) {
        Target target = Target.of(address, user);
        retryWhileUnavailable(
                MAX_WAITS,
                retries,
                result -> guess(target, fingerprint, verification, result),
                done);
    }

    private void guess(
            Target target,
            @Nullable Long fingerprint,
            Verification verification,
            Consumer<AuthResult> done) {
        if (isRepeated(target, fingerprint)) {
            verification.run(done);
        } else if (tryTake(target, fingerprint)) {
            verification.run(
                    result -> {
                        if (result instanceof AuthResult.Granted) {
                            refund(target, fingerprint);
                        }
                        done.accept(result);
                    });
        } else {
            done.accept(new AuthResult.Unavailable());
        }
    }

    /// Repeats an attempt once a second while its result is [AuthResult.Unavailable]. Many clients
    /// take any failed login for a wrong password, and do not retry.
    void retryWhileUnavailable(Verification attempt, Consumer<AuthResult> done) {
        retryWhileUnavailable(MAX_WAITS, Runnable::run, attempt, done);
    }

    private void retryWhileUnavailable(
            int waitsLeft, Executor retries, Verification attempt, Consumer<AuthResult> done) {
        Runnable retry = () -> retryWhileUnavailable(waitsLeft - 1, retries, attempt, done);
        attempt.run(
                result -> {
                    boolean isRetried =
                            result instanceof AuthResult.Unavailable(String reason)
                                    && reason.isEmpty()
                                    && waitsLeft > 0
                                    && tryDelay(() -> retries.execute(retry));
                    if (!isRetried) {
                        done.accept(result);
                    }
                });
    }

    PasswordCheckDeduplicator deduplicator() {
        return deduplicator;
    }

    private synchronized boolean isRepeated(Target target, @Nullable Long fingerprint) {
        Bucket bucket = guesses.get(target);
        return bucket != null && fingerprint != null && bucket.guesses.contains(fingerprint);
    }

    private synchronized boolean tryTake(Target target, @Nullable Long fingerprint) {
        Bucket bucket = bucket(guesses, target);
        boolean taken = bucket.tryTake(clock.nanoTime());
        if (taken && fingerprint != null) {
            if (bucket.guesses.size() == REMEMBERED_GUESSES) {
                bucket.guesses.removeFirst();
            }
            bucket.guesses.addLast(fingerprint);
        }
        return taken;
    }

    private synchronized void refund(Target target, @Nullable Long fingerprint) {
        Bucket bucket = guesses.get(target);
        if (bucket != null) {
            bucket.fullNanos -= INTERVAL_NANOS;
            bucket.guesses.removeIf(guess -> guess.equals(fingerprint));
            if (bucket.isFull(clock.nanoTime()) && bucket.guesses.isEmpty()) {
                guesses.remove(target);
            }
        }
    }

    /// Runs a verification that hashes a password. An address that keeps failing must not fill the
    /// queue of the hashing threads, which all clients share, so it may get
    /// [AuthResult.Unavailable] instead.
    void hash(InetAddress address, Verification verification, Consumer<AuthResult> done) {
        Bucket bucket;
        boolean isAdmitted = true;
        synchronized (this) {
            bucket = failures.get(address);
            if (bucket != null) {
                // A bucket regains a token each second, so its last one says little.
                boolean isFailing =
                        bucket.fullNanos - clock.nanoTime() > BURST / 2 * INTERVAL_NANOS;
                isAdmitted = !isFailing || bucket.hashes < MAX_HASHES;
                bucket.hashes += isAdmitted ? 1 : 0;
            }
        }
        if (!isAdmitted) {
            done.accept(new AuthResult.Unavailable());
            return;
        }
        verification.run(
                result -> {
                    if (bucket != null) {
                        synchronized (this) {
                            bucket.hashes--;
                        }
                    }
                    done.accept(result);
                });
    }

    /// Records a failed login, and runs `respond` at once or after a delay.
    void reject(InetAddress address, Runnable respond) {
        boolean hasToken;
        synchronized (this) {
            hasToken = bucket(failures, address).tryTake(clock.nanoTime());
        }
        if (hasToken || !tryDelay(respond)) {
            respond.run();
        }
    }

    private boolean tryDelay(Runnable work) {
        if (delayed.incrementAndGet() > MAX_DELAYED) {
            delayed.decrementAndGet();
            return false;
        }
        scheduler.schedule(
                INTERVAL_NANOS,
                () -> {
                    delayed.decrementAndGet();
                    work.run();
                });
        return true;
    }

    private <K> Bucket bucket(LinkedHashMap<K, Bucket> buckets, K key) {
        Bucket bucket = buckets.computeIfAbsent(key, _ -> new Bucket(clock.nanoTime()));
        if (buckets.size() > MAX_BUCKETS) {
            buckets.pollFirstEntry();
        }
        return bucket;
    }

    synchronized int bucketCount() {
        return guesses.size() + failures.size();
    }

    /// Uses a cryptographic hash, because a collision would be a free guess.
    static long fingerprint(String user, String password) {
        try {
            byte[] pair = (user.length() + ":" + user + password).getBytes(StandardCharsets.UTF_8);
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(pair)).getLong();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("Every JVM must support SHA-256", impossible);
        }
    }
}

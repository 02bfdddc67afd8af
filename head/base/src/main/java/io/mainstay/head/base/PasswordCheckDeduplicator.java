package io.mainstay.head.base;

import io.mainstay.head.base.LoginThrottle.Verification;
import io.mainstay.platform.Clock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Hashes a password once for all clients that send it at the same time, and remembers a wrong one
/// for a minute. An application with many connections or an outdated password therefore does not
/// occupy the hashing threads. Thread-safe.
final class PasswordCheckDeduplicator {

    private static final int MAX_WRONG_PASSWORDS = 1_000;
    private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Max logins that wait for a pending check. Further ones get [AuthResult.Unavailable].
    private static final int MAX_WAITING = 10_000;

    /// @param fingerprint of the user name and the password
    /// @param revision the [Authenticator#revision] before the check; any change may alter its result
    record Key(long fingerprint, long revision) {}

    private final Clock clock;

    // Guarded by this object.
    private final LinkedHashMap<Key, Long> wrongSinceNanos = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<Key, List<Consumer<AuthResult>>> pending = new HashMap<>();
    private int waiting;

    PasswordCheckDeduplicator(Clock clock) {
        this.clock = clock;
    }

    /// Runs `hashing` unless its result is known or pending.
    void check(Key key, Verification hashing, Consumer<AuthResult> done) {
        List<Consumer<AuthResult>> callbacks = new ArrayList<>();
        AuthResult immediate = null;
        synchronized (this) {
            Long sinceNanos = wrongSinceNanos.get(key);
            if (sinceNanos != null && clock.nanoTime() - sinceNanos < MAX_AGE_NANOS) {
                immediate = new AuthResult.Denied();
            } else {
                List<Consumer<AuthResult>> earlier = pending.putIfAbsent(key, callbacks);
                if (earlier != null && waiting < MAX_WAITING) {
                    earlier.add(done);
                    waiting++;
                    return;
                } else if (earlier != null) {
                    immediate = new AuthResult.Unavailable();
                }
            }
        }
        if (immediate != null) {
            done.accept(immediate);
            return;
        }
        hashing.run(
                result -> {
                    onChecked(key, result, callbacks);
                    done.accept(result);
                    callbacks.forEach(callback -> callback.accept(result));
                });
    }

    private synchronized void onChecked(
            Key key, AuthResult result, List<Consumer<AuthResult>> callbacks) {
        pending.remove(key);
        waiting -= callbacks.size();
        // A denial with a reason is not about the password, and may end at any time.
        if (result instanceof AuthResult.Denied(String reason) && reason.isEmpty()) {
            wrongSinceNanos.put(key, clock.nanoTime());
            if (wrongSinceNanos.size() > MAX_WRONG_PASSWORDS) {
                wrongSinceNanos.pollFirstEntry();
            }
        }
    }
}

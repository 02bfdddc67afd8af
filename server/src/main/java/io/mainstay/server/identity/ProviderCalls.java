package io.mainstay.server.identity;

import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.platform.Threads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs the blocking calls to one provider on virtual threads, and tracks whether it responds. Each provider has its own,
/// so a slow one delays only its own logins. Thread-safe.
final class ProviderCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ProviderCalls.class);
    private static final int MAX_RUNNING = 16;
    private static final int MAX_WAITING = 512;
    private static final long MAX_WAIT_SECONDS = 5;

    interface Call<T> {
        /// @throws IOException if the provider has not decided
        T run() throws IOException;
    }

    private final String provider;
    private final Threads threads;
    private final Semaphore running = new Semaphore(MAX_RUNNING);
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicBoolean isProbing = new AtomicBoolean();
    private volatile String problem = "";

    /// @param provider names it in messages, such as `The LDAP directory`
    ProviderCalls(String provider, Threads threads) {
        this.provider = provider;
        this.threads = threads;
    }

    /// Returns the failure of the last call, for operators; empty if it succeeded.
    String problem() {
        return problem;
    }

    /// Runs a call that a client has caused, within the limits.
    ///
    /// @param unreachable makes a result from the error message for the client
    <T> void submit(Call<T> call, Function<String, T> unreachable, Consumer<T> done) {
        Supplier<T> busy =
                () -> unreachable.apply(provider + " has too many pending logins; retry");
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            done.accept(busy.get());
            return;
        }
        threads.startVirtual(
                "identity-login",
                () -> {
                    boolean hasPermit = awaitPermit();
                    waiting.decrementAndGet();
                    T result = hasPermit ? attempt(call, unreachable) : busy.get();
                    if (hasPermit) {
                        running.release();
                    }
                    done.accept(result);
                });
    }

    private boolean awaitPermit() {
        try {
            return running.tryAcquire(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Runs a recheck at once, so that a flood of logins cannot keep a removed user's access alive.
    void recheck(Call<ProviderResult> call, Consumer<ProviderResult> done) {
        threads.startVirtual(
                "identity-recheck",
                () -> done.accept(attempt(call, ProviderResult.Unreachable::new)));
    }

    /// Runs a call only to update the [#problem], unless the last one is still running.
    void probe(Call<?> call) {
        if (isProbing.compareAndSet(false, true)) {
            threads.startVirtual(
                    "identity-probe",
                    () -> {
                        attempt(call::run, message -> (Object) message);
                        isProbing.set(false);
                    });
        }
    }

    private <T> T attempt(Call<T> call, Function<String, T> unreachable) {
        try {
            T result = call.run();
            problem = "";
            return result;
        } catch (IOException | RuntimeException failure) {
            String cause =
                    failure instanceof IOException ? failure.getMessage() : failure.toString();
            String current = provider + ": " + AuditLog.sanitize(String.valueOf(cause));
            if (problem.isEmpty()) {
                LOG.warn("Cannot use an identity provider. {}", current);
            }
            problem = current;
            return unreachable.apply(provider + " is unavailable; the node's log has the reason");
        }
    }
}

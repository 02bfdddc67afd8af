package io.mainstay.access.service;

import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.IdentityProvider;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.SubjectKind;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.view.StoredLogin;
import io.mainstay.common.Result;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Asks the providers whether the stored logins are still valid, and removes those that have ended.
///
/// A provider may revoke a refresh token that is used twice. So the leader of `meta` first claims a login by
/// postponing its recheck, which fails if its view is stale, and keeps the next leader from repeating the call.
/// Every write is conditional, so a late one has no effect, and a retry is safe.
///
/// [#tick] runs on one thread at a time; the results arrive on any.
final class LoginRechecker {
    private static final long SCAN_INTERVAL_MS = 1_000;

    /// Outlasts the calls to a provider.
    private static final long MAX_CLAIM_MS = 30_000;

    private static final int MAX_PENDING_PER_LANE = 16;

    private final LoginStore store;

    // A slow provider must delay neither the other one nor the removals.
    private final Lane directory = new Lane();
    private final Lane issuer = new Lane();
    private final Lane removals = new Lane();

    /// Writes of results that an election has interrupted. They may have a rotated refresh token.
    private final Queue<Runnable> retries = new ConcurrentLinkedQueue<>();

    private long scannedAtMs;

    LoginRechecker(LoginStore store) {
        this.store = store;
    }

    void tick() {
        for (int left = retries.size(); left > 0; left--) {
            retries.remove().run();
        }
        long nowMs = store.nowMs();
        if (store.view().logins().isEmpty()
                || Math.abs(nowMs - scannedAtMs) < SCAN_INTERVAL_MS
                || !store.isLeader()) {
            return;
        }
        scannedAtMs = nowMs;
        store.view()
                .logins()
                .forEach(
                        (id, login) -> {
                            if (laneOf(login, nowMs) instanceof Lane lane) {
                                lane.add(id);
                            }
                        });
        List.of(directory, issuer, removals).forEach(Lane::drain);
    }

    /// Returns `null` if nothing is due. A login whose provider is not configured here expires.
    private @Nullable Lane laneOf(StoredLogin login, long nowMs) {
        if (nowMs >= login.expiresAtMs()) {
            return removals;
        }
        long waitMs = login.recheckAtMs() - nowMs;
        // A longer wait was set by a node whose clock is ahead.
        boolean isWaiting = waitMs > 0 && waitMs <= store.providers().recheckMs() + claimMs();
        if (isWaiting || login.renewal().isEmpty() || providerOf(login) == null) {
            return null;
        }
        return SubjectKind.of(login.user()) == SubjectKind.LDAP ? directory : issuer;
    }

    private @Nullable IdentityProvider providerOf(StoredLogin login) {
        return SubjectKind.of(login.user()) == SubjectKind.LDAP
                ? store.providers().directory()
                : store.providers().issuer();
    }

    private long claimMs() {
        return Math.min(MAX_CLAIM_MS, 10 * store.providers().recheckMs());
    }

    private void recheck(StoredLogin login, Runnable done) {
        StoredLogin claimed = login.withRecheckAtMs(store.nowMs() + claimMs());
        store.write(
                new LoginCommand.ReplaceLogin(login.id(), login.recheckAtMs(), claimed),
                result -> {
                    if (result.isApplied()
                            && providerOf(login) instanceof IdentityProvider provider) {
                        provider.recheck(
                                login.renewal(), verdict -> onRechecked(claimed, verdict, done));
                    } else {
                        done.run();
                    }
                });
    }

    private void onRechecked(StoredLogin login, ProviderResult result, Runnable done) {
        switch (result) {
            case ProviderResult.Unreachable _ -> {
                long retryMs = Math.min(MAX_CLAIM_MS, store.providers().recheckMs());
                replace(login, login.withRecheckAtMs(store.nowMs() + retryMs), _ -> done.run());
            }
            case ProviderResult.Rejected _ -> remove(login, "the provider has revoked it", done);
            case ProviderResult.Confirmed user -> {
                StoredLogin renewed = store.confirmed(login.id(), user, login.endsAtMs());
                if (!renewed.user().equals(login.user())) {
                    remove(login, "the user has another name", done);
                } else if (renewed.subjects().isEmpty()) {
                    remove(login, "no role mapping applies", done);
                } else {
                    replace(login, renewed, _ -> done.run());
                }
            }
        }
    }

    private void remove(StoredLogin login, String reason, Runnable done) {
        replace(
                login,
                null,
                result -> {
                    if (result.isApplied() && login.isExternal()) {
                        AuditLog.log(login.user(), "login", "ended: " + reason);
                    }
                    done.run();
                });
    }

    private void replace(
            StoredLogin login, @Nullable StoredLogin next, Consumer<Result<Long>> done) {
        store.write(
                new LoginCommand.ReplaceLogin(login.id(), login.recheckAtMs(), next),
                result -> {
                    if (result.isRetriable()) {
                        retries.add(() -> replace(login, next, done));
                    } else {
                        done.accept(result);
                    }
                });
    }

    private final class Lane {
        // Guarded by this object.
        private final LinkedHashSet<String> due = new LinkedHashSet<>();
        private final Set<String> pending = new HashSet<>();
        private boolean isDraining;

        synchronized void add(String id) {
            due.add(id);
        }

        /// A call from a result that arrives at once returns, so the stack does not grow.
        void drain() {
            synchronized (this) {
                if (isDraining) {
                    return;
                }
                isDraining = true;
            }
            while (next() instanceof StoredLogin login) {
                Runnable done = () -> onDone(login.id());
                if (equals(removals)) {
                    remove(login, "it has expired", done);
                } else {
                    recheck(login, done);
                }
            }
        }

        private synchronized @Nullable StoredLogin next() {
            while (!due.isEmpty() && pending.size() < MAX_PENDING_PER_LANE) {
                StoredLogin login = store.view().logins().get(due.removeFirst());
                if (login != null
                        && equals(laneOf(login, store.nowMs()))
                        && pending.add(login.id())) {
                    return login;
                }
            }
            isDraining = false;
            return null;
        }

        private void onDone(String id) {
            synchronized (this) {
                pending.remove(id);
            }
            drain();
        }
    }
}

package io.mainstay.access.service;

import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.IdentityProvider;
import io.mainstay.access.api.IdentityProviders;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.SubjectKind;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.view.StoredLogin;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// Asks the providers whether the stored logins are still valid, and removes those that have ended.
/// It acts only on the leader of `meta`, because a refresh token may be used only once.
///
/// [#tick] runs on one thread at a time; the results arrive on any.
final class LoginRechecker {
    private static final long SCAN_INTERVAL_MS = 1_000;
    private static final long MAX_RETRY_MS = 30_000;
    private static final int MAX_PENDING_PER_LANE = 8;

    private final LoginStore store;

    /// The ids that are being checked or written, or wait for a retry, and until when.
    private final Map<String, Long> busyUntilMs = new ConcurrentHashMap<>();

    // A slow provider must delay neither the other one nor the removals.
    private final Lane directory = new Lane();
    private final Lane issuer = new Lane();
    private final Lane removals = new Lane();
    private long scannedAtMs;

    LoginRechecker(LoginStore store) {
        this.store = store;
    }

    void tick() {
        if (store.view().logins().isEmpty() || !store.isLeader()) {
            return;
        }
        long nowMs = store.nowMs();
        if (Math.abs(nowMs - scannedAtMs) >= SCAN_INTERVAL_MS) {
            scannedAtMs = nowMs;
            scan(nowMs);
        }
        directory.drain(nowMs);
        issuer.drain(nowMs);
        removals.drain(nowMs);
    }

    private void scan(long nowMs) {
        busyUntilMs.values().removeIf(untilMs -> untilMs <= nowMs);
        store.view()
                .logins()
                .forEach(
                        (id, login) -> {
                            if (laneOf(login, nowMs) instanceof Lane lane) {
                                lane.due.add(id);
                            }
                        });
    }

    /// Returns `null` if nothing is due.
    private @Nullable Lane laneOf(StoredLogin login, long nowMs) {
        if (nowMs >= login.expiresAtMs()) {
            return removals;
        }
        if (nowMs < login.recheckAtMs()
                || login.renewal().isEmpty()
                || busyUntilMs.containsKey(login.id())) {
            return null;
        }
        return SubjectKind.of(login.user()) == SubjectKind.LDAP ? directory : issuer;
    }

    private void recheck(StoredLogin login, Runnable done) {
        IdentityProviders providers = store.providers();
        IdentityProvider provider =
                SubjectKind.of(login.user()) == SubjectKind.LDAP
                        ? providers.directory()
                        : providers.issuer();
        // Other nodes may have it in their configuration. If none has, the login expires.
        if (provider == null) {
            done.run();
            return;
        }
        busyUntilMs.put(login.id(), Long.MAX_VALUE);
        Runnable finish =
                () -> {
                    busyUntilMs.put(
                            login.id(),
                            store.nowMs() + Math.min(MAX_RETRY_MS, providers.recheckMs()));
                    done.run();
                };
        provider.recheck(login.renewal(), result -> onRechecked(login, result, finish));
    }

    private void onRechecked(StoredLogin login, ProviderResult result, Runnable done) {
        switch (result) {
            case ProviderResult.Unreachable _ -> done.run();
            case ProviderResult.Rejected _ -> remove(login, "the provider has revoked it", done);
            case ProviderResult.Confirmed user -> {
                StoredLogin renewed = store.confirmed(login.id(), user, login.endsAtMs());
                if (!renewed.user().equals(login.user())) {
                    remove(login, "the user has another name", done);
                } else if (renewed.subjects().isEmpty()) {
                    remove(login, "no role mapping applies", done);
                } else {
                    store.write(new LoginCommand.RenewLogin(renewed), _ -> done.run());
                }
            }
        }
    }

    private void remove(StoredLogin login, String reason, Runnable done) {
        store.write(
                new LoginCommand.RemoveLogin(login.id()),
                result -> {
                    if (result.isApplied() && login.isExternal()) {
                        AuditLog.log(login.user(), "login", "ended: " + reason);
                    }
                    done.run();
                });
    }

    private final class Lane {
        private final LinkedHashSet<String> due = new LinkedHashSet<>();
        private final AtomicInteger pending = new AtomicInteger();

        void drain(long nowMs) {
            while (!due.isEmpty() && pending.get() < MAX_PENDING_PER_LANE) {
                StoredLogin login = store.view().logins().get(due.removeFirst());
                if (login == null || !equals(laneOf(login, nowMs))) {
                    continue;
                }
                pending.incrementAndGet();
                if (equals(removals)) {
                    remove(login, "it has expired", pending::decrementAndGet);
                } else {
                    recheck(login, pending::decrementAndGet);
                }
            }
        }
    }
}

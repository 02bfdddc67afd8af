package io.mainstay.access.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.ExternalIdentity;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.IdentityProvider;
import io.mainstay.access.api.IdentityProviders;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.ProviderResult;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.command.LoginCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.state.LoginMachine;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Lets days pass for the LDAP users of a real `meta` raft group.
@Timeout(120)
class DirectoryUserExpiryTest {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final RoleMapping STAFF =
            new RoleMapping("ldap:staff", Role.OPERATOR, List.of(), "", List.of());

    private static final class SteppedClock implements Clock {
        long nowMs = System.currentTimeMillis();

        @Override
        public long wallMs() {
            return nowMs;
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }

    private static final class Staff implements IdentityProvider.Directory {
        @Override
        public void checkPassword(String name, String password, Consumer<ProviderResult> done) {
            recheck(name, done);
        }

        @Override
        public void recheck(String name, Consumer<ProviderResult> done) {
            done.accept(
                    new ProviderResult.Confirmed(
                            "ldap:" + name,
                            List.of(STAFF.subject()),
                            ExternalIdentity.NO_EXPIRY,
                            name));
        }
    }

    @Test
    void idleUserIsForgottenWithinADayAndAConnectedOneStays(@TempDir Path directory)
            throws Exception {
        Platform platform = RealPlatform.at(directory);
        LoginMachine machine = new LoginMachine();
        try (SegmentedJournal journal =
                        SegmentedJournal.open(new JournalConfig(1 << 20, 0), platform);
                RaftGroups groups =
                        RaftGroups.open(
                                new RaftGroupsConfig(
                                        1, 1, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                                platform,
                                journal,
                                group -> group.id() == 0 ? List.of(machine) : List.of())) {
            groups.start();
            assertThat(groups.awaitReady(Duration.ofSeconds(60))).isTrue();
            SteppedClock clock = new SteppedClock();
            LoginStore store =
                    new LoginStore(
                            machine,
                            new AccessMachine(),
                            groups.group(0),
                            FeatureGate.at(FormatLevel.NEWEST),
                            clock);
            ReadBarrier barrier =
                    new ReadBarrier(
                            ReadBarrier.WithoutQuorum.SERVE_STALE, () -> groups.group(0), clock);
            ExternalLoginService logins =
                    new ExternalLoginService(
                            store, new SessionService(store, barrier, () -> "test", Secrets::text));
            logins.useProviders(new IdentityProviders(new Staff(), null, HOUR_MS, HOUR_MS));
            LoginRechecker rechecker = new LoginRechecker(store);
            AtomicInteger notifications = new AtomicInteger();
            logins.onChange(notifications::incrementAndGet);
            awaitWrites(store);
            Principal idle = logIn(logins, "idle");
            Principal connected = logIn(logins, "connected");

            for (int hour = 1; hour <= 72; hour++) {
                clock.nowMs += HOUR_MS;
                rechecker.tick();
                // A claim, and then its result.
                awaitWrites(store);
                awaitWrites(store);
                logins.tick();
                // As every open connection does when it is notified.
                assertThat(notifications.getAndSet(0)).isPositive();
                assertThat(logins.refresh(connected)).as("hour %d", hour).isNotNull();
                awaitWrites(store);
                assertThat(machine.view().logins().get(idle.name()) != null)
                        .as("hour %d", hour)
                        .isEqualTo(hour < 24);
            }
            assertThat(logins.refresh(idle)).isNull();
            assertThat(logIn(logins, "idle").role()).isEqualTo(Role.OPERATOR);
        }
    }

    /// Returns when the earlier writes have been applied.
    private static void awaitWrites(LoginStore store) throws Exception {
        CompletableFuture<Result<Long>> written = new CompletableFuture<>();
        store.write(new LoginCommand.PutMapping(WriteCondition.ALWAYS, STAFF), written::complete);
        assertThat(written.get().isApplied()).isTrue();
    }

    private static Principal logIn(ExternalLogins logins, String name) throws Exception {
        CompletableFuture<VerificationResult> result = new CompletableFuture<>();
        logins.check(name, "password", result::complete);
        if (result.get() instanceof VerificationResult.Granted(Principal user)) {
            return user;
        }
        throw new AssertionError(result.get());
    }
}

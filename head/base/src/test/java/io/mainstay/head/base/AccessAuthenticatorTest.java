package io.mainstay.head.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.access.service.AccessService;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Tests the authenticator against a real `meta` raft group.
class AccessAuthenticatorTest {

    private static final AuthCredentials ROOT = new AuthCredentials.Basic("root", "root password");

    @TempDir Path directory;

    private SegmentedJournal journal;
    private RaftGroups groups;
    private AccessService access;
    private AccessAuthenticator authenticator;

    @BeforeEach
    void open() throws Exception {
        Platform platform = RealPlatform.at(directory);
        AccessMachine machine = new AccessMachine();
        journal = SegmentedJournal.open(new JournalConfig(1 << 20, 0), platform);
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(1, 1, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        group -> group.id() == 0 ? List.of(machine) : List.of());
        groups.start();
        assertThat(groups.awaitReady(Duration.ofSeconds(60))).isTrue();
        access =
                AccessService.open(
                        platform, groups.group(0), machine, FeatureGate.at(FormatLevel.NEWEST));
        authenticator = new AccessAuthenticator(access, false);
    }

    @AfterEach
    void close() throws Exception {
        groups.close();
        journal.close();
    }

    private AuthResult root() {
        return new AuthResult.Granted(access.user("root").orElseThrow().principal());
    }

    private static <T> T await(Consumer<Consumer<T>> call) throws Exception {
        CompletableFuture<T> response = new CompletableFuture<>();
        call.accept(response::complete);
        return response.get(60, TimeUnit.SECONDS);
    }

    @Test
    void loopbackNodeWithoutUsersAcceptsAllClients() {
        assertThat(authenticator.isRequired()).isFalse();
        assertThat(authenticator.checkFast(ROOT))
                .isEqualTo(new AuthResult.Granted(Principal.ANONYMOUS));
        AccessAuthenticator always = new AccessAuthenticator(access, true);
        assertThat(always.isRequired()).isTrue();
        assertThat(always.checkFast(new AuthCredentials.Bearer("x")))
                .isEqualTo(new AuthResult.Denied());
    }

    @Test
    void passwordNeedsAFullCheckFirstAndTokenNeverDoes() throws Exception {
        AccessAuthenticatorTest.<Result<Long>>await(
                done -> access.putUser("root", Role.ADMIN, "root password", done));
        assertThat(authenticator.isRequired()).isTrue();
        assertThat(authenticator.checkFast(ROOT)).isEqualTo(new AuthResult.NeedsFullCheck());
        assertThat(
                        AccessAuthenticatorTest.<AuthResult>await(
                                done -> authenticator.check(ROOT, done)))
                .isEqualTo(root());
        assertThat(authenticator.checkFast(ROOT)).isEqualTo(root());
        assertThat(
                        AccessAuthenticatorTest.<AuthResult>await(
                                done ->
                                        authenticator.check(
                                                new AuthCredentials.Basic("root", "wrong"), done)))
                .isEqualTo(new AuthResult.Denied());

        String token = access.newToken();
        AccessAuthenticatorTest.<Result<Long>>await(
                done -> access.putToken("root", "ci", token, done));
        assertThat(authenticator.checkFast(new AuthCredentials.Bearer(token))).isEqualTo(root());
        assertThat(authenticator.checkFast(new AuthCredentials.Bearer("x")))
                .isEqualTo(new AuthResult.Denied());
    }
}

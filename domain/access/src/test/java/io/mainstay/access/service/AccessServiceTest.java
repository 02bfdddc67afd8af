package io.mainstay.access.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserSecret;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.state.LoginMachine;
import io.mainstay.access.state.SigningKeyMachine;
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
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Tests user management on a real `meta` raft group and a real disk.
class AccessServiceTest {

    @TempDir Path directory;

    private SegmentedJournal journal;
    private RaftGroups groups;
    private AccessMachine machine;
    private AccessService access;
    private LoginTokenSigner tokens;

    @BeforeEach
    void open() throws Exception {
        Platform platform = RealPlatform.at(directory);
        machine = new AccessMachine();
        SigningKeyMachine keys = new SigningKeyMachine();
        journal = SegmentedJournal.open(new JournalConfig(1 << 20, 0), platform);
        groups =
                RaftGroups.open(
                        new RaftGroupsConfig(1, 1, Long.MAX_VALUE, Duration.ofHours(1), 16L << 20),
                        platform,
                        journal,
                        group -> group.id() == 0 ? List.of(machine, keys) : List.of());
        groups.start();
        assertThat(groups.awaitReady(Duration.ofSeconds(60))).isTrue();
        access =
                AccessService.open(
                        platform, groups.group(0), machine, FeatureGate.at(FormatLevel.NEWEST));
        tokens =
                new LoginTokenSigner(
                        groups.group(0),
                        new LoginStore(
                                new LoginMachine(),
                                machine,
                                groups.group(0),
                                FeatureGate.at(FormatLevel.NEWEST),
                                platform.clock()),
                        keys);
    }

    @AfterEach
    void close() throws Exception {
        groups.close();
        journal.close();
    }

    private static <T> T awaitResult(Consumer<Consumer<T>> call) throws Exception {
        CompletableFuture<T> response = new CompletableFuture<>();
        call.accept(response::complete);
        return response.get(60, TimeUnit.SECONDS);
    }

    private Result<Long> put(String name, Role role, String password) throws Exception {
        return awaitResult(done -> access.putUser(name, role, password, done));
    }

    private VerificationResult check(String name, String password) throws Exception {
        return awaitResult(done -> access.checkPassword(name, password, done));
    }

    @Test
    void passwordIsHashedOnceAndCachedUntilChanged() throws Exception {
        assertThat(access.isAuthRequired()).isFalse();
        assertThat(put("root", Role.ADMIN, "first password")).isInstanceOf(Result.Applied.class);
        assertThat(access.isAuthRequired()).isTrue();
        assertThat(access.checkCachedPassword("root", "first password"))
                .isInstanceOf(VerificationResult.NotCached.class);
        assertThat(check("root", "first password")).isInstanceOf(VerificationResult.Granted.class);
        assertThat(access.checkCachedPassword("root", "first password"))
                .isInstanceOf(VerificationResult.Granted.class);
        assertThat(check("root", "another password")).isInstanceOf(VerificationResult.Denied.class);
        assertThat(check("nobody", "first password")).isInstanceOf(VerificationResult.Denied.class);

        put("root", Role.ADMIN, "second password");
        assertThat(access.checkCachedPassword("root", "first password"))
                .isInstanceOf(VerificationResult.NotCached.class);
        assertThat(check("root", "first password")).isInstanceOf(VerificationResult.Denied.class);
        assertThat(check("root", "second password")).isInstanceOf(VerificationResult.Granted.class);
    }

    @Test
    void loginTokenExpires() throws Exception {
        put("root", Role.ADMIN, "first password");
        String token = awaitResult(done -> tokens.issue("root", 5_000, done, done));
        assertThat(tokens.verify(token, 4_999)).isInstanceOf(VerificationResult.Granted.class);
        assertThat(tokens.verify(token, 5_000)).isInstanceOf(VerificationResult.Denied.class);
    }

    @Test
    void tokensCanBeAddedAndRemovedAndUsersSurviveRestart() throws Exception {
        put("root", Role.ADMIN, "first password");
        String token = access.newToken();
        assertThat(
                        AccessServiceTest.<Result<Long>>awaitResult(
                                d -> access.putToken("root", "ci", token, d)))
                .isInstanceOf(Result.Applied.class);
        close();
        open();
        assertThat(access.checkToken(token)).isInstanceOf(VerificationResult.Granted.class);
        assertThat(access.checkToken(token + "x")).isInstanceOf(VerificationResult.Denied.class);
        assertThat(check("root", "first password")).isInstanceOf(VerificationResult.Granted.class);
        assertThat(access.user("root").orElseThrow().tokens()).containsExactly("ci");
        AccessServiceTest.<Result<Long>>awaitResult(d -> access.removeToken("root", "ci", d));
        assertThat(access.checkToken(token)).isInstanceOf(VerificationResult.Denied.class);
    }

    @Test
    void namespacesAreSortedLimitedValidatedAndSurviveRestart() throws Exception {
        put("root", Role.ADMIN, "first password");
        Result<Long> made =
                awaitResult(
                        done ->
                                access.putUser(
                                        "shop",
                                        Role.SERVICE,
                                        List.of("team-b", "team-a", "team-b"),
                                        "shop password",
                                        done));
        assertThat(made).isInstanceOf(Result.Applied.class);
        close();
        open();
        assertThat(check("shop", "shop password"))
                .isEqualTo(
                        new VerificationResult.Granted(
                                new Principal(
                                        "shop",
                                        Role.SERVICE,
                                        List.of("team-a", "team-b"),
                                        List.of(),
                                        access.user("shop").orElseThrow().createdMs())));
        assertThat(restrict("shop", List.of("../x"))).isInstanceOf(Result.Rejected.class);
        assertThat(restrict("shop", IntStream.range(0, 33).mapToObj(i -> "n" + i).toList()))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        refused -> assertThat(refused.message()).contains("at most 32", "not 33"));
        assertThat(restrict("shop", List.of())).isInstanceOf(Result.Applied.class);
        assertThat(access.user("shop").orElseThrow().namespaces()).isEmpty();
    }

    private Result<Long> restrict(String name, List<String> namespaces) throws Exception {
        return awaitResult(done -> access.changeNamespaces(name, namespaces, done));
    }

    private Result<Long> tagged(String name, List<String> tags, UserSecret secret)
            throws Exception {
        return awaitResult(done -> access.putTaggedUser(name, tags, secret, done));
    }

    /// Generated independently from the salt 01020304 and the password `guest`.
    @Test
    void rabbitHashesAreVerifiedThenUpgraded() throws Exception {
        List<UserSecret.Hashed> hashes =
                List.of(
                        new UserSecret.Hashed(
                                "rabbit_password_hashing_sha256",
                                "AQIDBEMMOXwY6PKx/JKP9PAqfsb4ozuD0Ta3pxxa9gEYBMmD"),
                        new UserSecret.Hashed(
                                "rabbit_password_hashing_sha512",
                                "AQIDBANSvkE51MvG7pNDq4NjmP8SFay7rWsolg//30q7jnApCiuE049JxchapptDh7ryvu/VdvUXYHbwdpa9veVAv14="),
                        new UserSecret.Hashed(
                                "rabbit_password_hashing_md5", "AQIDBH/JkOf0oGZ5yhQgSBXkHS0="));
        for (UserSecret.Hashed hash : hashes) {
            assertThat(tagged("a user of old", List.of("administrator"), hash))
                    .isInstanceOf(Result.Applied.class);
            assertThat(access.passwordHash("a user of old")).contains(hash);
            assertThat(check("a user of old", "Guest"))
                    .isInstanceOf(VerificationResult.Denied.class);
            assertThat(check("a user of old", "guest"))
                    .isEqualTo(
                            new VerificationResult.Granted(
                                    new Principal(
                                            "a user of old",
                                            Role.ADMIN,
                                            List.of(),
                                            List.of(),
                                            access.user("a user of old")
                                                    .orElseThrow()
                                                    .createdMs())));
            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(
                            () ->
                                    assertThat(
                                                    access.passwordHash("a user of old")
                                                            .orElseThrow()
                                                            .algorithm())
                                            .isEqualTo("mainstay_argon2id"));
            assertThat(check("a user of old", "guest"))
                    .isInstanceOf(VerificationResult.Granted.class);
        }
        UserSecret.Hashed ours = access.passwordHash("a user of old").orElseThrow();
        tagged("copy", List.of(), ours);
        assertThat(check("copy", "guest"))
                .isEqualTo(
                        new VerificationResult.Granted(
                                new Principal(
                                        "copy",
                                        Role.CLIENT,
                                        List.of(),
                                        List.of(),
                                        access.user("copy").orElseThrow().createdMs())));
    }

    @Test
    void rabbitUsersMayHaveShortOrNoPasswords() throws Exception {
        tagged("guest", List.of("administrator"), new UserSecret.Password("x"));
        assertThat(check("guest", "x")).isInstanceOf(VerificationResult.Granted.class);
        tagged("app", List.of("own"), new UserSecret.None());
        assertThat(check("app", "none:")).isInstanceOf(VerificationResult.Denied.class);
        assertThat(access.passwordHash("app")).isEmpty();
        assertThat(access.user("app").orElseThrow().tags()).containsExactly("own");
        for (UserSecret bad :
                List.of(
                        new UserSecret.Password(""),
                        new UserSecret.Hashed("rabbit_password_hashing_sha256", "AAAA"),
                        new UserSecret.Hashed("rot13", "AAAA"),
                        new UserSecret.Hashed(
                                "mainstay_argon2id",
                                "$argon2id$v=19$m=99999999,t=2,p=1$AAAAAAAAAAAAAAAAAAAAAA$"
                                        + "A".repeat(43)))) {
            assertThat(tagged("bad", List.of(), bad)).isInstanceOf(Result.Rejected.class);
        }
        assertThat(tagged("tab\t", List.of(), new UserSecret.None()))
                .isInstanceOf(Result.Rejected.class);
    }

    @Test
    void invalidNamesAndShortPasswordsAreRejected() throws Exception {
        assertThat(put("a:b", Role.ADMIN, "long enough")).isInstanceOf(Result.Rejected.class);
        assertThat(put("root", Role.ADMIN, "short")).isInstanceOf(Result.Rejected.class);
        assertThat(access.checkCachedPassword("a\nb", "x"))
                .isInstanceOf(VerificationResult.Denied.class);
    }

    @Test
    void importedViewerIsDemotedOnlyAfterFinalizing() throws Exception {
        for (AccessCommand put :
                List.of(
                        new AccessCommand.PutUser("root", Role.ADMIN, "h"),
                        new AccessCommand.PutMessagingUser(
                                "probe", List.of("monitoring", "management"), "h"))) {
            AccessServiceTest.<Result<Long>>awaitResult(done -> access.propose(put, done));
        }
        AtomicBoolean isFinalized = new AtomicBoolean();
        var reconciler = new TaggedViewerReconciler(machine, access, isFinalized::get);
        Callable<Role> roleAfterTick =
                () -> {
                    reconciler.tick();
                    // This write is applied after any that the tick has proposed.
                    AccessServiceTest.<Result<Long>>awaitResult(
                            done -> access.openPorts(List.of(), done));
                    return access.user("probe").orElseThrow().role();
                };
        assertThat(roleAfterTick.call()).isEqualTo(Role.VIEWER);

        isFinalized.set(true);

        assertThat(roleAfterTick.call()).isEqualTo(Role.MONITOR);
    }
}

package io.mainstay.head.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Tests how failed logins are counted and throttled, in virtual time.
class ClientLoginTest {

    private static final String GUESSER = "203.0.113.7";
    private static final String ELSEWHERE = "203.0.113.8";
    private static final String RIGHT = "right";
    private static final String GENERATED = "q3-Zk_8xT1mVb0LwR7yHc2Ne";
    private static final AuthResult DENIED = new AuthResult.Denied();
    private static final AuthResult UNAVAILABLE = new AuthResult.Unavailable();

    private final SimClock clock = new SimClock(0);
    private final List<Runnable> timers = new ArrayList<>();
    private final LoginThrottle throttle = new LoginThrottle(clock, (_, work) -> timers.add(work));
    private final LoginPolicy policy =
            new LoginPolicy(throttle, new LongAdder(), null, _ -> null, null, null);
    private final Users users = new Users();

    /// Every user has the password [#RIGHT].
    private final class Users implements Authenticator {
        private final List<Runnable> hashing = new ArrayList<>();
        private boolean isCached = true;
        private boolean holdsHashes;
        private int hashes;
        private long revision;

        @Override
        public long revision() {
            return revision;
        }

        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public LoginPolicy policy() {
            return policy;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return isCached && verdict(credentials) instanceof AuthResult.Granted granted
                    ? granted
                    : new AuthResult.NeedsFullCheck();
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            hashes++;
            if (holdsHashes) {
                hashing.add(() -> done.accept(verdict(credentials)));
            } else {
                done.accept(verdict(credentials));
            }
        }

        private static AuthResult verdict(AuthCredentials credentials) {
            return credentials instanceof AuthCredentials.Basic(String user, String password)
                            && (password.equals(RIGHT) || password.equals(GENERATED))
                    ? granted(user)
                    : DENIED;
        }
    }

    private static AuthResult granted(String user) {
        return new AuthResult.Granted(new Principal(user, Role.SERVICE));
    }

    private CompletableFuture<AuthResult> logIn(String address, String user, String password) {
        CompletableFuture<AuthResult> result = new CompletableFuture<>();
        new ClientLogin(users, new InetSocketAddress(InetAddress.ofLiteral(address), 40_000), null)
                .authenticate(new AuthCredentials.Basic(user, password), result::complete);
        return result;
    }

    private List<CompletableFuture<AuthResult>> guess(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> logIn(GUESSER, "ann", "guess " + i))
                .toList();
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            List<Runnable> due = List.copyOf(timers);
            timers.clear();
            due.forEach(Runnable::run);
        }
    }

    @Test
    void parallelGuessesAreCheckedOnceASecondAfterTheBurst() {
        List<CompletableFuture<AuthResult>> guesses = guess(100);
        assertThat(users.hashes).isEqualTo(LoginThrottle.BURST);

        passSeconds(LoginThrottle.MAX_WAITS + 1);

        int checked = LoginThrottle.BURST + LoginThrottle.MAX_WAITS;
        assertThat(users.hashes).isEqualTo(checked);
        assertThat(policy.failures().sum()).isEqualTo(checked);
        assertThat(guesses.subList(0, checked))
                .allMatch(result -> DENIED.equals(result.getNow(null)));
        assertThat(guesses.subList(checked, 100))
                .allMatch(result -> UNAVAILABLE.equals(result.getNow(null)));
    }

    @Test
    void aRightGuessWaitsLikeAWrongOneAndOtherClientsDoNot() {
        guess(LoginThrottle.BURST);

        CompletableFuture<AuthResult> right = logIn(GUESSER, "ann", RIGHT);

        assertThat(right).isNotDone();
        assertThat(logIn(ELSEWHERE, "ann", RIGHT)).isCompletedWithValue(granted("ann"));
        assertThat(logIn(GUESSER, "bob", RIGHT)).isCompletedWithValue(granted("bob"));
        passSeconds(1);
        assertThat(right).isCompletedWithValue(granted("ann"));
    }

    @Test
    void anOutdatedPasswordIsSlowedDownWithoutDelayingTheNewOne() {
        for (int i = 0; i < 3 * LoginThrottle.BURST; i++) {
            assertThat(logIn(GUESSER, "ann", "outdated").isDone())
                    .isEqualTo(i < LoginThrottle.BURST);
            assertThat(logIn(GUESSER, "ann", RIGHT)).isCompletedWithValue(granted("ann"));
        }
    }

    @Test
    void validClientsThatStartTogetherAllLogInAndLeaveNothingBehind() {
        users.isCached = false;
        users.holdsHashes = true;
        List<CompletableFuture<AuthResult>> logins =
                IntStream.range(0, 100).mapToObj(_ -> logIn(ELSEWHERE, "ann", RIGHT)).toList();

        users.hashing.forEach(Runnable::run);

        assertThat(logins).allMatch(result -> granted("ann").equals(result.getNow(null)));
        assertThat(policy.failures().sum()).isZero();
        assertThat(throttle.bucketCount()).isZero();
    }

    @Test
    void anAddressThatKeepsFailingCannotFillTheHashingQueue() {
        guess(LoginThrottle.BURST);
        users.holdsHashes = true;

        IntStream.range(0, 200)
                .forEach(
                        i -> {
                            var _ = logIn(GUESSER, "user " + i, "guess");
                        });

        assertThat(users.hashing).hasSize(LoginThrottle.MAX_HASHES);
    }

    @Test
    void memoryIsBoundedHoweverManyAddressesAndNamesFail() {
        for (int i = 0; i < 2 * LoginThrottle.MAX_BUCKETS; i++) {
            var _ = logIn("10.0.%d.%d".formatted(i / 256, i % 256), "user " + i, "guess");
        }
        guess(2 * LoginThrottle.MAX_DELAYED);

        assertThat(throttle.bucketCount()).isEqualTo(2 * LoginThrottle.MAX_BUCKETS);
        assertThat(timers).hasSize(LoginThrottle.MAX_DELAYED);
        assertThat(logIn(ELSEWHERE, "ann", RIGHT)).isCompletedWithValue(granted("ann"));
    }

    @Test
    void anOutdatedPasswordIsHashedOnceUntilTheUsersChange() {
        users.holdsHashes = true;
        for (int i = 0; i < 100; i++) {
            var _ = logIn(GUESSER, "ann", "outdated");
        }
        users.hashing.forEach(Runnable::run);
        var _ = logIn(GUESSER, "ann", "outdated");
        assertThat(users.hashes).isEqualTo(1);
        assertThat(policy.failures().sum()).isEqualTo(101);

        users.revision++;
        var _ = logIn(GUESSER, "ann", "outdated");
        assertThat(users.hashes).isEqualTo(2);
    }

    @Test
    void aValidClientAtAFailingAddressWaitsForItsShareOfTheHashing() {
        guess(LoginThrottle.BURST);
        users.isCached = false;
        users.holdsHashes = true;
        for (int i = 0; i < LoginThrottle.MAX_HASHES; i++) {
            var _ = logIn(GUESSER, "user " + i, "guess");
        }
        CompletableFuture<AuthResult> valid = logIn(GUESSER, "bob", RIGHT);

        users.holdsHashes = false;
        users.hashing.forEach(Runnable::run);
        passSeconds(1);

        assertThat(valid).isCompletedWithValue(granted("bob"));
    }

    @Test
    void aGuesserAtTheSameAddressDoesNotDelayAGeneratedPassword() {
        guess(100);

        assertThat(logIn(GUESSER, "ann", GENERATED)).isCompletedWithValue(granted("ann"));
    }

    @Test
    void waitingProofsOfValidClientsAllPassOnceThereIsAToken() {
        guess(LoginThrottle.BURST);
        List<Runnable> loop = new ArrayList<>();
        List<AuthResult> results = new ArrayList<>();
        InetSocketAddress remote = new InetSocketAddress(InetAddress.ofLiteral(GUESSER), 40_000);
        for (int i = 0; i < 100; i++) {
            new ClientLogin(users, remote, null)
                    .authenticate("ann", loop::add, () -> granted("ann"), results::add);
        }

        passSeconds(1);
        loop.forEach(Runnable::run);

        assertThat(results).hasSize(100).containsOnly(granted("ann"));
    }
}

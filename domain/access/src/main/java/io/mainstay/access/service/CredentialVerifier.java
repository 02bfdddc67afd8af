package io.mainstay.access.service;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.Result;
import io.mainstay.platform.Secrets;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Verifies passwords and tokens against this node's view of the users. Thread-safe.
final class CredentialVerifier {

    private static final Logger LOG = LoggerFactory.getLogger(CredentialVerifier.class);
    private static final int DUMMY_PASSWORD_BYTES = 32;

    private final AccessMachine machine;
    private final PasswordHashExecutor hashExecutor;
    private final BiConsumer<AccessCommand, Consumer<Result<Long>>> proposer;
    private final VerifiedPasswordCache<String> passwordCache = new VerifiedPasswordCache<>();

    /// Checked when the user does not exist, so that the response time does not reveal which users
    /// exist.
    private volatile @Nullable String dummyHash;

    CredentialVerifier(
            AccessMachine machine,
            PasswordHashExecutor hashExecutor,
            BiConsumer<AccessCommand, Consumer<Result<Long>>> proposer) {
        this.machine = machine;
        this.hashExecutor = hashExecutor;
        this.proposer = proposer;
    }

    VerificationResult checkCachedPassword(String name, String password) {
        if (!isCheckable(name, password)) {
            return new VerificationResult.Denied();
        }
        UserRecord user = machine.view().users().get(name);
        return user != null && user.passwordHash().equals(passwordCache.get(name, password))
                ? granted(user)
                : new VerificationResult.NotCached();
    }

    void checkPassword(String name, String password, Consumer<VerificationResult> done) {
        if (!isCheckable(name, password)) {
            done.accept(new VerificationResult.Denied());
        } else if (!hashExecutor.submit(() -> done.accept(verifyPassword(name, password)))) {
            done.accept(new VerificationResult.Unavailable());
        }
    }

    private VerificationResult verifyPassword(String name, String password) {
        // Another request of the same client may have verified the password while this one was
        // queued.
        if (checkCachedPassword(name, password) instanceof VerificationResult.Granted known) {
            return known;
        }
        UserRecord user = machine.view().users().get(name);
        boolean matches =
                PasswordHasher.matches(password, user == null ? dummyHash() : user.passwordHash());
        if (user == null || !matches) {
            return new VerificationResult.Denied();
        }
        passwordCache.put(name, password, user.passwordHash());
        if (!PasswordHasher.isArgon2(user.passwordHash())) {
            upgradeHash(user, password);
        }
        return granted(user);
    }

    /// Replaces a hash imported from RabbitMQ, which is only one round of a fast digest, as soon as
    /// the password is known.
    private void upgradeHash(UserRecord user, String password) {
        proposer.accept(
                new AccessCommand.UpgradeHash(
                        user.name(),
                        user.passwordHash(),
                        StoredScramSecrets.append(
                                PasswordHasher.hash(password),
                                StoredScramSecrets.parse(user.passwordHash()))),
                outcome -> {
                    if (!outcome.isApplied()) {
                        LOG.debug(
                                "Password hash of user {} was not upgraded: {}",
                                user.name(),
                                outcome);
                    }
                });
    }

    private static boolean isCheckable(String name, String password) {
        return AccessLimits.isValidRabbitName(name)
                && !password.isEmpty()
                && password.length() <= AccessLimits.MAX_PASSWORD_LENGTH;
    }

    private String dummyHash() {
        String hash = dummyHash;
        if (hash == null) {
            hash = PasswordHasher.hash(Secrets.text(DUMMY_PASSWORD_BYTES));
            dummyHash = hash;
        }
        return hash;
    }

    private static VerificationResult granted(UserRecord user) {
        return new VerificationResult.Granted(user.principal());
    }

    VerificationResult checkToken(String token) {
        Principal principal = machine.view().tokens().get(TokenHasher.digest(token));
        return principal == null
                ? new VerificationResult.Denied()
                : new VerificationResult.Granted(principal);
    }
}

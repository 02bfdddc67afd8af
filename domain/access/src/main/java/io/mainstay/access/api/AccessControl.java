package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The users of the cluster. Thread-safe; nothing here blocks, and a consumer is called once, on
/// any thread.
///
/// Without users everything is open; a node lets that happen on loopback only. With users at least
/// one is an [Role#ADMIN], messaging and all that concerns users ask for credentials, and the other
/// ports do if they are closed: see [PortAuthPolicy].
public interface AccessControl {

    /// Whether there are users.
    boolean isAuthRequired();

    /// Which of the other ports ask for credentials.
    PortAuthPolicy portPolicy();

    /// Has ports ask for credentials. Refused where there are no users: nobody could show any.
    void closePorts(Collection<AuthPort> ports, Consumer<AccessOutcome> done);

    /// Lets everybody in, now and when users are made later.
    void openPorts(Collection<AuthPort> ports, Consumer<AccessOutcome> done);

    /// Raft offset of the last change of users, tokens or ports: what was found of credentials before may be otherwise since.
    long revision();

    /// `changed` runs after each change of users, tokens or ports, when readers see it, on the thread that makes all changes: it must be quick and not throw.
    void onChange(Runnable changed);

    /// What is known of a password without hashing it: for event loops. Never
    /// [VerificationResult.Granted] for a password that was changed since.
    VerificationResult checkCachedPassword(String user, String password);

    /// Checks a password by its hash, which takes tens of milliseconds, on another thread.
    void checkPassword(String user, String password, Consumer<VerificationResult> done);

    /// Checks a token. Cheap: a token is random, so that a plain digest protects it.
    VerificationResult checkToken(String token);

    /// All users by name.
    List<UserInfo> users();

    Optional<UserInfo> user(String name);

    /// Makes the user, or changes role and password of the one that is there; its tokens and its
    /// namespaces stay. A new user is bound to no namespace, and who becomes an ADMIN is bound no
    /// more. A new user who is not a CLIENT closes the whole node ([PortAuthPolicy#closeAll]).
    void putUser(String name, Role role, String password, Consumer<AccessOutcome> done);

    /// As above, and binds the user to these namespaces only; none: to all. An ADMIN cannot be bound.
    void putUser(
            String name,
            Role role,
            List<String> namespaces,
            String password,
            Consumer<AccessOutcome> done);

    /// Changes the password only, whatever becomes of the role meanwhile.
    void changePassword(String name, String password, Consumer<AccessOutcome> done);

    /// By which a user signs in with SCRAM; mostly none. Who gets another password gets new ones for it.
    List<ScramSecret> scramSecrets(String name);

    /// Gives a user who is there a secret for SCRAM in the place of the one for that mechanism, which may be that of another password than the user's.
    ///
    /// @param secret `null`: none any more
    void putScram(
            String name,
            String mechanism,
            @Nullable ScramSecret secret,
            Consumer<AccessOutcome> done);

    /// Changes the role only; who becomes an ADMIN is bound to no namespace any more.
    void changeRole(String name, Role role, Consumer<AccessOutcome> done);

    /// Changes role and namespaces in one step, so that nobody is for a moment more than they shall be.
    void changeRole(String name, Role role, List<String> namespaces, Consumer<AccessOutcome> done);

    /// Binds the user to these namespaces only; none: to all. An ADMIN cannot be bound.
    void changeNamespaces(String name, List<String> namespaces, Consumer<AccessOutcome> done);

    /// Makes the user, or changes the one that is there, as RabbitMQ's management does: tags
    /// instead of a role. The role is the one that the tags amount to ([UserTags#role]), unless the
    /// user's present one amounts to the same tags: then it and the namespaces stay. Closes nothing
    /// but messaging.
    ///
    /// @param name see [AccessLimits#isValidRabbitName]
    void putTaggedUser(
            String name, List<String> tags, UserSecret secret, Consumer<AccessOutcome> done);

    /// The hash of a user's password, for definitions that are taken elsewhere: to be shown to an ADMIN only. Empty if there is no such user, or no
    /// password is right.
    Optional<UserSecret.Hashed> passwordHash(String name);

    /// Removes a user and its tokens. The last admin goes last.
    void removeUser(String name, Consumer<AccessOutcome> done);

    /// Keeps a token under a label of its user, in place of an older one with that label. The token comes from
    /// [#newToken] and is never shown again.
    void putToken(String user, String label, String token, Consumer<AccessOutcome> done);

    void removeToken(String user, String label, Consumer<AccessOutcome> done);

    /// A fresh secret of 256 random bits.
    String newToken();

    /// A fresh password of 144 random bits that needs no quoting in a shell or URL.
    String newPassword();
}

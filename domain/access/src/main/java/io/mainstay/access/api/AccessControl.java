package io.mainstay.access.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Manages and authenticates the users of the cluster. Thread-safe. No method blocks, and each
/// callback is called once, on any thread.
///
/// Without users nothing requires credentials; a node allows that on loopback only. With users, at
/// least one is an [Role#ADMIN], and messaging and user management require credentials. The other
/// ports require them only if they are closed: see [PortAuthPolicy].
public interface AccessControl {

    /// Returns whether any user exists.
    boolean isAuthRequired();

    /// Returns which non-messaging ports require credentials.
    PortAuthPolicy portPolicy();

    /// Makes the ports require credentials. Rejected if there are no users, because no client could
    /// authenticate.
    void closePorts(Collection<AuthPort> ports, Consumer<Result<Long>> done);

    /// Allows anonymous access on the ports, even after more users are created.
    void openPorts(Collection<AuthPort> ports, Consumer<Result<Long>> done);

    List<NetworkRule> networkRules();

    /// Returns the principal that a network rule gives to a client without credentials, or `null`.
    @Nullable Principal admit(NetworkClient client);

    /// Adds up to [AccessLimits#MAX_NETWORK_RULES] rules, or replaces those for the same protocol and
    /// network. Their namespaces must exist.
    void putNetworkRules(List<NetworkRule> rules, Consumer<Result<Long>> done);

    /// @param networks [normalized][NetworkRule#normalize]; empty to remove all rules of the protocols
    void removeNetworkRules(
            List<ClientProtocol> protocols, List<String> networks, Consumer<Result<Long>> done);

    /// Returns the raft offset of the last change to users, tokens or ports. When it changes,
    /// earlier verification results may be stale.
    long revision();

    /// Registers a listener that runs after each change to users, tokens or ports has become
    /// visible to readers. It runs on the apply thread, so it must be quick and must not throw.
    void onChange(Runnable changed);

    /// Checks a password against the cache without hashing it, so it is safe on an event loop.
    /// Never returns [VerificationResult.Granted] for a password that has since been changed.
    VerificationResult checkCachedPassword(String user, String password);

    /// Checks a password against its hash on another thread. Hashing takes tens of milliseconds.
    void checkPassword(String user, String password, Consumer<VerificationResult> done);

    /// Checks a token. This is cheap: tokens are random, so a plain digest protects them.
    VerificationResult checkToken(String token);

    /// Returns all users, sorted by name.
    List<UserInfo> users();

    Optional<UserInfo> user(String name);

    /// Creates a user, or changes the role and password of an existing one, which keeps its tokens
    /// and namespaces. A new user has no namespace restriction, and a user that becomes an ADMIN
    /// loses it. Creating a user other than a CLIENT closes the whole node
    /// ([PortAuthPolicy#closeAll]).
    void putUser(String name, Role role, String password, Consumer<Result<Long>> done);

    /// Creates or changes a user, and restricts it to `namespaces` (empty: unrestricted). An ADMIN
    /// cannot be restricted.
    void putUser(
            String name,
            Role role,
            List<String> namespaces,
            String password,
            Consumer<Result<Long>> done);

    /// Like [#putUser(String, Role, List, String, Consumer)], and sets the home in the same change.
    /// See [#changeHome].
    ///
    /// @param password `null` keeps the password of an existing user
    void putUser(
            String name,
            Role role,
            List<String> namespaces,
            String home,
            @Nullable String password,
            Consumer<Result<Long>> done);

    /// Sets the user's [home][Principal#home], and creates that namespace if it is missing.
    void changeHome(String name, String home, Consumer<Result<Long>> done);

    /// Returns the sorted names of `default` and of the namespaces that were created. Only these
    /// can have topics, znodes or transactions. The service registry accepts any valid name.
    List<String> namespaces();

    /// Returns whether [#namespaces] has this name. Allocates nothing.
    boolean hasNamespace(String name);

    /// Returns a namespace's limit for a kind of resource, or [Quota#UNLIMITED]. Allocates nothing.
    long quota(String namespace, Quota kind);

    /// Creates a namespace if it is missing, and sets the given quotas; the others are unchanged.
    /// [Quota#UNLIMITED] removes a quota.
    void putNamespace(String name, Map<Quota, Long> quotas, Consumer<Result<Long>> done);

    /// Removes a namespace and its quotas, unless it is `default` or the home of a user. The caller
    /// checks that it has no data.
    void removeNamespace(String name, Consumer<Result<Long>> done);

    /// Changes only the password, so a concurrent role change is not overwritten.
    void changePassword(String name, String password, Consumer<Result<Long>> done);

    /// Returns the user's SCRAM secrets, usually none. A password change regenerates them.
    List<ScramSecret> scramSecrets(String name);

    /// Replaces the SCRAM secret of an existing user for one mechanism. The secret may be derived
    /// from a password other than the user's.
    ///
    /// @param secret `null` removes the secret
    void putScram(
            String name,
            String mechanism,
            @Nullable ScramSecret secret,
            Consumer<Result<Long>> done);

    /// Changes only the role. A user that becomes an ADMIN loses its namespace restriction.
    void changeRole(String name, Role role, Consumer<Result<Long>> done);

    /// Changes role and namespaces atomically, so that the user never has more permissions than
    /// intended.
    void changeRole(String name, Role role, List<String> namespaces, Consumer<Result<Long>> done);

    /// Restricts the user to `namespaces` (empty: unrestricted). An ADMIN cannot be restricted.
    void changeNamespaces(String name, List<String> namespaces, Consumer<Result<Long>> done);

    /// Creates or changes a user the way RabbitMQ's management API does, with tags instead of a
    /// role. The role is derived from the tags ([UserTags#role]). If the user's current role
    /// already maps to the same tags, the role and the namespaces are kept. Makes only messaging
    /// require credentials.
    ///
    /// @param name see [AccessLimits#isValidRabbitName]
    void putTaggedUser(
            String name, List<String> tags, UserSecret secret, Consumer<Result<Long>> done);

    /// Returns a user's password hash for a definitions export. Only an ADMIN may see it. Empty if
    /// the user does not exist or has no password.
    Optional<UserSecret.Hashed> passwordHash(String name);

    /// Removes a user and its tokens. The last admin can be removed only after all other users.
    void removeUser(String name, Consumer<Result<Long>> done);

    /// Stores a token under a label of its user, replacing any token with that label. The token
    /// comes from [#newToken] and cannot be read back.
    void putToken(String user, String label, String token, Consumer<Result<Long>> done);

    void removeToken(String user, String label, Consumer<Result<Long>> done);

    /// Returns an API whose puts and changes of a user, a token or a namespace are rejected with a
    /// [WriteCondition.Failure] unless the condition holds for the resource's [version][AccessVersions].
    AccessControl when(WriteCondition condition);

    /// Returns an API that also accepts short passwords, and records [weak][WeakPasswords] ones.
    AccessControl allowingWeakPasswords();

    /// Returns the users whose current password was recorded as weak, sorted.
    List<String> usersWithWeakPasswords();

    /// Generates a secret of 256 random bits.
    String newToken();

    /// Generates a password of 144 random bits that needs no quoting in a shell or URL.
    String newPassword();
}

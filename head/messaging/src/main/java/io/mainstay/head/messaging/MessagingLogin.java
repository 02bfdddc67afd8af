package io.mainstay.head.messaging;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;

import java.util.Set;
import java.util.function.Consumer;

/// Authenticates a messaging client with RabbitMQ's rules for `guest`.
/// Thread-safe.
///
/// While no users exist, only guest with the password guest can log in, only from localhost, and
/// with all permissions. Otherwise the user database decides, and the loopback users (guest by
/// default) remain restricted to localhost.
///
/// Many clients always send credentials, by default guest's. These therefore stand for "none" where
/// a network rule admits the client, unless they log in as the stored guest.
public final class MessagingLogin {

    private static final String GUEST = "guest";

    private static final String BUSY = "credentials cannot be verified at the moment";
    private static final AuthCredentials DEFAULT_CREDENTIALS =
            new AuthCredentials.Basic(GUEST, GUEST);

    /// The result of a login attempt.
    public sealed interface Outcome {

        record Granted(Principal user) implements Outcome {}

        /// @param reason for the log only; never sent to the client
        record Rejected(String reason) implements Outcome {}
    }

    private final Authenticator authenticator;
    private final Set<String> loopbackUsers;
    private final boolean loopback;
    private final ClientLogin client;

    /// Whether the address is that of a browser or a proxy, and so grants nothing.
    private final boolean indirect;

    /// @param loopbackUsers users that may connect from localhost only
    /// @param loopback whether the client connects from localhost
    public MessagingLogin(
            Authenticator authenticator,
            Set<String> loopbackUsers,
            boolean loopback,
            ClientLogin client) {
        this(authenticator, loopbackUsers, loopback, client, false);
    }

    private MessagingLogin(
            Authenticator authenticator,
            Set<String> loopbackUsers,
            boolean loopback,
            ClientLogin client,
            boolean indirect) {
        this.indirect = indirect;
        this.authenticator = authenticator;
        this.loopbackUsers = loopbackUsers;
        this.loopback = loopback;
        this.client = client;
    }

    /// Returns a login that neither counts as local nor matches a network rule.
    MessagingLogin ignoringAddress() {
        return new MessagingLogin(authenticator, loopbackUsers, false, client, true);
    }

    boolean hasCertificate() {
        return client.hasCertificate();
    }

    /// Logs in a client that sends no credentials: by its certificate or a network rule, and as guest while no users exist.
    void authenticateImplicitly(Consumer<Outcome> done) {
        if (!authenticator.isRequired()) {
            authenticate(DEFAULT_CREDENTIALS, done);
        } else if (client.implicitUser() instanceof Principal user
                && (!indirect || user.networkClient() == null)
                && (loopback || !loopbackUsers.contains(user.name()))) {
            done.accept(new Outcome.Granted(user));
        } else {
            String reason = "no credentials, and no certificate or network rule admits the client";
            client.reject(client.hasCertificate(), () -> done.accept(new Outcome.Rejected(reason)));
        }
    }

    /// `done` is called once, on any thread, perhaps before return.
    public void authenticate(AuthCredentials credentials, Consumer<Outcome> done) {
        String name = userName(credentials);
        boolean isLocalOnly =
                !loopback && (loopbackUsers.contains(name) || !authenticator.isRequired());
        boolean isDefault = credentials.equals(DEFAULT_CREDENTIALS);
        Principal admitted =
                isDefault && !indirect && authenticator.isRequired() ? client.networkUser() : null;
        if (admitted != null) {
            client.onAdmitted();
        }
        if (admitted != null && isLocalOnly) {
            done.accept(new Outcome.Granted(admitted));
        } else if (admitted != null) {
            client.verify(
                    credentials,
                    verdict ->
                            done.accept(
                                    verdict instanceof AuthResult.Denied
                                            ? new Outcome.Granted(admitted)
                                            : toOutcome(verdict)));
        } else if (isLocalOnly) {
            reject(
                    name
                            + " may connect from localhost only"
                            + (indirect ? ", and not from a web page or through a proxy" : ""),
                    done);
        } else if (authenticator.isRequired()) {
            client.authenticate(credentials, verdict -> done.accept(toOutcome(verdict)));
        } else if (isDefault) {
            done.accept(new Outcome.Granted(new Principal(GUEST, Principal.ANONYMOUS.role())));
        } else {
            reject("no users exist, so only guest with the password guest can log in", done);
        }
    }

    public void reject(String reason, Consumer<Outcome> done) {
        client.reject(() -> done.accept(new Outcome.Rejected(reason)));
    }

    private static Outcome toOutcome(AuthResult verdict) {
        return switch (verdict) {
            case AuthResult.Granted(Principal principal) -> new Outcome.Granted(principal);
            case AuthResult.Denied denied ->
                    new Outcome.Rejected(denied.reasonOr("invalid user name or password"));
            case AuthResult.Unavailable unavailable ->
                    new Outcome.Rejected(unavailable.reasonOr(BUSY));
            case AuthResult.NeedsFullCheck _ -> new Outcome.Rejected(BUSY);
        };
    }

    public static String userName(AuthCredentials credentials) {
        return switch (credentials) {
            case AuthCredentials.Basic(String user, String password) -> user;
            case AuthCredentials.VerifiedName(String name) -> name;
            case AuthCredentials.Bearer _ -> "";
        };
    }
}

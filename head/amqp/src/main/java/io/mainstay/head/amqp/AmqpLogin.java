package io.mainstay.head.amqp;

import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.function.Consumer;

/// Authenticates an AMQP client with its SASL mechanism and RabbitMQ's rules for `guest`.
/// Thread-safe.
///
/// While no users exist, only guest with the password guest can log in, only from localhost, and
/// with all permissions. Otherwise the user database decides, and the loopback users (guest by
/// default) remain restricted to localhost.
final class AmqpLogin {

    static final String GUEST = "guest";

    /// The result of a login attempt.
    sealed interface Outcome {

        record Granted(Principal user) implements Outcome {}

        /// @param reason for the log only; never sent to the client
        record Rejected(String reason) implements Outcome {}
    }

    private final Authenticator authenticator;
    private final Set<String> loopbackUsers;
    private final boolean loopback;
    private final @Nullable String certificateName;

    /// @param loopbackUsers users that may connect from localhost only
    /// @param loopback whether the client connects from localhost
    /// @param certificateName the user named by the client's verified certificate, if it presented
    ///     one
    AmqpLogin(
            Authenticator authenticator,
            Set<String> loopbackUsers,
            boolean loopback,
            @Nullable String certificateName) {
        this.authenticator = authenticator;
        this.loopbackUsers = loopbackUsers;
        this.loopback = loopback;
        this.certificateName = certificateName;
    }

    String mechanisms() {
        String common = AmqpSaslParser.PLAIN + " " + AmqpSaslParser.AMQPLAIN;
        return certificateName == null ? common : common + " " + AmqpSaslParser.EXTERNAL;
    }

    /// `done` is called once, on any thread, perhaps before return.
    void authenticate(String mechanism, byte[] response, Consumer<Outcome> done) {
        AuthCredentials credentials = parseCredentials(mechanism, response);
        if (credentials == null) {
            done.accept(new Outcome.Rejected("missing or malformed credentials"));
        } else {
            authenticate(credentials, done);
        }
    }

    private @Nullable AuthCredentials parseCredentials(String mechanism, byte[] response) {
        return switch (mechanism) {
            case AmqpSaslParser.PLAIN -> AmqpSaslParser.parsePlain(response);
            case AmqpSaslParser.AMQPLAIN -> AmqpSaslParser.parseAmqplain(response);
            case AmqpSaslParser.EXTERNAL ->
                    certificateName == null
                            ? null
                            : new AuthCredentials.Certificate(certificateName);
            default -> null;
        };
    }

    void authenticate(AuthCredentials credentials, Consumer<Outcome> done) {
        String name = userName(credentials);
        if (!loopback && (loopbackUsers.contains(name) || !authenticator.isRequired())) {
            done.accept(new Outcome.Rejected(name + " may connect from localhost only"));
            return;
        }
        if (!authenticator.isRequired()) {
            boolean guest =
                    credentials instanceof AuthCredentials.Basic(String user, String password)
                            && user.equals(GUEST)
                            && password.equals(GUEST);
            done.accept(
                    guest
                            ? new Outcome.Granted(new Principal(GUEST, Principal.ANONYMOUS.role()))
                            : new Outcome.Rejected(
                                    "no users exist, so only guest with the password guest can log in"));
            return;
        }
        AuthResult cached = authenticator.checkFast(credentials);
        if (cached instanceof AuthResult.NeedsFullCheck) {
            authenticator.check(credentials, verdict -> done.accept(toOutcome(verdict)));
        } else {
            done.accept(toOutcome(cached));
        }
    }

    private static Outcome toOutcome(AuthResult verdict) {
        return switch (verdict) {
            case AuthResult.Granted(Principal principal) -> new Outcome.Granted(principal);
            case AuthResult.Denied _ -> new Outcome.Rejected("invalid user name or password");
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ ->
                    new Outcome.Rejected("credentials cannot be verified at the moment");
        };
    }

    static String userName(AuthCredentials credentials) {
        return switch (credentials) {
            case AuthCredentials.Basic(String user, String password) -> user;
            case AuthCredentials.Certificate(String name) -> name;
            case AuthCredentials.Bearer _ -> "";
        };
    }
}

package io.mainstay.head.amqp;

import io.mainstay.access.api.SubjectKind;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.messaging.MessagingLogin;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// Authenticates an AMQP client with its SASL mechanism. Thread-safe.
///
/// @param certificateName the user named by the client's verified certificate, if it presented one
record AmqpLogin(MessagingLogin rules, @Nullable String certificateName) {

    String mechanisms() {
        String common = AmqpSaslParser.PLAIN + " " + AmqpSaslParser.AMQPLAIN;
        return certificateName == null ? common : common + " " + AmqpSaslParser.EXTERNAL;
    }

    /// `done` is called once, on any thread, perhaps before return.
    void authenticate(String mechanism, byte[] response, Consumer<MessagingLogin.Outcome> done) {
        AuthCredentials credentials = parseCredentials(mechanism, response);
        if (credentials == null) {
            rules.reject("missing or malformed credentials", done);
        } else {
            rules.authenticate(credentials, done);
        }
    }

    /// Checks a new password or token of a connection's user.
    void reauthenticate(String user, String secret, Consumer<MessagingLogin.Outcome> done) {
        String name =
                SubjectKind.of(user) == SubjectKind.LDAP ? SubjectKind.LDAP.unqualify(user) : user;
        rules.authenticate(new AuthCredentials.Basic(name, secret), done);
    }

    private @Nullable AuthCredentials parseCredentials(String mechanism, byte[] response) {
        return switch (mechanism) {
            case AmqpSaslParser.PLAIN -> AmqpSaslParser.parsePlain(response);
            case AmqpSaslParser.AMQPLAIN -> AmqpSaslParser.parseAmqplain(response);
            case AmqpSaslParser.EXTERNAL ->
                    certificateName == null
                            ? null
                            : new AuthCredentials.VerifiedName(certificateName);
            default -> null;
        };
    }
}

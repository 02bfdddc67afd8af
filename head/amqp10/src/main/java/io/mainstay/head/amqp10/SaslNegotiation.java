package io.mainstay.head.amqp10;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.security.SaslChallenge;
import org.apache.qpid.protonj2.types.security.SaslCode;
import org.apache.qpid.protonj2.types.security.SaslInit;
import org.apache.qpid.protonj2.types.security.SaslMechanisms;
import org.apache.qpid.protonj2.types.security.SaslOutcome;
import org.apache.qpid.protonj2.types.security.SaslResponse;
import org.jspecify.annotations.Nullable;

/// Logs a client in with PLAIN, EXTERNAL or ANONYMOUS. A connection has one attempt.
final class SaslNegotiation {

    private static final Symbol PLAIN = Symbol.valueOf("PLAIN");
    private static final Symbol EXTERNAL = Symbol.valueOf("EXTERNAL");
    private static final Symbol ANONYMOUS = Symbol.valueOf("ANONYMOUS");

    private final Amqp10Connection connection;
    private final @Nullable String certificateName;
    private boolean challenged;

    SaslNegotiation(Amqp10Connection connection, @Nullable String certificateName) {
        this.connection = connection;
        this.certificateName = certificateName;
    }

    /// ANONYMOUS is not offered with a certificate, whose user only EXTERNAL determines by the port's settings.
    void start() {
        connection.out.write(
                0,
                new SaslMechanisms()
                        .setSaslServerMechanisms(
                                PLAIN, certificateName == null ? ANONYMOUS : EXTERNAL));
    }

    void onFrame(@Nullable Object frame) throws ClientException {
        if (frame instanceof SaslInit init && !challenged) {
            onInit(init);
        } else if (frame instanceof SaslResponse response && challenged) {
            loginWithPassword(response.getResponse());
        } else {
            throw Amqp10Exception.illegalState("Unexpected SASL frame");
        }
    }

    private void onInit(SaslInit init) throws ClientException {
        Symbol mechanism = init.getMechanism();
        if (PLAIN.equals(mechanism) && init.getInitialResponse() == null) {
            challenged = true;
            connection.out.write(0, new SaslChallenge().setChallenge(new Binary(new byte[0])));
        } else if (PLAIN.equals(mechanism)) {
            loginWithPassword(init.getInitialResponse());
        } else if (EXTERNAL.equals(mechanism) && certificateName != null) {
            login(new AuthCredentials.VerifiedName(certificateName));
        } else if (ANONYMOUS.equals(mechanism) && certificateName == null) {
            login(null);
        } else {
            throw Amqp10Exception.invalidField("SASL mechanism was not offered: " + mechanism);
        }
    }

    /// @param response the authorization identity, user and password of RFC 4616
    private void loginWithPassword(@Nullable ProtonBuffer response) throws ClientException {
        String[] parts = (response == null ? "" : response.toString(UTF_8)).split("\0", -1);
        if (parts.length != 3 || !(parts[0].isEmpty() || parts[0].equals(parts[1]))) {
            throw Amqp10Exception.invalidField(
                    "SASL PLAIN response is malformed, or asks to act as another user");
        }
        login(new AuthCredentials.Basic(parts[1], parts[2]));
    }

    private void login(@Nullable AuthCredentials credentials) {
        connection.await(
                connection.login(credentials),
                user -> {
                    connection.out.write(0, new SaslOutcome().setCode(SaslCode.OK));
                    connection.onLoggedIn(user);
                });
    }

    /// Clients stop reconnecting after `auth`, so a shutdown must not report it.
    void reject(ClientException error) {
        connection.out.write(
                0,
                new SaslOutcome()
                        .setCode(
                                error.kind() == Kind.LOGIN_REFUSED || error.kind() == Kind.INVALID
                                        ? SaslCode.AUTH
                                        : SaslCode.SYS_TEMP));
    }
}

package io.mainstay.head.zookeeper;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.CertificateName;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.zookeeper.ReplyOrder.PendingRequest;
import io.mainstay.head.zookeeper.wire.JuteReader;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.mainstay.head.zookeeper.wire.ZooKeeperErrorCode;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;

/// Authenticates a connection by user name and password, SASL or client certificate. Confined to
/// the connection's event loop.
final class ZooKeeperAuthentication {

    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperAuthentication.class);

    /// The user that a DIGEST-MD5 response names.
    private static final Pattern SASL_USER = Pattern.compile("(?i)username(?:=\"([^\"\\\\]*)\")?");

    /// The result of a SASL step that has not failed. Its principal is not used.
    private static final AuthResult STEP_ACCEPTED =
            new AuthResult.Granted(new Principal("", Role.CLIENT));

    private final ZooKeeperConnection connection;
    private final ZooKeeperHead head;
    private final ClientIdentities identities;
    private final ZooKeeperAuthorizer authorizer;
    private final @Nullable SocketAddress remote;
    private ClientLogin login;
    private @Nullable SaslServer sasl;

    ZooKeeperAuthentication(
            ZooKeeperConnection connection,
            ZooKeeperHead head,
            String address,
            @Nullable SocketAddress remote) {
        this.remote = remote;
        this.connection = connection;
        this.head = head;
        this.identities = new ClientIdentities(address, head.superUsers());
        this.authorizer = new ZooKeeperAuthorizer(head.authenticator());
        this.login = new ClientLogin(head.authenticator(), remote, null);
        authorizer.setImplicitLogin(login);
    }

    List<AclIdentity> identities() {
        return identities.all();
    }

    /// The identities that the client has authenticated as, without the effect of `skipACL`.
    List<AclIdentity> authenticated() {
        return identities.authenticated();
    }

    ZooKeeperAuthorizer authorizer() {
        return authorizer;
    }

    /// Adds the `x509` identity if the client presented a certificate.
    void onTlsHandshake(SSLSession tls) {
        login = new ClientLogin(head.authenticator(), remote, tls);
        authorizer.setImplicitLogin(login);
        X500Principal subject = CertificateName.subject(tls);
        if (subject != null) {
            identities.add(new AclIdentity("x509", subject.getName()));
        }
    }

    /// Handles an `auth` request, which has a scheme and credentials.
    void handleAuth(int xid, JuteReader in) throws MalformedRecordException {
        in.readInt();
        String scheme = in.readString();
        byte[] sent = in.readBuffer();
        byte[] authData = sent == null ? new byte[0] : sent;
        connection.order().submitExclusive(request -> authenticate(xid, scheme, authData, request));
    }

    private void authenticate(int xid, String scheme, byte[] authData, PendingRequest request) {
        String pair = new String(authData, StandardCharsets.UTF_8);
        int colon = pair.indexOf(':');
        if (!scheme.equals("digest") || colon < 0 || !head.authenticator().isRequired()) {
            respond(xid, scheme, identities.authenticate(scheme, authData), request);
            return;
        }
        var credentials =
                new AuthCredentials.Basic(pair.substring(0, colon), pair.substring(colon + 1));
        login.verify(
                credentials,
                result ->
                        runOnLoop(
                                () -> {
                                    Runnable respond =
                                            () ->
                                                    respond(
                                                            xid,
                                                            scheme,
                                                            onAuthResult(result, authData),
                                                            request);
                                    if (result instanceof AuthResult.Denied) {
                                        authorizer.onWrongPassword(credentials.user());
                                    }
                                    // The digests of a client that is logged in are meant for ACLs.
                                    if (result instanceof AuthResult.Denied
                                            && !authorizer.isLoggedIn()
                                            && !identities.isSuperUser(authData)) {
                                        login.reject(() -> runOnLoop(respond));
                                    } else {
                                        respond.run();
                                    }
                                }));
    }

    private void runOnLoop(Runnable task) {
        if (connection.inEventLoop()) {
            task.run();
        } else {
            connection.execute(task);
        }
    }

    /// Adds the digest identity even if the credentials match no user of the node: ACLs may still
    /// name it, and clients send all their credentials in any order. Such credentials do not log
    /// the client in, unless they are those of the super user.
    private boolean onAuthResult(AuthResult result, byte[] authData) {
        switch (result) {
            case AuthResult.Granted(var principal) -> {
                if (login.isAllowed(principal)) {
                    authorizer.logIn(principal);
                } else {
                    LOG.info(
                            "User 'guest' can log in only from this machine, not from {}",
                            connection);
                }
            }
            case AuthResult.Denied _ ->
                    LOG.info("Digest credentials from {} match no user", connection);
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ -> {
                // The client authenticates again when it reconnects.
                connection.close();
            }
        }
        return identities.authenticate("digest", authData);
    }

    private void respond(int xid, String scheme, boolean success, PendingRequest request) {
        long zxid = connection.binding().coordination().tree().zxid();
        if (success) {
            if (identities.authenticated().contains(AclIdentity.SUPER)) {
                authorizer.logInConfigured("super");
            }
            request.complete(connection.replies().headerOnly(xid, zxid, ZooKeeperErrorCode.OK));
        } else {
            LOG.info("Authentication failed for {} with scheme {}", connection, scheme);
            connection.sendAndClose(
                    connection.replies().headerOnly(xid, zxid, ZooKeeperErrorCode.AUTH_FAILED));
        }
    }

    /// Handles one step of a SASL exchange.
    void handleSasl(int xid, JuteReader in) throws MalformedRecordException {
        byte[] sent = in.readBuffer();
        byte[] token = sent == null ? new byte[0] : sent;
        connection.order().submitExclusive(request -> throttleSasl(xid, token, request));
    }

    private void throttleSasl(int xid, byte[] token, PendingRequest request) {

        if (token.length == 0) {
            // The first step, which only asks for the challenge.
            onSaslResult(xid, evaluateSasl(xid, token, request));
        } else {
            login.authenticate(
                    saslUser(token),
                    this::runOnLoop,
                    () -> evaluateSasl(xid, token, request),
                    result -> runOnLoop(() -> onSaslResult(xid, result)));
        }
    }

    /// Returns the name to throttle a response under. All unusual spellings share the empty name, so
    /// that they give a guesser no further attempts.
    private static String saslUser(byte[] token) {
        Matcher user = SASL_USER.matcher(new String(token, StandardCharsets.UTF_8));
        String name = user.find() ? user.group(1) : null;
        return name == null || user.find() ? "" : name;
    }

    /// Completes the request unless the step is denied.
    private AuthResult evaluateSasl(int xid, byte[] token, PendingRequest request) {
        long zxid = connection.binding().coordination().tree().zxid();
        try {
            SaslServer server = sasl == null ? head.saslUsers().newServer() : sasl;
            if (server == null) {
                throw new SaslException("zookeeper.sasl-users is not set");
            }
            sasl = server;
            byte[] challenge = server.evaluateResponse(token);
            if (server.isComplete()) {
                identities.addSasl(server.getAuthorizationID());
                authorizer.logInConfigured(server.getAuthorizationID());
                sasl = null;
            }
            request.complete(
                    connection.replies().success(xid, zxid, out -> out.writeBuffer(challenge)));
            return STEP_ACCEPTED;
        } catch (SaslException error) {
            LOG.info("SASL authentication failed for {}: {}", connection, error.getMessage());
            return new AuthResult.Denied();
        }
    }

    private void onSaslResult(int xid, AuthResult result) {
        if (result instanceof AuthResult.Unavailable) {
            // The client authenticates again when it reconnects.
            connection.close();
        } else if (result instanceof AuthResult.Denied) {
            long zxid = connection.binding().coordination().tree().zxid();
            // The Java client ignores the error code. It reports AuthFailed for a null token, and
            // takes a response without a token for a broken connection.
            connection.sendAndClose(
                    connection
                            .replies()
                            .encode(
                                    xid,
                                    zxid,
                                    ZooKeeperErrorCode.AUTH_FAILED,
                                    out -> out.writeBuffer(null)));
        }
    }
}

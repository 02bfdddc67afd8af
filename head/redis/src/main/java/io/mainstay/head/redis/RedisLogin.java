package io.mainstay.head.redis;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Check;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.base.ConnectionPrincipal;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.keyspace.api.Reply;
import io.netty.channel.Channel;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// The user of a connection and its permissions, which follow changes to that user. The connection
/// works in the user's home namespace. Confined to the event loop.
final class RedisLogin {
    static final Reply WRONG_PASSWORD =
            new Reply.Failure("WRONGPASS invalid username-password pair or user is disabled.");

    /// The user of `AUTH` with a password alone.
    static final String DEFAULT_USER = "default";

    private final Authenticator authenticator;
    private final Channel channel;
    private final ConnectionPrincipal tracked;
    private @Nullable Principal user;
    private boolean canRead;
    private boolean canWrite;

    /// Once set, a certificate or a network rule no longer applies.
    private boolean hasSentCredentials;

    RedisLogin(Authenticator authenticator, Channel channel) {
        this.authenticator = authenticator;
        this.channel = channel;
        this.tracked = new ConnectionPrincipal(authenticator);
    }

    private ClientLogin clientLogin() {
        return new ClientLogin(
                authenticator, channel.remoteAddress(), TcpServer.tlsSession(channel));
    }

    /// Returns the user that the client is without credentials, or null.
    @Nullable Principal implicitUser() {
        if (!authenticator.isRequired()) {
            return Principal.ANONYMOUS;
        }
        return hasSentCredentials ? null : clientLogin().implicitUser();
    }

    /// Verifies a password, or a token in its place. `done` runs on the event loop.
    void authenticate(String name, String password, Consumer<AuthResult> done) {
        if (!hasSentCredentials) {
            hasSentCredentials = true;
            user = null;
        }
        ClientLogin login = clientLogin();
        Consumer<AuthResult> onLoop =
                result -> channel.eventLoop().execute(() -> done.accept(result));
        Runnable deny = () -> login.reject(() -> onLoop.accept(new AuthResult.Denied()));
        if (name.length() + password.length() > AuthCredentials.MAX_LENGTH) {
            deny.run();
            return;
        }
        AuthCredentials token = new AuthCredentials.Bearer(password);
        boolean isToken =
                authenticator.checkFast(token) instanceof AuthResult.Granted(Principal owner)
                        && (name.equals(DEFAULT_USER) || name.equals(owner.name()));
        login.authenticate(
                isToken ? token : new AuthCredentials.Basic(name, password),
                result -> {
                    if (result instanceof AuthResult.Granted(Principal granted)
                            && !login.isAllowed(granted)) {
                        deny.run();
                    } else {
                        onLoop.accept(result);
                    }
                });
    }

    void onMissingCredentials() {
        clientLogin().onRejected(hasSentCredentials);
    }

    void logIn(Principal principal) {
        tracked.logIn(principal);
        adopt(principal);
    }

    private void adopt(Principal principal) {
        user = principal;
        canRead = isAllowed(Action.READ);
        canWrite = isAllowed(Action.WRITE);
    }

    /// Applies changes to the user. Returns false if it was deleted, has another home, or has lost the
    /// permission to read or write, on which a subscription, transaction or blocking command may rely.
    @SuppressWarnings("ReferenceEquality")
    boolean refresh() {
        Principal previous = user;
        if (previous == null) {
            return true;
        }
        Principal current = tracked.current();
        if (current == previous) {
            return true;
        }
        if (current == null || !current.home().equals(previous.home())) {
            return false;
        }
        boolean couldRead = canRead;
        boolean couldWrite = canWrite;
        adopt(current);
        return (canRead || !couldRead) && (canWrite || !couldWrite);
    }

    boolean isLoggedIn() {
        return user != null;
    }

    Principal user() {
        return Check.present(user, "The client has not logged in");
    }

    String userName() {
        return user().name().isEmpty() ? DEFAULT_USER : user().name();
    }

    String namespace() {
        return user().home();
    }

    boolean canRead() {
        return canRead;
    }

    boolean canWrite() {
        return canWrite;
    }

    boolean isAllowed(Action action) {
        return Authorizer.isAllowed(user(), action, keys());
    }

    /// Returns the error for a denied command and writes it to the audit log, or returns null.
    @Nullable Reply authorize(Action action, String command) {
        return Authorizer.authorize(user(), action, keys()).isAllowed() ? null : denial(command);
    }

    Reply denial(String command) {
        return new Reply.Failure(
                "NOPERM User %s has no permissions to run the '%s' command in namespace '%s'"
                        .formatted(userName(), command, namespace()));
    }

    private Resource keys() {
        return new Resource(ResourceType.KEY, namespace(), "");
    }
}

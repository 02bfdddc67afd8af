package io.mainstay.head.zookeeper;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.base.ConnectionPrincipal;

import org.jspecify.annotations.Nullable;

/// Maps the reads and writes of a connection to actions of the [Authorizer]. If the port does not
/// require authentication, everything is allowed and only znode ACLs apply. Otherwise the client
/// must first log in. Confined to the connection's event loop.
final class ZooKeeperAuthorizer {

    private final Authenticator authenticator;
    private final ConnectionPrincipal user;

    /// Set after a login with credentials from the node's settings instead of those of a user.
    private @Nullable Principal configured;

    /// Once a user has logged in, its role decides, also after the user is deleted.
    private boolean hasUser;

    /// The user of the client's certificate or of a network rule. It applies while the client has
    /// not logged in with credentials.
    private final ConnectionPrincipal implicitUser;

    /// Finds the implicit user; `null` once it has, so that losing access is final.
    private @Nullable ClientLogin implicitLogin;

    /// Outlasts `implicitLogin`, to report a client whose access has ended.
    private @Nullable ClientLogin client;

    /// Cached, so that a request allocates nothing.
    private Resource znodes = Resource.inDefault(ResourceType.ZNODE, "");

    /// Set once the client has sent a wrong password for a user with another home than the implicit
    /// one.
    private boolean isImplicitUserBarred;

    ZooKeeperAuthorizer(Authenticator authenticator) {
        this.authenticator = authenticator;
        this.user = new ConnectionPrincipal(authenticator);
        this.implicitUser = new ConnectionPrincipal(authenticator);
    }

    /// Call before the first request.
    void setImplicitLogin(ClientLogin login) {
        implicitLogin = login;
        client = login;
    }

    private @Nullable Principal implicitUser() {
        Principal found = implicitLogin == null ? null : implicitLogin.implicitUser();
        if (found != null) {
            implicitUser.logIn(found);
            implicitLogin = null;
        }
        return implicitUser.current();
    }

    private @Nullable Principal principal() {
        if (hasUser) {
            return user.current();
        }
        return configured == null && !isImplicitUserBarred ? implicitUser() : configured;
    }

    /// Keeps a client with a wrong password from working in a namespace that it did not mean. Its
    /// locks there would not exclude those of the user's other clients.
    void onWrongPassword(String name) {
        Principal implicit = implicitUser();
        isImplicitUserBarred |=
                implicit != null
                        && authenticator.checkFast(new AuthCredentials.VerifiedName(name))
                                instanceof AuthResult.Granted(Principal meant)
                        && !meant.home().equals(implicit.home());
    }

    void logIn(Principal principal) {
        user.logIn(principal);
        hasUser = true;
    }

    /// Logs in a user of `zookeeper.sasl-users` or the super user, who are applications.
    void logInConfigured(String name) {
        configured = new Principal(name, Role.SERVICE);
    }

    /// Returns an empty string for an anonymous client.
    String userName() {
        Principal current = configured == null ? principal() : configured;
        return current == null ? "" : current.name();
    }

    boolean isLoggedIn() {
        return configured != null || principal() != null;
    }

    boolean canRead() {
        return authorize(Action.READ);
    }

    boolean canWrite() {
        return authorize(Action.WRITE);
    }

    private boolean authorize(Action action) {
        if (!authenticator.isRequired()) {
            return true;
        }
        Principal principal = principal();
        if (principal == null && client != null) {
            client.onRejected(hasUser);
        }
        return principal != null
                && Authorizer.authorize(principal, action, znodesOf(principal)).isAllowed();
    }

    private Resource znodesOf(Principal principal) {
        if (!znodes.namespace().equals(principal.home())) {
            znodes = new Resource(ResourceType.ZNODE, principal.home(), "");
        }
        return znodes;
    }

    /// Returns the client's namespace, or `null` if it must log in first.
    @Nullable String home() {
        if (!authenticator.isRequired()) {
            return Resource.DEFAULT_NAMESPACE;
        }
        Principal principal = principal();
        return principal == null ? null : principal.home();
    }

    /// Like [#home], but `null` if the client may not read there. Writes no audit log.
    @Nullable String readableHome() {
        Principal principal = principal();
        boolean isDenied =
                authenticator.isRequired()
                        && principal != null
                        && !Authorizer.isAllowed(principal, Action.READ, znodesOf(principal));
        return isDenied ? null : home();
    }
}

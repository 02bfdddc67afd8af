package io.mainstay.head.seata;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.base.ConnectionPrincipal;
import io.mainstay.head.base.GuestRule;
import io.mainstay.head.seata.TmRmPairing.Identity;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLSession;

/// Authenticates the registrations of one connection. Confined to the connection's event loop.
final class SeataLogin {

    /// A line of a registration's extra data.
    private static final Pattern ACCESS_KEY = Pattern.compile("(?m)^ak=(.+)$");

    private static final Resource IN_DEFAULT = Resource.inDefault(ResourceType.TRANSACTION, "");

    private final Authenticator authenticator;
    private final ConnectionPrincipal user;
    private final TmRmPairing pairs;

    /// Set while this connection counts as an authenticated TM.
    private @Nullable Identity tm;

    /// Set while this connection counts as an RM that a TM has admitted.
    private @Nullable Identity rm;

    /// Set if this is an RM that a network rule has admitted.
    private @Nullable Identity networkRm;

    /// The user that `tm` was registered with.
    private @Nullable Principal tmUser;

    /// Set by the first accepted registration, and never changed.
    private @Nullable String namespace;

    private boolean isLoggedIn;
    private boolean isClosed;

    /// Whether the client has logged in with its certificate or by a network rule.
    private boolean isImplicit;

    SeataLogin(Authenticator authenticator, TmRmPairing pairs) {
        this.authenticator = authenticator;
        this.pairs = pairs;
        this.user = new ConnectionPrincipal(authenticator);
    }

    /// @param remote the address of the client
    /// @param tls the connection's TLS session; `null` for plaintext
    /// @param done gets the reason for a rejection, or an empty string; called on `loop`
    void check(
            SeataRequest.Register register,
            InetSocketAddress remote,
            @Nullable SSLSession tls,
            Executor loop,
            Consumer<String> done) {
        String host = SeataAddress.of(remote.getAddress(), remote.getPort()).host();
        Identity key = new Identity(host, register.application(), register.group());
        String accessKey = accessKey(register);
        ClientLogin client = new ClientLogin(authenticator, remote, tls);
        if (!authenticator.isRequired()) {
            namespace = namespace();
            done.accept("");
        } else if (accessKey != null) {
            client.authenticate(
                    new AuthCredentials.Bearer(accessKey),
                    verdict ->
                            loop.execute(
                                    () ->
                                            done.accept(
                                                    onVerdict(
                                                            verdict,
                                                            register.isRm(),
                                                            key,
                                                            remote))));
        } else if (register.isRm()
                && !isLoggedIn
                && !client.hasCertificate()
                && pairs.isAmbiguous(key)) {
            done.accept(
                    "applications in several namespaces have the same host, application id and group: change seata.application-id or seata.tx-service-group");
        } else if (register.isRm() && (isImplicit || admitRm(key))) {
            done.accept("");
        } else if (client.implicitUser() instanceof Principal implicit) {
            String rejection =
                    onVerdict(new AuthResult.Granted(implicit), register.isRm(), key, remote);
            isImplicit = rejection.isEmpty();
            if (isImplicit && register.isRm() && !client.hasCertificate()) {
                networkRm = key;
            }
            done.accept(rejection);
        } else if (client.hasCertificate()) {
            client.reject(() -> loop.execute(() -> done.accept("its certificate names no user")));
        } else if (register.isRm()) {
            done.accept(
                    "an RM needs an authenticated TM connection from the same host, with the same application id and group");
        } else {
            client.onRejected(false);
            done.accept("the client sent no seata.access-key");
        }
    }

    /// The stock client sends the word `null` if it has no access key.
    private static @Nullable String accessKey(SeataRequest.Register register) {
        Matcher line = ACCESS_KEY.matcher(register.extra());
        String accessKey = line.find() ? line.group(1).strip() : "null";
        return accessKey.equals("null") ? null : accessKey;
    }

    private String onVerdict(
            AuthResult verdict, boolean isRm, Identity key, InetSocketAddress remote) {
        if (verdict instanceof AuthResult.Unavailable) {
            return "its seata.access-key cannot be verified at the moment";
        }
        if (!(verdict instanceof AuthResult.Granted granted)) {
            return "its seata.access-key is not a valid token";
        }
        Principal principal = granted.principal();
        if (!GuestRule.isAllowed(principal.name(), remote)) {
            return "the user 'guest' can log in only from this machine";
        }
        if (!authorize(principal)) {
            return "its token needs the role ADMIN, OPERATOR or SERVICE, and rights in its home namespace";
        }
        if (namespace != null && !namespace.equals(principal.home())) {
            return "it has already registered in another namespace";
        }
        logIn(principal);
        if (!isRm && tm == null && !isClosed) {
            tm = key;
            tmUser = principal;
            pairs.addTm(key, principal);
        }
        return "";
    }

    /// Returns an empty string for an anonymous client.
    String userName() {
        Principal current = user.current();
        return current == null ? "" : current.name();
    }

    private void logIn(Principal principal) {
        user.logIn(principal);
        isLoggedIn = true;
        namespace = principal.home();
    }

    /// Returns the namespace of a client that has registered.
    String namespace() {
        return namespace == null ? Resource.DEFAULT_NAMESPACE : namespace;
    }

    private static Resource transactionsOf(Principal principal) {
        return principal.home().equals(IN_DEFAULT.namespace())
                ? IN_DEFAULT
                : new Resource(ResourceType.TRANSACTION, principal.home(), "");
    }

    /// @param principal `null` for a deleted user
    private static boolean authorize(@Nullable Principal principal) {
        return principal != null
                && Authorizer.authorize(principal, Action.WRITE, transactionsOf(principal))
                        .isAllowed();
    }

    /// Whether the user of this connection, or of the TM that admitted it, was deleted or may no
    /// longer run transactions in the connection's namespace. Also true for an RM whose TM can no
    /// longer be identified.
    boolean isRevoked() {
        if (!isLoggedIn) {
            return false;
        }
        Principal current = user.current();
        return current == null
                || !authorize(current)
                || !current.home().equals(namespace)
                || (inferredRm() instanceof Identity key && pairs.hasTmOutside(namespace(), key));
    }

    /// Whether this is an RM whose namespace follows only from its address and names.
    boolean isInferredRm() {
        return inferredRm() != null;
    }

    private @Nullable Identity inferredRm() {
        if (tm != null) {
            return null;
        }
        return rm != null ? rm : networkRm;
    }

    /// An RM registers again for each further resource.
    private boolean admitRm(Identity key) {
        if (rm == null && !isClosed) {
            Principal admitting =
                    pairs.tryAddRm(
                            key,
                            each ->
                                    authorize(authenticator.refresh(each))
                                            && (namespace == null
                                                    || namespace.equals(each.home())));
            if (admitting != null) {
                rm = key;
                logIn(admitting);
            }
        }
        return key.equals(rm);
    }

    boolean isRequired() {
        return authenticator.isRequired();
    }

    /// Whether this is an RM that a TM on another connection has admitted.
    boolean isRestricted() {
        return rm != null && tm == null;
    }

    /// Whether the client may send this request. An RM without a token cannot begin or end
    /// transactions.
    boolean allows(SeataRequest request) {
        return !isRestricted()
                || switch (request) {
                    case SeataRequest.BranchRegister _,
                            SeataRequest.BranchReport _,
                            SeataRequest.LockQuery _ ->
                            true;
                    case SeataRequest.Merged merged -> merged.all().stream().allMatch(this::allows);
                    default -> false;
                };
    }

    void close() {
        isClosed = true;
        if (tm != null && tmUser != null) {
            pairs.removeTm(tm, tmUser);
        }
        if (rm != null) {
            pairs.removeRm(rm);
        }
    }
}

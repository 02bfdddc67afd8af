package io.mainstay.head.nacos.transport;

import io.grpc.Grpc;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.GuestRule;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosPayload;
import io.mainstay.head.rpc.UnaryCall;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// The users of one gRPC connection. Each request has its own token, but a subscription outlives its request,
/// so the connection must end when one of its users changes. Confined to the event loop.
final class ConnectionLogins {
    private static final int MAX_USERS = 8;
    private static final long STALE = -1;

    private final Authenticator authenticator;
    private final List<Principal> users = new ArrayList<>(1);
    private long checkedRevision = STALE;

    // The last valid token, which saves a signature check per request.
    private String token = "";
    private @Nullable Principal tokenUser;
    private long tokenRevision = STALE;

    ConnectionLogins(Authenticator authenticator) {
        this.authenticator = authenticator;
    }

    /// @throws NacosException if the request is not authenticated
    Principal authenticate(UnaryCall call, NacosPayload payload) {
        if (!authenticator.isRequired()) {
            return Principal.ANONYMOUS;
        }
        String given = payload.header(NacosAuthenticator.TOKEN);
        if (given.isEmpty()
                && AuthCredentials.parse(payload.header("Authorization"))
                        instanceof AuthCredentials.Bearer(String bearer)) {
            given = bearer;
        }
        Principal user = given.isEmpty() ? call.implicitUser(authenticator) : verify(call, given);
        if (user == null) {
            authenticator.policy().failures().increment();
            call.login(authenticator).onRejected(!given.isEmpty());
            throw NacosAuthenticator.notLoggedIn();
        }
        return user;
    }

    private @Nullable Principal verify(UnaryCall call, String given) {
        long revision = authenticator.revision();
        if (revision != tokenRevision || !given.equals(token)) {
            AuthCredentials credentials = new AuthCredentials.Bearer(given);
            AuthResult result = authenticator.checkFast(credentials);
            if (result instanceof AuthResult.NeedsFullCheck) {
                // This fetches a new key of the provider, for the client's retry.
                authenticator.check(credentials, _ -> {});
            }
            if (!(result instanceof AuthResult.Granted(Principal user))
                    || !GuestRule.isAllowed(
                            user.name(), call.attributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))) {
                return null;
            }
            call.login(authenticator).onAdmitted();
            token = given;
            tokenUser = user;
            tokenRevision = revision;
        }
        return tokenUser;
    }

    /// Makes the next request verify its token, which may have expired.
    void forgetToken() {
        tokenRevision = STALE;
    }

    /// Returns whether the user is new on this connection.
    boolean add(Principal user) {
        if (users.contains(user)) {
            return false;
        }
        if (users.size() == MAX_USERS) {
            throw new NacosException(
                    NacosException.Kind.LIMIT,
                    "Too many users on one connection (limit: " + MAX_USERS + ")");
        }
        checkedRevision = STALE;
        return users.add(user);
    }

    /// Returns whether every user still has the permissions that its requests were authorized with.
    boolean areUnchanged() {
        long revision = authenticator.revision();
        if (revision != checkedRevision
                && users.stream().allMatch(user -> user.equals(authenticator.refresh(user)))) {
            checkedRevision = revision;
        }
        return revision == checkedRevision;
    }
}

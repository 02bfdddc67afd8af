package io.mainstay.head.rpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.SocketAddress;
import java.util.List;
import java.util.function.Consumer;

/// Authenticates a gRPC call by its `authorization` metadata, its certificate or its address.
public final class GrpcLogin {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcLogin.class);

    public static final Metadata.Key<String> AUTHORIZATION = key("authorization");

    static final Metadata.Key<String> USER_AGENT = key("user-agent");

    /// The marks of a proxy or a browser, whose address says nothing about the caller.
    private static final List<Metadata.Key<String>> RELAY_HEADERS =
            List.of(key("forwarded"), key("x-forwarded-for"), key("origin"));

    private GrpcLogin() {}

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /// Returns the login of the call's client.
    public static ClientLogin of(Authenticator authenticator, ServerCall<?, ?> call) {
        return new ClientLogin(
                authenticator,
                remote(call),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
    }

    private static @Nullable SocketAddress remote(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    }

    /// @param done called once, on any thread
    static void authenticate(
            Authenticator authenticator,
            ServerCall<?, ?> call,
            Metadata headers,
            Consumer<AuthResult> done) {
        authenticate(
                authenticator,
                call,
                headers,
                AuthCredentials.parse(headers.get(AUTHORIZATION)),
                done);
    }

    /// Authenticates with the credentials that a protocol sends in its own way, if there are any.
    public static void authenticate(
            Authenticator authenticator,
            ServerCall<?, ?> call,
            Metadata headers,
            @Nullable AuthCredentials credentials,
            Consumer<AuthResult> done) {
        ClientLogin login = of(authenticator, call);
        Runnable deny = () -> done.accept(new AuthResult.Denied());
        String header = headers.get(AUTHORIZATION);

        if (credentials != null) {
            login.authenticate(
                    credentials,
                    () ->
                            LOG.warn(
                                    "Authentication failed for {} from {}",
                                    credentials,
                                    remote(call)),
                    result -> {
                        if (result instanceof AuthResult.Granted(Principal user)
                                && !login.isAllowed(user)) {
                            login.reject(deny);
                        } else {
                            done.accept(result);
                        }
                    });
            return;
        }
        Principal user = implicitUser(authenticator, login, headers);
        if (!authenticator.isRequired()) {
            done.accept(new AuthResult.Granted(user == null ? Principal.ANONYMOUS : user));
        } else if (header == null && user != null) {
            done.accept(new AuthResult.Granted(user));
        } else if (login.hasCertificate()) {
            login.reject(deny);
        } else {
            login.onRejected(header != null);
            deny.run();
        }
    }

    /// Returns the user of the client's certificate or address, or `null`.
    public static @Nullable Principal implicitUser(
            Authenticator authenticator, ClientLogin login, Metadata headers) {
        return login.hasCertificate()
                        || (authenticator.isRequired()
                                && RELAY_HEADERS.stream().noneMatch(headers::containsKey))
                ? login.implicitUser()
                : null;
    }
}

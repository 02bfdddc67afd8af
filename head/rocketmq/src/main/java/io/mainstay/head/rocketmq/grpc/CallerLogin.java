package io.mainstay.head.rocketmq.grpc;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.mainstay.access.api.AccessKeys;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.rocketmq.auth.AccessKeyLogin;
import io.mainstay.head.rocketmq.auth.RequestSignature;
import io.mainstay.head.rpc.GrpcCallAccount;
import io.mainstay.head.rpc.GrpcLogin;
import io.mainstay.rocketmq.broker.Broker;

import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// Authenticates a call by the signature in its metadata, its certificate or its address.
record CallerLogin(Authenticator authenticator, AccessKeys keys, Broker broker) {
    private static final Metadata.Key<String> CLIENT_ID = key("x-mq-client-id");
    private static final Metadata.Key<String> DATE_TIME = key("x-mq-date-time");
    private static final Metadata.Key<String> LANGUAGE = key("x-mq-language");
    private static final int MAX_HEADER_LENGTH = 255;

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /// Called and completed on the call's event loop.
    CompletableFuture<Caller> authenticate(
            ServerCall<?, ?> call, Metadata headers, GrpcCallAccount account) {
        ClientLogin client = GrpcLogin.of(authenticator, call);
        var signature =
                RequestSignature.ofGrpc(
                        headers.get(GrpcLogin.AUTHORIZATION), headers.get(DATE_TIME));
        var login = new AccessKeyLogin(authenticator, keys, client, account.loop());
        CompletableFuture<AuthResult> result = new CompletableFuture<>();
        if (signature == null
                && authenticator.isRequired()
                && GrpcLogin.implicitUser(authenticator, client, headers) == null) {
            client.onRejected(false);
            result.complete(new AuthResult.Denied());
        } else {
            login.authenticate(signature, result::complete);
        }
        return result.thenApplyAsync(
                outcome -> {
                    Principal user = userOf(outcome);
                    return caller(
                            user,
                            call,
                            headers,
                            account,
                            () -> user.equals(login.checkFast(signature)));
                },
                result.isDone() ? Runnable::run : account.loop());
    }

    private static Principal userOf(AuthResult result) {
        return switch (result) {
            case AuthResult.Granted(Principal user) -> user;
            case AuthResult.Denied _ ->
                    throw new RpcException(
                            RpcCode.UNAUTHORIZED,
                            "Authentication failed: give the client a valid access key and secret");
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ ->
                    throw new RpcException(
                            RpcCode.TOO_MANY_REQUESTS, "Too many failed logins; retry in a second");
        };
    }

    private Caller caller(
            Principal user,
            ServerCall<?, ?> call,
            Metadata headers,
            GrpcCallAccount account,
            BooleanSupplier isValid) {
        String clientId = Objects.requireNonNullElse(headers.get(CLIENT_ID), "");
        String language = Objects.requireNonNullElse(headers.get(LANGUAGE), "OTHER");
        if (clientId.isEmpty()
                || clientId.length() > MAX_HEADER_LENGTH
                || language.length() > MAX_HEADER_LENGTH) {
            throw new RpcException(
                    RpcCode.CLIENT_ID_REQUIRED,
                    "x-mq-client-id is required; it and x-mq-language may have "
                            + MAX_HEADER_LENGTH
                            + " characters");
        }
        var remote =
                (InetSocketAddress)
                        Objects.requireNonNull(
                                call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        var local =
                (InetSocketAddress)
                        Objects.requireNonNull(
                                call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
        account.onLogin();
        account.traffic().identify(user, clientId);
        return new Caller(
                broker.session(user, remote.getAddress().getHostAddress()),
                clientId,
                language,
                remote,
                local,
                account,
                isValid);
    }
}

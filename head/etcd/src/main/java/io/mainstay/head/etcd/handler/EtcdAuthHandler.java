package io.mainstay.head.etcd.handler;

import io.grpc.Status;
import io.mainstay.access.api.LoginTokens;
import io.mainstay.access.api.Principal;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.ClientLogin;
import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.call.EtcdTokenAuthenticator;
import io.mainstay.head.etcd.wire.AuthenticateRequest;
import io.mainstay.head.etcd.wire.AuthenticateResponse;

import java.time.Duration;

/// Exchanges a user's password for a token that every node accepts.
record EtcdAuthHandler(EtcdTokenAuthenticator authenticator) {

    private static final Duration TOKEN_LIFETIME = Duration.ofHours(12);

    void authenticate(EtcdCall call, AuthenticateRequest request) {
        EtcdErrors.require(authenticator.isRequired(), EtcdErrors.AUTH_NOT_ENABLED);
        EtcdErrors.require(
                request.getSerializedSize() <= AuthCredentials.MAX_LENGTH, EtcdErrors.AUTH_FAILED);
        // An API token in place of the password is returned as it is, so that its removal takes
        // effect.
        if (authenticator.users().checkFast(new AuthCredentials.Bearer(request.getPassword()))
                        instanceof AuthResult.Granted(Principal user)
                && user.name().equals(request.getName())) {
            respond(call, request.getPassword());
            return;
        }
        ClientLogin login = call.exchange().login();
        login.authenticate(
                new AuthCredentials.Basic(request.getName(), request.getPassword()),
                result ->
                        call.execute(() -> onChecked(call, login, request.getPassword(), result)));
    }

    private void onChecked(EtcdCall call, ClientLogin login, String secret, AuthResult result) {
        switch (result) {
            case AuthResult.Granted(Principal user) when !LoginTokens.canIssue(user) ->
                    respond(call, secret);
            case AuthResult.Granted(Principal user) when login.isAllowed(user) ->
                    authenticator
                            .tokens()
                            .issue(
                                    user.name(),
                                    authenticator.clock().wallMs() + TOKEN_LIFETIME.toMillis(),
                                    token -> call.execute(() -> respond(call, token)),
                                    reason ->
                                            call.execute(
                                                    () ->
                                                            call.end(
                                                                    Status.UNAVAILABLE
                                                                            .withDescription(
                                                                                    reason))));
            case AuthResult.Granted _ ->
                    login.reject(() -> call.execute(() -> call.end(EtcdErrors.AUTH_FAILED)));
            case AuthResult.Denied _ -> call.end(EtcdErrors.AUTH_FAILED);
            case AuthResult.NeedsFullCheck _, AuthResult.Unavailable _ ->
                    call.end(EtcdErrors.LOGIN_UNAVAILABLE);
        }
    }

    private static void respond(EtcdCall call, String token) {
        call.respond(AuthenticateResponse.newBuilder().setHeader(call.header(0)).setToken(token));
    }
}

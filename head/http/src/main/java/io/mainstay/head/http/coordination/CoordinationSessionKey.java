package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.SessionView;
import io.mainstay.head.http.router.AdminRequest;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.function.Consumer;

/// The credential with which an admin API client identifies its coordination session: the session
/// id and password, encoded as one string.
record CoordinationSessionKey(long session, byte[] password) {

    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    static String encode(SessionOutcome.Open open) {
        return Long.toHexString(open.session()) + "." + ENCODER.encodeToString(open.password());
    }

    /// Verifies the key and passes it to `callback` on the request's event loop. Sends an error
    /// response if the session is unknown.
    static void authenticate(
            AdminRequest request,
            Coordination coordination,
            String encoded,
            Consumer<CoordinationSessionKey> callback) {
        CoordinationSessionKey key = parse(encoded);
        if (key == null) {
            respondNotFound(request);
        } else if (key.isValidLocally(coordination)) {
            coordination.touchSession(key.session);
            callback.accept(key);
        } else {
            // A session opened on another node may not be visible here yet.
            Consumer<Boolean> onChecked =
                    request.onLoop(
                            valid -> {
                                if (valid) {
                                    coordination.touchSession(key.session);
                                    callback.accept(key);
                                } else {
                                    respondNotFound(request);
                                }
                            });
            Consumer<String> onFailure =
                    request.onLoop(
                            reason ->
                                    request.respondError(
                                            503,
                                            "UNAVAILABLE",
                                            "this node cannot sync with the other nodes: " + reason,
                                            "a retry on another node"));
            coordination.sync(() -> onChecked.accept(key.isValidLocally(coordination)), onFailure);
        }
    }

    private boolean isValidLocally(Coordination coordination) {
        SessionView view = coordination.session(session);
        return view != null
                && view.namespace().equals(coordination.namespace())
                && coordination.isSessionValid(session, password);
    }

    private static void respondNotFound(AdminRequest request) {
        request.respondError(
                404,
                "no-session",
                "session not found: it has expired or was closed, and its locks were released",
                "a session created with POST " + CoordinationRouteFactory.PATH + "sessions");
    }

    private static @Nullable CoordinationSessionKey parse(String encoded) {
        int dot = encoded.indexOf('.');
        try {
            return dot < 0
                    ? null
                    : new CoordinationSessionKey(
                            Long.parseLong(encoded.substring(0, dot), 16),
                            Base64.getUrlDecoder().decode(encoded.substring(dot + 1)));
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }
}

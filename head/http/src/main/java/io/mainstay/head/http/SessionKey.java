package io.mainstay.head.http;

import io.mainstay.coordination.api.Coordination;
import io.mainstay.coordination.api.SessionOutcome;

import org.jspecify.annotations.Nullable;

import java.util.Base64;
import java.util.function.Consumer;

/// A session of coordination as a client of the admin API shows it: its number and its password in one word.
record SessionKey(long session, byte[] password) {

    private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();

    static String of(SessionOutcome.Open open) {
        return Long.toHexString(open.session()) + "." + ENCODER.encodeToString(open.password());
    }

    /// Hands over the session that a client has, on the request's loop; who has none gets an answer.
    static void with(
            AdminRequest request,
            Coordination coordination,
            String word,
            Consumer<SessionKey> then) {
        SessionKey key = parse(word);
        if (key == null) {
            none(request);
        } else if (key.isShown(coordination)) {
            coordination.touchSession(key.session);
            then.accept(key);
        } else {
            // A session that another node began may not be shown here yet.
            Consumer<Boolean> looked =
                    request.onLoop(
                            known -> {
                                if (known) {
                                    coordination.touchSession(key.session);
                                    then.accept(key);
                                } else {
                                    none(request);
                                }
                            });
            Consumer<String> failed =
                    request.onLoop(
                            why ->
                                    request.error(
                                            503,
                                            "UNAVAILABLE",
                                            "this node has no word from the others: " + why,
                                            "another node"));
            coordination.sync(() -> looked.accept(key.isShown(coordination)), failed);
        }
    }

    private boolean isShown(Coordination coordination) {
        return coordination.isSessionValid(session, password);
    }

    private static void none(AdminRequest request) {
        request.error(
                404,
                "no-session",
                "there is no such session: it has ended, with all that it held",
                "a session of POST " + CoordinationDoor.PATH + "sessions");
    }

    private static @Nullable SessionKey parse(String word) {
        int dot = word.indexOf('.');
        try {
            return dot < 0
                    ? null
                    : new SessionKey(
                            Long.parseLong(word.substring(0, dot), 16),
                            Base64.getUrlDecoder().decode(word.substring(dot + 1)));
        } catch (IllegalArgumentException none) {
            return null;
        }
    }
}

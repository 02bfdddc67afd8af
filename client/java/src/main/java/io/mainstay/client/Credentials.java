package io.mainstay.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Supplier;

/// The client's credentials. They are read on every connection attempt, so a renewed token is
/// picked up.
public final class Credentials {

    public static final Credentials NONE = new Credentials(() -> "");

    private final Supplier<String> header;

    private Credentials(Supplier<String> header) {
        this.header = header;
    }

    public static Credentials basic(String user, String password) {
        String userAndPassword = user + ":" + password;
        String value =
                "Basic "
                        + Base64.getEncoder()
                                .encodeToString(userAndPassword.getBytes(StandardCharsets.UTF_8));
        return new Credentials(() -> value);
    }

    public static Credentials token(Supplier<String> token) {
        return new Credentials(() -> "Bearer " + token.get());
    }

    /// Returns the value of the `authorization` header, or an empty string for no credentials.
    public String header() {
        return header.get();
    }

    @Override
    public String toString() {
        return "credentials (not shown)";
    }
}

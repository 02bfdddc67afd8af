package io.mainstay.access.api;

import java.util.regex.Pattern;

/// Recognizes the passwords that an attacker tries first.
public final class WeakPasswords {
    private static final Pattern WELL_KNOWN =
            Pattern.compile(
                    "(?i)(password|changeme|secret|qwerty|admin|root|nacos|redis|rabbitmq|foobared)?[-_@]?(admin|\\d{0,10})!?");

    private WeakPasswords() {}

    /// Returns whether the password is short, the user's name, or a common default.
    public static boolean isWeak(String user, String password) {
        return password.length() < AccessLimits.MIN_PASSWORD_LENGTH
                || password.equalsIgnoreCase(user)
                || WELL_KNOWN.matcher(password).matches();
    }
}

package io.mainstay.access.api;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/// Limits on stored user data. With every limit reached, a snapshot of the users is about 13 MB.
public final class AccessLimits {

    public static final int MAX_USERS = 2_000;
    public static final int MAX_NAMESPACES = 1_000;
    public static final int MAX_NETWORK_RULES = 255;
    public static final int MAX_TOKENS_PER_USER = 32;

    /// Maximum number of namespaces that one user can be restricted to.
    /// [io.mainstay.common.NamespaceName] defines valid names.
    public static final int MAX_NAMESPACES_PER_USER = 32;

    /// Maximum length of a user name or token label, in characters.
    public static final int MAX_NAME_LENGTH = 64;

    /// Password length limits, in characters. Longer passwords only make hashing more expensive.
    public static final int MIN_PASSWORD_LENGTH = 8;

    public static final int MAX_PASSWORD_LENGTH = 256;

    /// The rule of [#isValidName], for error messages.
    public static final String NAME_RULE =
            "1 to 64 letters, digits, '.', '_', '-' or '@', beginning with a letter or digit";

    private static final Pattern NAME =
            Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0," + (MAX_NAME_LENGTH - 1) + "}");

    /// RabbitMQ's default user, whose default password is the same string. A user with this name
    /// can connect only from the local machine.
    public static final String GUEST = "guest";

    /// Maximum number of [UserTags] per user.
    public static final int MAX_TAGS_PER_USER = 16;

    /// The rule of [#isValidRabbitName], for error messages.
    public static final String RABBIT_NAME_RULE =
            "1 to 255 bytes of UTF-8 without control characters";

    private static final int MAX_RABBIT_NAME_BYTES = 255;

    private AccessLimits() {}

    /// Returns whether `name` is a valid RabbitMQ user name. This includes every name that
    /// [#isValidName] accepts.
    public static boolean isValidRabbitName(String name) {
        return !name.isEmpty()
                && name.length() <= MAX_RABBIT_NAME_BYTES
                && name.getBytes(StandardCharsets.UTF_8).length <= MAX_RABBIT_NAME_BYTES
                && name.chars().noneMatch(Character::isISOControl);
    }

    /// Returns whether `name` is a valid user name or token label. A colon is not allowed, because
    /// it ends the name in Basic credentials.
    public static boolean isValidName(String name) {
        return NAME.matcher(name).matches();
    }
}

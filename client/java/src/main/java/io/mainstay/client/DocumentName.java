package io.mainstay.client;

import java.util.regex.Pattern;

/// Identifies a configuration document in the client's namespace. Both parts are case-sensitive.
public record DocumentName(String group, String name) {
    public static final String DEFAULT_GROUP = "DEFAULT_GROUP";

    private static final Pattern PART = Pattern.compile("(?!\\.\\.?$)[\\p{L}\\p{Nd}_.:-]+");

    /// @throws IllegalArgumentException if no document can have this group or name
    public DocumentName {
        if (group.length() > 128
                || name.length() > 256
                || !PART.matcher(group).matches()
                || !PART.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "Invalid document '%s/%s': expected a group of up to 128 and a name of up to 256 letters, digits, '_', '.', ':' or '-'."
                            .formatted(group, name));
        }
    }

    @Override
    public String toString() {
        return group + "/" + name;
    }
}

package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.Locale;

/// The kinds of names that identity providers assign. A name has its kind as a prefix, as in `ldap:ann`,
/// so that it never equals that of a local user, or one of another kind.
public enum SubjectKind {
    /// A user or group of the OpenID provider.
    OIDC("oidc:"),
    /// A service account of the OpenID provider, by its client id.
    CLIENT("client:"),
    /// A user or group of the LDAP directory.
    LDAP("ldap:");

    private final String prefix;

    SubjectKind(String prefix) {
        this.prefix = prefix;
    }

    /// Adds the prefix. LDAP ignores letter case, so its names become lower case.
    public String qualify(String name) {
        return prefix + (this == LDAP ? name.toLowerCase(Locale.ROOT) : name);
    }

    /// Removes the prefix from a name of this kind.
    public String unqualify(String name) {
        return name.substring(prefix.length());
    }

    /// Returns the kind of a name, or `null` if it has no prefix or nothing after it.
    public static @Nullable SubjectKind of(String name) {
        for (SubjectKind kind : values()) {
            if (name.startsWith(kind.prefix) && name.length() > kind.prefix.length()) {
                return kind;
            }
        }
        return null;
    }
}

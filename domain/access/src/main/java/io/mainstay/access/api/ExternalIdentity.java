package io.mainstay.access.api;

import java.util.List;

/// The part of a [Principal] that an identity provider has confirmed.
///
/// @param login the id of the stored login that has the current groups and expiry; empty for a
///     provider's token, which is not stored
/// @param subjects the mapped groups of a token
/// @param expiresAtMs the Unix time at which a token expires; [#NO_EXPIRY] for a stored login
/// @param vhosts see [RoleMapping#effectiveVhosts]
public record ExternalIdentity(
        String login, List<String> subjects, long expiresAtMs, List<String> vhosts) {
    public static final long NO_EXPIRY = Long.MAX_VALUE;

    public ExternalIdentity {
        subjects = List.copyOf(subjects);
        vhosts = List.copyOf(vhosts);
    }

    public boolean isToken() {
        return login.isEmpty();
    }
}

package io.mainstay.access.view;

import io.mainstay.common.codec.Encoded;

import java.util.List;

/// A session, or the state of an LDAP user that all its connections share. Times are Unix times.
///
/// @param id the digest of a session's token, or the name of the LDAP user
/// @param userStamp identifies the state of a local user; empty for an external one
/// @param subjects the groups of an external user that were mapped at its last confirmation
/// @param renewal see [io.mainstay.access.api.ProviderResult.Confirmed]
/// @param recheckAtMs when the leader next asks the provider, if there is a renewal
/// @param expiresAtMs when the login ends unless it is renewed
/// @param endsAtMs the limit of renewals
/// @param createdMs set by the state machine; distinguishes a later login with the same id
@Encoded
public record StoredLogin(
        String id,
        String user,
        String userStamp,
        List<String> subjects,
        String renewal,
        long recheckAtMs,
        long expiresAtMs,
        long endsAtMs,
        long createdMs) {

    public StoredLogin {
        subjects = List.copyOf(subjects);
    }

    public StoredLogin withRecheckAtMs(long timeMs) {
        return new StoredLogin(
                id, user, userStamp, subjects, renewal, timeMs, expiresAtMs, endsAtMs, createdMs);
    }

    public StoredLogin withLifetime(long newCreatedMs, long newEndsAtMs) {
        return new StoredLogin(
                id,
                user,
                userStamp,
                subjects,
                renewal,
                recheckAtMs,
                expiresAtMs,
                newEndsAtMs,
                newCreatedMs);
    }

    public boolean isExternal() {
        return userStamp.isEmpty();
    }

    public boolean isSession() {
        return !id.equals(user);
    }

    /// Omits the renewal, which may be a secret.
    @Override
    public String toString() {
        return "Login of " + user;
    }
}

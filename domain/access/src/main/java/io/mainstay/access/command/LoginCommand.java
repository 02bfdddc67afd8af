package io.mainstay.access.command;

import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.view.StoredLogin;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

/// A change to role mappings or logins. The raft log contains no session's token, but it does contain
/// the refresh tokens of the OpenID provider.
@Encoded
@Since(FormatLevel.V0_5)
public sealed interface LoginCommand {
    FieldCodec<LoginCommand> CODEC = FieldCodec.of(LoginCommand.class);

    @Tag(1)
    record PutMapping(WriteCondition condition, RoleMapping mapping) implements LoginCommand {}

    @Tag(2)
    record RemoveMapping(String subject) implements LoginCommand {}

    /// Adds or replaces a login.
    @Tag(3)
    record PutLogin(StoredLogin login) implements LoginCommand {}

    /// Changes a login, unless it was changed or removed meanwhile.
    ///
    /// @param recheckAtMs that of the login as it was read; every change gives it another
    /// @param next `null` removes the login
    @Tag(4)
    record ReplaceLogin(String id, long recheckAtMs, @Nullable StoredLogin next)
            implements LoginCommand {}

    @Tag(5)
    record RemoveLogin(String id) implements LoginCommand {}

    /// Postpones the end of an LDAP user that is in use.
    @Tag(6)
    record ExtendLogin(String id, long endsAtMs) implements LoginCommand {}

    @Tag(7)
    record RemoveAllLogins() implements LoginCommand {}
}

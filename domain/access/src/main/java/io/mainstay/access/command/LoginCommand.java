package io.mainstay.access.command;

import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.view.StoredLogin;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.FormatLevel;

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

    /// Replaces a login, unless it was removed meanwhile.
    @Tag(4)
    record RenewLogin(StoredLogin login) implements LoginCommand {}

    @Tag(5)
    record RemoveLogin(String id) implements LoginCommand {}
}

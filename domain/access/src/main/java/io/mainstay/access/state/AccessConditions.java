package io.mainstay.access.state;

import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.AccessVersions;
import io.mainstay.access.api.Quota;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.command.AccessCommand.CreateOrUpdateNamespace;
import io.mainstay.access.command.AccessCommand.PutAccessKey;
import io.mainstay.access.command.AccessCommand.PutToken;
import io.mainstay.access.command.AccessCommand.UserPut;
import io.mainstay.access.view.AccessView;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// Checks the condition of a write against the state machine's maps, or against those of a view.
public record AccessConditions(
        Map<String, UserRecord> users,
        Map<String, Map<Quota, Long>> namespaces,
        Map<String, AccessKey> accessKeys) {

    /// Returns the rejection of the command, or `null` if its condition holds.
    public @Nullable Result<Long> check(AccessCommand.Conditional command) {
        WriteCondition condition = command.condition();
        return switch (command.put()) {
            case UserPut put -> check(condition, userVersion(put.name()), "user " + put.name());
            case CreateOrUpdateNamespace put ->
                    check(condition, namespaceVersion(put.name()), "namespace " + put.name());
            case PutAccessKey put ->
                    check(condition, keyVersion(put.id()), "access key " + put.id());
            case PutToken put -> checkToken(condition, put);
        };
    }

    private static @Nullable Result<Long> check(
            WriteCondition condition, @Nullable Long version, String description) {
        return condition.holds(version) ? null : condition.rejection(description);
    }

    private @Nullable Long userVersion(String name) {
        UserRecord user = users.get(name);
        return user == null ? null : AccessVersions.of(AccessView.toUserInfo(user));
    }

    private @Nullable Long keyVersion(String id) {
        AccessKey key = accessKeys.get(id);
        return key == null ? null : AccessVersions.of(key);
    }

    /// `default` exists even if it is not stored.
    private @Nullable Long namespaceVersion(String name) {
        return namespaces.containsKey(name) || name.equals(NamespaceName.DEFAULT)
                ? AccessVersions.ofNamespace(namespaces.getOrDefault(name, Map.of()))
                : null;
    }

    private @Nullable Result<Long> checkToken(WriteCondition condition, PutToken put) {
        UserRecord user = users.get(put.user());
        String digest = user == null ? null : user.tokens().get(put.label());
        if (digest != null && condition instanceof WriteCondition.IfAbsent) {
            return new Result.Rejected<>(
                    WriteCondition.Failure.EXISTS,
                    "user " + put.user() + " already has a token named " + put.label());
        }
        return condition.check(
                FieldCodec.TEXT, digest, "token " + put.label() + " of user " + put.user());
    }
}

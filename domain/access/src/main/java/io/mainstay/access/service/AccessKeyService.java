package io.mainstay.access.service;

import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.AccessKeys;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.view.AccessView;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Implements [AccessKeys] on the state machine of the users.
public final class AccessKeyService implements AccessKeys {

    private final AccessMachine machine;
    private final AccessService access;

    public AccessKeyService(AccessMachine machine, AccessService access) {
        this.machine = machine;
        this.access = access;
    }

    @Override
    public List<AccessKey> all() {
        return List.copyOf(machine.view().accessKeys().values());
    }

    @Override
    public AccessKeys.@Nullable Credential find(String id) {
        AccessView view = machine.view();
        AccessKey key = view.accessKeys().get(id);
        if (key == null) {
            return null;
        }
        UserRecord user =
                Check.present(view.users().get(key.user()), "Access key %s has no user", id);
        return new AccessKeys.Credential(key, user.principal());
    }

    @Override
    public void putIf(
            WriteCondition condition,
            String id,
            String user,
            String secret,
            Consumer<Result<Long>> done) {
        if (secret.length() < AccessKey.MIN_SECRET_LENGTH
                || secret.length() > AccessLimits.MAX_PASSWORD_LENGTH) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "secret must have %d to %d characters"
                                    .formatted(
                                            AccessKey.MIN_SECRET_LENGTH,
                                            AccessLimits.MAX_PASSWORD_LENGTH)));
        } else if (AccessService.validateName(id, done)
                && AccessService.validateRabbitName(user, done)) {
            access.when(condition).propose(new AccessCommand.PutAccessKey(id, user, secret), done);
        }
    }

    @Override
    public void remove(String id, Consumer<Result<Long>> done) {
        if (AccessService.validateName(id, done)) {
            access.propose(new AccessCommand.RemoveAccessKey(id), done);
        }
    }
}

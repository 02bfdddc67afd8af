package io.mainstay.access.state;

import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.Role;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.command.AccessCommand.PutAccessKey;
import io.mainstay.access.command.AccessCommand.PutMessagingUser;
import io.mainstay.access.command.AccessCommand.PutRestrictedUser;
import io.mainstay.access.command.AccessCommand.PutTaggedUser;
import io.mainstay.access.command.AccessCommand.PutToken;
import io.mainstay.access.command.AccessCommand.PutUser;
import io.mainstay.access.command.AccessCommand.PutUserWithHome;
import io.mainstay.access.command.AccessCommand.PutVhostUser;
import io.mainstay.access.view.AccessView;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.memory.HeapSize;

import java.util.Collection;
import java.util.List;

/// Estimates the heap of users, tokens, access keys and namespaces.
public final class AccessSizes {
    private static final int USER_BYTES = 400;
    private static final int TOKEN_BYTES = 160;
    private static final int KEY_BYTES = 120;
    private static final int NAMESPACE_BYTES = 200;

    /// A user, token or key with names of the usual length.
    private static final int NEW_ITEM_BYTES = 1_000;

    private AccessSizes() {}

    static long of(AccessView view) {
        long bytes = 0;
        for (UserRecord user : view.users().values()) {
            bytes +=
                    USER_BYTES
                            + of(List.of(user.name(), user.passwordHash(), user.home()))
                            + of(user.namespaces())
                            + of(user.tags());
            bytes +=
                    (long) TOKEN_BYTES * user.tokens().size()
                            + of(user.tokens().keySet())
                            + of(user.tokens().values());
        }
        for (AccessKey key : view.accessKeys().values()) {
            bytes += KEY_BYTES + of(List.of(key.id(), key.user(), key.secret()));
        }
        return bytes
                + (long) NAMESPACE_BYTES * view.namespaces().size()
                + of(view.namespaces().keySet());
    }

    /// Returns the memory that a command needs. It is 0 for a change of an existing item, and for an
    /// admin of Mainstay's own API, who may be needed to free memory.
    public static long growthOf(AccessCommand command, AccessView view) {
        boolean isNew =
                switch (command) {
                    case PutUser put -> isNewUser(put.name(), put.role(), view);
                    case PutRestrictedUser put -> isNewUser(put.name(), put.role(), view);
                    case PutUserWithHome put -> isNewUser(put.name(), put.role(), view);
                    case PutTaggedUser put -> !view.users().containsKey(put.name());
                    case PutMessagingUser put -> !view.users().containsKey(put.name());
                    case AccessCommand.PutMonitoringUser put ->
                            !view.users().containsKey(put.name());
                    case PutVhostUser put -> !view.users().containsKey(put.name());
                    case PutToken put ->
                            view.users().get(put.user()) instanceof UserRecord user
                                    && !user.tokens().containsKey(put.label());
                    case PutAccessKey put -> !view.accessKeys().containsKey(put.id());
                    default -> false;
                };
        return isNew ? NEW_ITEM_BYTES : 0;
    }

    private static boolean isNewUser(String name, Role role, AccessView view) {
        return role != Role.ADMIN && !view.users().containsKey(name);
    }

    private static long of(Collection<String> texts) {
        return texts.stream().mapToLong(HeapSize::of).sum();
    }
}

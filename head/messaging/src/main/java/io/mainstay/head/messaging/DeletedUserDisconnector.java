package io.mainstay.head.messaging;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.ExternalLogins;
import io.mainstay.access.api.NetworkClient;
import io.mainstay.access.api.SubjectKind;
import io.mainstay.access.api.UserInfo;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;

import java.util.Map;
import java.util.stream.Collectors;

/// Closes the connections of deleted users, with RabbitMQ's message. The messaging domain knows the
/// connections but not the users. When a node's first user is created, connections of non-users are
/// closed too. A password change closes nothing, as in RabbitMQ. The other connections recheck
/// their consumers and network rules, because a role, a binding or a rule may have changed.
public final class DeletedUserDisconnector {

    private final AccessControl access;
    private final ClientConnections clients;

    /// Each user's creation time, which distinguishes a re-created user of the same name. Confined
    /// to the apply thread.
    private Map<String, Long> createdMsByUser;

    private DeletedUserDisconnector(AccessControl access, ClientConnections clients) {
        this.access = access;
        this.clients = clients;
        this.createdMsByUser = currentUsers();
    }

    /// Starts watching for deleted users. Call it before clients are accepted.
    public static void watch(
            AccessControl access, ExternalLogins external, ClientConnections clients) {
        external.onChange(
                () ->
                        clients.connections().stream()
                                .filter(connection -> isExternal(connection.info().user()))
                                .forEach(ClientConnection::recheckPermissions));
        access.onChange(new DeletedUserDisconnector(access, clients)::onUsersChanged);
    }

    private static boolean isExternal(String user) {
        return SubjectKind.of(user) != null;
    }

    private Map<String, Long> currentUsers() {
        return access.users().stream()
                .collect(Collectors.toMap(UserInfo::name, UserInfo::createdMs));
    }

    private void onUsersChanged() {
        Map<String, Long> before = createdMsByUser;
        createdMsByUser = currentUsers();
        if (createdMsByUser.isEmpty()) {
            // Network rules also apply to a node without users.
            clients.connections().stream()
                    .filter(connection -> connection.info().user().equals(NetworkClient.NAME))
                    .forEach(ClientConnection::recheckPermissions);
            return;
        }
        boolean isAnyDeleted =
                before.isEmpty() || !createdMsByUser.entrySet().containsAll(before.entrySet());
        for (ClientConnection connection : clients.connections()) {
            String user = connection.info().user();
            Long createdMs = createdMsByUser.get(user);
            boolean isNotStored =
                    (user.equals(NetworkClient.NAME) || isExternal(user))
                            && !before.containsKey(user);
            if (isAnyDeleted
                    && !isNotStored
                    && (createdMs == null
                            || !createdMs.equals(before.getOrDefault(user, createdMs)))) {
                connection.close("user '%s' is deleted".formatted(user));
            } else {
                connection.recheckPermissions();
            }
        }
    }
}

package io.mainstay.head.amqp;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.UserInfo;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;

import java.util.Map;
import java.util.stream.Collectors;

/// Closes the connections of users that are removed, in RabbitMQ's words: messaging knows who is connected, and not who is a user. With the first user
/// of a node whoever came in without being one goes too. A changed password closes nothing, as at RabbitMQ.
final class DeletedUserDisconnector {

    private final AccessControl access;
    private final ClientConnections clients;

    /// When each one was made: a later one of that name is somebody else. Apply thread only.
    private Map<String, Long> createdMsByUser;

    private DeletedUserDisconnector(AccessControl access, ClientConnections clients) {
        this.access = access;
        this.clients = clients;
        this.createdMsByUser = currentUsers();
    }

    /// Before clients are let in.
    static void watch(AccessControl access, ClientConnections clients) {
        access.onChange(new DeletedUserDisconnector(access, clients)::onUsersChanged);
    }

    private Map<String, Long> currentUsers() {
        return access.users().stream().collect(Collectors.toMap(UserInfo::name, UserInfo::createdMs));
    }

    private void onUsersChanged() {
        Map<String, Long> before = createdMsByUser;
        createdMsByUser = currentUsers();
        if (createdMsByUser.isEmpty()
                || createdMsByUser.entrySet().containsAll(before.entrySet()) && !before.isEmpty()) {
            return;
        }
        for (ClientConnection connection : clients.connections()) {
            String user = connection.info().user();
            Long createdMs = createdMsByUser.get(user);
            if (createdMs == null || !createdMs.equals(before.getOrDefault(user, createdMs))) {
                connection.close("user '%s' is deleted".formatted(user));
            }
        }
    }
}

package io.mainstay.server.command;

import io.mainstay.head.rabbitmq.LegacyManagementUsers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The checks of `doctor` for users, as of the last time that the node ran.
final class UserChecks {

    private UserChecks() {}

    /// Returns no finding unless there is a problem, because a node that has not run reports none.
    static List<DoctorFinding> checkAll(Path dataDir) {
        Path file = dataDir.resolve(LegacyManagementUsers.FILE);
        if (!Files.exists(file)) {
            return List.of();
        }
        String names;
        try {
            names = String.join(", ", Files.readAllLines(file));
        } catch (IOException e) {
            names = "see " + file;
        }
        return List.of(
                DoctorFinding.warn(
                        "management-users",
                        "users imported from RabbitMQ are VIEWERs, and can read outside their virtual hosts: "
                                + names,
                        LegacyManagementUsers.FIX));
    }
}

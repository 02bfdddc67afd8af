package io.mainstay.server.command;

import io.mainstay.head.base.UserWarningFile;
import io.mainstay.head.rabbitmq.LegacyManagementUsers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The checks of `doctor` for users, as of the last time that the node ran.
final class UserChecks {

    private UserChecks() {}

    /// Returns no finding unless there is a problem, because a node that has not run reports none.
    static List<DoctorFinding> checkAll(Path dataDir) {
        return Stream.of(
                        check(dataDir, "management-users", LegacyManagementUsers.WARNING),
                        check(dataDir, "home-namespaces", UserWarningFile.NO_RIGHTS_IN_HOME),
                        check(dataDir, "weak-passwords", UserWarningFile.WEAK_PASSWORDS),
                        check(dataDir, "open-networks", UserWarningFile.OPEN_NETWORKS))
                .flatMap(findings -> findings)
                .toList();
    }

    private static Stream<DoctorFinding> check(
            Path dataDir, String name, UserWarningFile.Warning warning) {
        Path file = dataDir.resolve(warning.file());
        if (!Files.exists(file)) {
            return Stream.empty();
        }
        String names;
        try {
            names = String.join(", ", Files.readAllLines(file));
        } catch (IOException e) {
            names = "see " + file;
        }
        return Stream.of(DoctorFinding.warn(name, warning.problem() + ": " + names, warning.fix()));
    }
}

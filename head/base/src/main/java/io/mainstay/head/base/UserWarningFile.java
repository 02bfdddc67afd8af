package io.mainstay.head.base;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.UserInfo;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/// Reports the users that have a problem: in the log, and in a file for `doctor`, which has no
/// credentials and may run beside the node. Thread-safe.
public final class UserWarningFile {

    /// @param file a file in the data directory with one name per line. It exists only while there
    ///     are any.
    public record Warning(
            String file, Function<AccessControl, List<String>> names, String problem, String fix) {

        public static Warning ofUsers(
                String file, Predicate<UserInfo> appliesTo, String problem, String fix) {
            return new Warning(
                    file,
                    access ->
                            access.users().stream().filter(appliesTo).map(UserInfo::name).toList(),
                    problem,
                    fix);
        }

        public List<String> userNames(AccessControl access) {
            return names.apply(access);
        }
    }

    /// Releases before 0.3.0 let these users read znodes and use locks in `default`.
    public static final Warning NO_RIGHTS_IN_HOME =
            Warning.ofUsers(
                    "users-without-home.txt",
                    UserInfo::lacksRightsInHome,
                    "Users have no rights in their home namespace, so they cannot use topics, znodes, locks, counters or transactions",
                    "to keep using the data in 'default', add it with 'mainstay user update NAME --namespace default --namespace TEAM'; for a namespace of its own, run 'mainstay user update NAME --home TEAM'");

    /// Lists the network rules, whose clients are the anonymous user.
    public static final Warning OPEN_NETWORKS =
            new Warning(
                    "network-rules.txt",
                    access -> access.networkRules().stream().map(NetworkRule::describe).toList(),
                    "Clients need no credentials",
                    "give them credentials, then run 'mainstay access close'");

    public static final Warning WEAK_PASSWORDS =
            new Warning(
                    "weak-passwords.txt",
                    AccessControl::usersWithWeakPasswords,
                    "Users have weak passwords",
                    "run 'mainstay user password NAME', and give the new password to the user's applications");

    private static final Logger LOG = LoggerFactory.getLogger(UserWarningFile.class);

    private final Warning warning;
    private final AccessControl access;
    private final Disk disk;
    private volatile List<String> reported = List.of();

    private UserWarningFile(Warning warning, AccessControl access, Disk disk) {
        this.warning = warning;
        this.access = access;
        this.disk = disk;
    }

    /// Reports the current users, and again whenever their list changes.
    public static void watch(Warning warning, AccessControl access, Platform platform) {
        UserWarningFile file = new UserWarningFile(warning, access, platform.disk());
        access.onChange(
                () -> {
                    if (!file.names().equals(file.reported)) {
                        platform.threads().startVirtual("user-warnings", file::report);
                    }
                });
        file.report();
    }

    private List<String> names() {
        return warning.userNames(access);
    }

    private synchronized void report() {
        // A change during the write may have been compared with the previous names.
        do {
            reported = names();
            write(reported);
        } while (!names().equals(reported));
    }

    private void write(List<String> names) {
        try {
            if (names.isEmpty()) {
                if (disk.exists(warning.file)) {
                    disk.delete(warning.file);
                }
                return;
            }
            LOG.warn("{}: {}; {}", warning.problem, String.join(", ", names), warning.fix);
            try (Disk.File file = disk.open(warning.file, true)) {
                byte[] lines = (String.join("\n", names) + "\n").getBytes(StandardCharsets.UTF_8);
                file.write(ByteBuffer.wrap(lines), 0);
                file.truncate(lines.length);
            }
        } catch (IOException e) {
            LOG.warn("Cannot update {}: {}", disk.describe(warning.file), e.toString());
        }
    }
}

package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserInfo;
import io.mainstay.access.api.UserTags;
import io.mainstay.platform.Disk;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Reports the users that are VIEWERs only because a release before 0.3.0 imported them with the
/// tag `management` or `policymaker`. They can read outside their virtual hosts.
///
/// `doctor` has no credentials and may run beside the node, so the node keeps their names in
/// [#FILE]. Thread-safe.
public final class LegacyManagementUsers {

    /// A file in the data directory with one name per line. It exists only while there are any.
    public static final String FILE = "management-viewers.txt";

    public static final String FIX =
            "run 'mainstay user update NAME --role client' for each, then import the definitions again";

    private static final Logger LOG = LoggerFactory.getLogger(LegacyManagementUsers.class);

    private final AccessControl access;
    private final Disk disk;
    private volatile List<String> reported = List.of();

    private LegacyManagementUsers(AccessControl access, Disk disk) {
        this.access = access;
        this.disk = disk;
    }

    static void watch(AccessControl access, Platform platform) {
        LegacyManagementUsers users = new LegacyManagementUsers(access, platform.disk());
        access.onChange(
                () -> {
                    if (!users.names().equals(users.reported)) {
                        platform.threads().startVirtual("management-viewers", users::report);
                    }
                });
        users.report();
    }

    private List<String> names() {
        return access.users().stream()
                .filter(
                        user ->
                                user.role() == Role.VIEWER
                                        && UserTags.isConfinedToVhosts(user.tags()))
                .map(UserInfo::name)
                .toList();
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
                if (disk.exists(FILE)) {
                    disk.delete(FILE);
                }
                return;
            }
            LOG.warn(
                    "Users imported from RabbitMQ are VIEWERs, and can read outside their virtual hosts: {}; {}",
                    String.join(", ", names),
                    FIX);
            try (Disk.File file = disk.open(FILE, true)) {
                byte[] lines = (String.join("\n", names) + "\n").getBytes(StandardCharsets.UTF_8);
                file.write(ByteBuffer.wrap(lines), 0);
                file.truncate(lines.length);
            }
        } catch (IOException e) {
            LOG.warn("Cannot update {}: {}", disk.describe(FILE), e.toString());
        }
    }
}

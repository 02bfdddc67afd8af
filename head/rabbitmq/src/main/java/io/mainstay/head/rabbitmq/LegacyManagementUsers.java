package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.UserWarningFile;
import io.mainstay.platform.Platform;

/// Reports the users that are VIEWERs only because an earlier release imported them from RabbitMQ, until the upgrade is finalized.
/// They can read data outside their virtual hosts. One whose only tag was `monitoring` is stored like any VIEWER, and is not found.
public final class LegacyManagementUsers {

    public static final String FILE = "management-viewers.txt";

    public static final UserWarningFile.Warning WARNING =
            UserWarningFile.Warning.ofUsers(
                    FILE,
                    user -> user.role() == Role.VIEWER && !user.tags().isEmpty(),
                    "Users imported from RabbitMQ are VIEWERs, and can read outside their virtual hosts",
                    "run 'mainstay cluster finalize', which changes their roles");

    private LegacyManagementUsers() {}

    static void watch(AccessControl access, Platform platform) {
        UserWarningFile.watch(WARNING, access, platform);
    }
}

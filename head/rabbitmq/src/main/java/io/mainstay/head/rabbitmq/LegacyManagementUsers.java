package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserTags;
import io.mainstay.head.base.UserWarningFile;
import io.mainstay.platform.Platform;

/// Reports the users that are VIEWERs only because a release before 0.3.0 imported them with the
/// tag `management` or `policymaker`. They can read outside their virtual hosts.
public final class LegacyManagementUsers {

    public static final String FILE = "management-viewers.txt";

    public static final UserWarningFile.Warning WARNING =
            UserWarningFile.Warning.ofUsers(
                    FILE,
                    user -> user.role() == Role.VIEWER && UserTags.isConfinedToVhosts(user.tags()),
                    "Users imported from RabbitMQ are VIEWERs, and can read outside their virtual hosts",
                    "run 'mainstay user update NAME --role client' for each, then import the definitions again");

    private LegacyManagementUsers() {}

    static void watch(AccessControl access, Platform platform) {
        UserWarningFile.watch(WARNING, access, platform);
    }
}

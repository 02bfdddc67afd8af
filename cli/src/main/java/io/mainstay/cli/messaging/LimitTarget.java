package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Parameters;

/// Which limit a command is about, and of what.
abstract class LimitTarget {

    /// Where limits of that kind are in the admin API.
    abstract String basePath();

    abstract String name();

    abstract String limit();

    final String path() {
        return basePath() + "/" + AdminClient.encodeSegment(name()) + "/" + AdminClient.encodeSegment(limit());
    }

    /// Of a user.
    static final class OfUser extends LimitTarget {

        @Parameters(index = "0", paramLabel = "USER", description = "Name of the user.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "LIMIT",
                description = "max-connections or max-channels.")
        private String limit = "";

        @Override
        String basePath() {
            return LimitCommandSupport.USER_LIMITS_PATH;
        }

        @Override
        String name() {
            return name;
        }

        @Override
        String limit() {
            return limit;
        }
    }

    /// Of a virtual host.
    static final class OfVhost extends LimitTarget {

        @Parameters(index = "0", paramLabel = "VHOST", description = "Name of the virtual host.")
        private String name = "";

        @Parameters(
                index = "1",
                paramLabel = "LIMIT",
                description = "max-connections or max-queues.")
        private String limit = "";

        @Override
        String basePath() {
            return LimitCommandSupport.VHOST_LIMITS_PATH;
        }

        @Override
        String name() {
            return name;
        }

        @Override
        String limit() {
            return limit;
        }
    }
}

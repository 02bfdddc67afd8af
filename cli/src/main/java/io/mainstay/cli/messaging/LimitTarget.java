package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;

import picocli.CommandLine.Parameters;

/// The parameters that identify a limit: a user or virtual host, and the name of the limit.
abstract class LimitTarget {

    /// Returns the admin API path of this kind of limit.
    abstract String basePath();

    abstract String name();

    abstract String limit();

    final String path() {
        return basePath()
                + "/"
                + AdminClient.encodeSegment(name())
                + "/"
                + AdminClient.encodeSegment(limit());
    }

    /// A user limit.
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

    /// A virtual host limit.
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

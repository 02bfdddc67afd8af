package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ListItemFinder;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Parameters;

/// The parameters that identify a messaging limit: a user or virtual host, and the name of the
/// limit.
abstract class LimitTarget {

    /// Returns the admin API path of this kind of limit.
    abstract String basePath();

    abstract String name();

    abstract String limit();

    /// Returns the JSON field that names the user or virtual host. It is also the command's name.
    abstract String ownerField();

    final String description() {
        return "limit " + limit() + " of " + name();
    }

    /// Fetches the limit; fails with "not found" if it is not set.
    final Object find(AdminClient client) {
        return ListItemFinder.find(
                client.get(basePath()),
                description(),
                item ->
                        name().equals(CliJson.member(item, ownerField()))
                                && limit().equals(CliJson.member(item, "limit")));
    }

    final @Nullable Object create(AdminClient client, Object body) {
        return writer(client).create(body, description(), ownerField() + " limit update");
    }

    final @Nullable Object update(AdminClient client, Object body) {
        return writer(client).update(_ -> body);
    }

    private ConditionalWriter writer(AdminClient client) {
        return ConditionalWriter.inAnyVersion(client, path(), () -> find(client));
    }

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
        String ownerField() {
            return "user";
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
        String ownerField() {
            return "vhost";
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

package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;

import picocli.CommandLine.Option;

import java.util.Map;

/// Base class for messaging commands. Provides the `--vhost` option and builds admin API paths.
abstract class MessagingAdminCommand extends AdminCommand {

    @Option(names = "--vhost", paramLabel = "NAME", description = "The virtual host (default: /).")
    private String vhost = "/";

    @Override
    protected final String scopeQuery() {
        return "?vhost=" + AdminClient.encodeSegment(vhost);
    }

    final String vhost() {
        return vhost;
    }

    /// Returns the path of a collection, or of an action that takes no name.
    final String path(String kind) {
        return "/messaging/" + kind + "?vhost=" + AdminClient.encodeSegment(vhost);
    }

    /// Returns the path of one named resource.
    final String path(String kind, String name) {
        return "/messaging/"
                + kind
                + "/"
                + AdminClient.encodeSegment(name)
                + "?vhost="
                + AdminClient.encodeSegment(vhost);
    }

    /// Returns the path of a subresource.
    final String path(String kind, String name, String subresource) {
        return "/messaging/"
                + kind
                + "/"
                + AdminClient.encodeSegment(name)
                + "/"
                + subresource
                + "?vhost="
                + AdminClient.encodeSegment(vhost);
    }

    /// Converts argument strings to typed values; see [ArgumentValueParser].
    static Map<String, Object> parseValues(Map<String, String> texts) {
        return ArgumentValueParser.parse(texts);
    }
}

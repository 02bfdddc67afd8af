package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;

import picocli.CommandLine.Option;

import java.util.Map;

/// What commands on messaging share: the virtual host, and paths of the admin API.
abstract class MessagingAdminCommand extends AdminCommand {

    @Option(names = "--vhost", paramLabel = "NAME", description = "The virtual host (default: /).")
    private String vhost = "/";

    @Override
    protected final String scopeQuery() {
        return "?vhost=" + AdminClient.encodeSegment(vhost);
    }

    @Override
    protected final String idsPath() {
        return "/messaging/connections?";
    }

    /// All of a kind, or a call that has no name.
    final String path(String kind) {
        return "/messaging/" + kind + "?vhost=" + AdminClient.encodeSegment(vhost);
    }

    /// One of a kind by its name.
    final String path(String kind, String name) {
        return "/messaging/"
                + kind
                + "/"
                + AdminClient.encodeSegment(name)
                + "?vhost="
                + AdminClient.encodeSegment(vhost);
    }

    /// Something below one of a kind.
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

    /// Values as they were typed, with the types that they look like.
    static Map<String, Object> parseValues(Map<String, String> texts) {
        return ArgumentValueParser.parse(texts);
    }
}

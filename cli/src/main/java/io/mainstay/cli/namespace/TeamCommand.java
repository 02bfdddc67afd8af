package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;

/// Base class for the commands on one team.
abstract class TeamCommand extends AdminCommand {

    @Parameters(
            paramLabel = "NAMESPACE",
            description = "Name of the team, its namespace and its virtual host.")
    private String name = "";

    @Option(
            names = "--app-user",
            paramLabel = "USER",
            description = "Name of the application user (default: the team's name with -app).")
    private @Nullable String appUser;

    final String team() {
        return name;
    }

    final String appUser() {
        return appUser == null ? name + "-app" : appUser;
    }

    final String userPath() {
        return "/users/" + AdminClient.encodeSegment(appUser());
    }

    /// Fails unless an existing user belongs to this team.
    final void requireMember(@Nullable Object user) {
        Object home = CliJson.member(user, "home");
        if (!name.equals(home)) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "user %s has the home namespace %s, not %s: choose another user with --app-user"
                            .formatted(appUser(), TextTable.text(home), name));
        }
    }

    /// Returns the client settings for each listener of the node, by listener.
    ///
    /// @param overview the node's overview
    final Map<String, String> connectionSettings(@Nullable Object overview) {
        Map<String, String> settings = new LinkedHashMap<>();
        if (CliJson.member(overview, "addresses") instanceof Map<?, ?> addresses) {
            addresses.forEach(
                    (listener, url) -> {
                        String setting =
                                new TeamClientSettings(name, appUser())
                                        .forListener(
                                                String.valueOf(listener),
                                                URI.create(String.valueOf(url)));
                        if (setting != null) {
                            settings.put(String.valueOf(listener), setting);
                        }
                    });
        }
        return settings;
    }

    static TextTable table(Map<String, String> settings) {
        TextTable table = new TextTable("listener", "connect to");
        settings.forEach((listener, setting) -> table.row(listener, setting));
        return table;
    }
}

package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;

import java.util.Map;

/// `mainstay team show`
@Command(
        name = "show",
        description =
                "Shows the connection settings of a team's application user, without its secrets.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay team show shop --user root"})
final class ShowTeamCommand extends TeamCommand {

    @Override
    protected int run(AdminClient client) {
        client.get(NamespaceCli.path(team()));
        requireMember(client.get(userPath()));
        Map<String, String> settings = connectionSettings(client.get("/overview"));
        show(
                Map.of(
                        "namespace",
                        team(),
                        "vhost",
                        team(),
                        "user",
                        appUser(),
                        "settings",
                        settings),
                () -> table(settings));
        return ExitCode.OK;
    }
}

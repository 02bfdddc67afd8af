package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay permission create`
@Command(
        name = "create",
        description =
                "Sets the permissions of a user in a virtual host, and replaces existing ones. Patterns are regular expressions for resource names; an omitted pattern allows nothing.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay permission create app --configure ^app --write .* --read .*"})
final class CreatePermissionCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "Name of the user.")
    private String user = "";

    @Option(
            names = "--configure",
            paramLabel = "PATTERN",
            description = "Resources that the user may declare and delete.")
    private String configure = "";

    @Option(
            names = "--write",
            paramLabel = "PATTERN",
            description = "Resources that the user may publish to.")
    private String write = "";

    @Option(
            names = "--read",
            paramLabel = "PATTERN",
            description = "Resources that the user may consume from.")
    private String read = "";

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("configure", configure);
        body.put("write", write);
        body.put("read", read);
        printResult(
                client.put(path("permissions", user), body),
                "permissions of user " + user + " set");
        return ExitCode.OK;
    }
}

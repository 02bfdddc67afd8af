package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay permission update`
@Command(
        name = "update",
        description =
                "Changes the permissions of a user in a virtual host. Omitted patterns are kept. Exit code 5 if the user has none there.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay permission update app --read ^orders"})
final class UpdatePermissionCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "Name of the user.")
    private String user = "";

    @Option(
            names = "--configure",
            paramLabel = "PATTERN",
            description = "Resources that the user may declare and delete.")
    private @Nullable String configure;

    @Option(
            names = "--write",
            paramLabel = "PATTERN",
            description = "Resources that the user may publish to.")
    private @Nullable String write;

    @Option(
            names = "--read",
            paramLabel = "PATTERN",
            description = "Resources that the user may consume from.")
    private @Nullable String read;

    @Override
    protected int run(AdminClient client) {
        if (configure == null && write == null && read == null) {
            throw new CliException(
                    ExitCode.USAGE, "nothing to update: specify --configure, --write or --read");
        }
        Object response =
                ConditionalWriter.of(client, path("permissions", user), () -> findInList(client))
                        .update(this::merge);
        printResult(response, "permissions of user " + user + " updated");
        return ExitCode.OK;
    }

    private Object findInList(AdminClient client) {
        return ListItemFinder.find(
                client.get("/messaging/permissions"),
                "permissions of user " + user + " in virtual host " + vhost(),
                item ->
                        user.equals(CliJson.member(item, "user"))
                                && vhost().equals(CliJson.member(item, "vhost")));
    }

    private Object merge(@Nullable Object current) {
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("configure", configure == null ? CliJson.member(current, "configure") : configure);
        body.put("write", write == null ? CliJson.member(current, "write") : write);
        body.put("read", read == null ? CliJson.member(current, "read") : read);
        return body;
    }
}

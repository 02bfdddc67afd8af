package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;

/// `mainstay user key update`
@Command(
        name = "update",
        description =
                "Replaces the secret of an access key. Clients that use the old secret are rejected from then on.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user key update orders-key --user root"})
final class UpdateAccessKeyCommand extends AccessKeyCommand {

    @Parameters(
            index = "0",
            paramLabel = "KEY",
            description = "The access key, which clients send as their name.")
    private String id = "";

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description =
                    "Reads the secret from a file, instead of generating one that is shown once.")
    private @Nullable Path secretFile;

    @Override
    protected int run(AdminClient client) {
        Object response =
                ConditionalWriter.inAnyVersion(client, keyPath(id), () -> client.get(keyPath(id)))
                        .update(
                                key ->
                                        requestBody(
                                                String.valueOf(CliJson.member(key, "user")),
                                                secretFile));
        printResult(
                response, "updated access key " + id + secretLine(response, "secret", "Secret"));
        return ExitCode.OK;
    }
}

package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;

/// `mainstay user key create`
@Command(
        name = "create",
        description =
                "Creates an access key, with a new secret or with the one that it has in RocketMQ.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user key create orders orders-key --user root",
            "  mainstay user key create orders RocketMQ --secret-file secret.txt --user root"
        })
final class CreateAccessKeyCommand extends AccessKeyCommand {

    @Parameters(index = "0", paramLabel = "USER", description = "Owner of the key.")
    private String name = "";

    @Parameters(
            index = "1",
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
                client.create(
                        keyPath(id),
                        requestBody(name, secretFile),
                        "access key " + id,
                        "user key update");
        printResult(
                response, "created access key " + id + secretLine(response, "secret", "Secret"));
        return ExitCode.OK;
    }
}

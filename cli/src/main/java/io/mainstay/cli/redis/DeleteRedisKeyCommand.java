package io.mainstay.cli.redis;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `mainstay redis delete`
@Command(
        name = "delete",
        description = "Deletes a key.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay redis delete lock:order:4711"})
final class DeleteRedisKeyCommand extends RedisDatabaseCommand {

    @Parameters(paramLabel = "KEY", description = KEY_HELP)
    private String name = "";

    @Override
    protected int run(AdminClient client) {
        printResult(client.delete(keyPath(name)), name + " deleted");
        return ExitCode.OK;
    }
}

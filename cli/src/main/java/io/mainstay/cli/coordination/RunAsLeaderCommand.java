package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay elect`
@Command(
        name = "elect",
        description =
                "Waits until this process is the leader, runs a program as such, and ends with its exit code. 'mainstay locks' shows who leads.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay elect scheduler --as 10.0.0.5:9000 -- ./scheduler.sh"})
final class RunAsLeaderCommand extends AbstractLockCommand {

    @Option(
            names = "--as",
            paramLabel = "TEXT",
            description = "What others see of the leader, for example its address.")
    private String data = "";

    @Override
    int permits() {
        return totalPermits();
    }

    @Override
    int totalPermits() {
        return Integer.MAX_VALUE;
    }

    @Override
    String holderData() {
        return data;
    }
}

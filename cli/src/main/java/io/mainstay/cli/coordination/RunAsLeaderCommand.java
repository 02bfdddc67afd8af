package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay elect`
@Command(
        name = "elect",
        description =
                "Leader election: waits until this process is the leader, runs a program, and exits with its exit code. 'mainstay locks' shows the leader.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay elect scheduler --as 10.0.0.5:9000 -- ./scheduler.sh"})
final class RunAsLeaderCommand extends AbstractLockCommand {

    @Option(
            names = "--as",
            paramLabel = "TEXT",
            description = "Leader data that other clients can read, such as its address.")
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

package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay lock`
@Command(
        name = "lock",
        description =
                "Runs a program while nobody else holds the lock, and ends with its exit code. Who waits gets it in the order of asking.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay lock nightly-report -- ./report.sh",
            "  mainstay lock nightly-report --wait 0 -- ./report.sh     not at all if somebody has it",
            "  mainstay lock catalogue --shared -- ./read.sh            together with others who share it"
        })
final class RunWithLockCommand extends AbstractLockCommand {

    @Option(
            names = "--shared",
            description = "With others who say so, too, and with nobody who does not.")
    private boolean shared;

    @Override
    int permits() {
        return shared ? 1 : totalPermits();
    }

    @Override
    int totalPermits() {
        return Integer.MAX_VALUE;
    }
}

package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay lock`
@Command(
        name = "lock",
        description =
                "Runs a program while holding a distributed lock, and exits with its exit code. Waiters get the lock in FIFO order.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay lock nightly-report -- ./report.sh",
            "  mainstay lock nightly-report --wait 0 -- ./report.sh     fails at once if the lock is held",
            "  mainstay lock catalogue --shared -- ./read.sh            runs alongside other shared holders"
        })
final class RunWithLockCommand extends AbstractLockCommand {

    @Option(
            names = "--shared",
            description = "Takes a shared (read) lock, which excludes only exclusive holders.")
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

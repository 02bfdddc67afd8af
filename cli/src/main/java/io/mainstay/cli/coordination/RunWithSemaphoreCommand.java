package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay semaphore`
@Command(
        name = "semaphore",
        description =
                "Runs a program while at most so many others do, and ends with its exit code.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay semaphore transcoding --of 4 -- ./transcode.sh film.mov"})
final class RunWithSemaphoreCommand extends AbstractLockCommand {

    @Option(
            names = "--of",
            required = true,
            paramLabel = "N",
            description = "How many may run at one time; all say the same.")
    private int totalPermits = 1;

    @Override
    int permits() {
        return 1;
    }

    @Override
    int totalPermits() {
        return totalPermits;
    }
}

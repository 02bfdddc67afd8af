package io.mainstay.cli.coordination;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay semaphore`
@Command(
        name = "semaphore",
        description =
                "Runs a program while holding one permit of a distributed semaphore, and exits with its exit code.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay semaphore transcoding --of 4 -- ./transcode.sh film.mov"})
final class RunWithSemaphoreCommand extends AbstractLockCommand {

    @Option(
            names = "--of",
            required = true,
            paramLabel = "N",
            description = "Total number of permits. All callers must pass the same value.")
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

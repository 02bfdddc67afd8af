package io.mainstay.it.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;

import java.time.Duration;

/// Starts the servers that a node is compared with.
public final class PeerProcesses {

    private PeerProcesses() {}

    /// Starts a program, and waits until it has printed `readyText`.
    public static JavaProcess start(JavaProcess.Command command, String readyText) {
        JavaProcess process = JavaProcess.start(command);
        boolean isReady = false;
        try {
            Conditions.await(
                    "the start of " + command.name(),
                    Duration.ofMinutes(2),
                    () -> !process.isAlive() || process.log().contains(readyText));
            isReady = process.isAlive();
            assertThat(isReady).withFailMessage(process::log).isTrue();
            return process;
        } finally {
            if (!isReady) {
                process.kill();
            }
        }
    }
}

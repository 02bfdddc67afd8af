package io.mainstay.server.command;

import io.mainstay.cli.CliJson;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds out whether a node runs on a data directory, and which ports it has opened.
final class RunningNodeProbe {

    /// A [ReadyFile] in the data directory. It is stale unless the directory is locked.
    static final String LISTENERS_FILE = "listeners.json";

    private RunningNodeProbe() {}

    static boolean isRunning(Path dataDir) {
        try (FileChannel channel =
                        FileChannel.open(dataDir.resolve("lock"), StandardOpenOption.READ);
                FileLock acquired = channel.tryLock(0, Long.MAX_VALUE, true)) {
            return acquired == null;
        } catch (IOException noLockFile) {
            return false;
        }
    }

    /// Returns no ports if no node is running.
    static Set<Integer> openPorts(Path dataDir) {
        try {
            if (isRunning(dataDir)
                    && CliJson.parse(Files.readString(dataDir.resolve(LISTENERS_FILE)))
                            instanceof Map<?, ?> urls) {
                return urls.values().stream()
                        .map(url -> URI.create(String.valueOf(url)).getPort())
                        .collect(Collectors.toSet());
            }
            return Set.of();
        } catch (IOException | RuntimeException unreadable) {
            return Set.of();
        }
    }
}

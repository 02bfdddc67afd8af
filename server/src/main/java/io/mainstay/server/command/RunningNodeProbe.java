package io.mainstay.server.command;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds out whether a node runs on a data directory, and which ports it has opened.
final class RunningNodeProbe {

    /// A [ReadyFile] in the data directory. It is stale unless the directory is locked.
    static final String LISTENERS_FILE = DataDirectoryValidator.LISTENERS_FILE;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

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
            return isRunning(dataDir)
                    ? ports(CliJson.parse(Files.readString(dataDir.resolve(LISTENERS_FILE))))
                    : Set.of();
        } catch (IOException | RuntimeException unreadable) {
            return Set.of();
        }
    }

    /// Requests the ports of the node at the configured admin port, without credentials.
    ///
    /// @return empty if no node responds; an empty set if it requires credentials
    static Optional<Set<Integer>> requestPorts(NodeConfig config) {
        int port = config.values().intValue("http.port");
        if (port == 0) {
            return Optional.empty();
        }
        try {
            URI server = new URI("http", null, config.bind(), port, null, null, null);
            Object overview = new AdminClient(server, null, null, REQUEST_TIMEOUT).get("/overview");
            return Optional.ofNullable(CliJson.member(overview, "addresses"))
                    .map(RunningNodeProbe::ports);
        } catch (CliException failure) {
            return failure.exitCode() == ExitCode.AUTH && !failure.errorCode().isEmpty()
                    ? Optional.of(Set.of())
                    : Optional.empty();
        } catch (URISyntaxException | IllegalArgumentException notANode) {
            return Optional.empty();
        }
    }

    private static Set<Integer> ports(@Nullable Object addresses) {
        return addresses instanceof Map<?, ?> urls
                ? urls.values().stream()
                        .map(url -> URI.create(String.valueOf(url)).getPort())
                        .collect(Collectors.toSet())
                : Set.of();
    }
}

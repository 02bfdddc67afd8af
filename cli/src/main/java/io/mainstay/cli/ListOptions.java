package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The options `--limit`, `--watch` and `--every` of list commands. A command declares them as a
/// mixin named [#NAME].
public final class ListOptions {

    public static final String NAME = "listing";

    /// Moves the cursor to the top and clears the screen.
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[J";

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Max number of rows, at least 1 (default: all).")
    private @Nullable Integer limit;

    @Option(names = "--watch", description = "Refreshes the output until Ctrl-C.")
    private boolean watch;

    @Option(
            names = "--every",
            paramLabel = "SECONDS",
            description = "Refresh interval of --watch, 1 to 3600 (default: 2).")
    private int everySeconds = 2;

    void validate() {
        if (limit != null && limit < 1) {
            throw new CliException(ExitCode.USAGE, "--limit is " + limit + ", allowed: 1 or more");
        }
        if (everySeconds < 1 || everySeconds > 3_600) {
            throw new CliException(
                    ExitCode.USAGE, "--every is " + everySeconds + ", allowed: 1 to 3600 seconds");
        }
    }

    boolean isWatching() {
        return watch;
    }

    int limit() {
        return limit == null ? Integer.MAX_VALUE : limit;
    }

    /// Returns the response with at most `--limit` entries in `items`.
    @Nullable Object truncate(@Nullable Object response) {
        List<?> items = CliJson.list(response, "items");
        if (items.size() <= limit() || !(response instanceof Map<?, ?> object)) {
            return response;
        }
        Map<Object, @Nullable Object> truncated = new LinkedHashMap<>(object);
        truncated.put("items", items.subList(0, limit()));
        return truncated;
    }

    /// Reruns the command until the process is stopped. After the first success, keeps polling
    /// while the node is unreachable.
    int watch(AdminCommand command, AdminClient client) {
        boolean succeededOnce = false;
        while (true) {
            if (TerminalInfo.isInteractive()) {
                command.out().print(CLEAR_SCREEN);
            } else if (succeededOnce && !command.isJsonOutput()) {
                command.out().println();
            }
            try {
                command.run(client);
                succeededOnce = true;
            } catch (CliException failure) {
                boolean unreachable =
                        failure.exitCode() == ExitCode.CANNOT_CONNECT
                                || failure.exitCode() == ExitCode.TIMEOUT;
                if (!succeededOnce || !unreachable) {
                    throw failure;
                }
                command.out().println(failure.getMessage());
            }
            command.out().flush();
            PollDelay.sleep(everySeconds * 1_000L);
        }
    }
}

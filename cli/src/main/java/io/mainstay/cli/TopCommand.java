package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/// `mainstay top`
@Command(
        name = "top",
        description =
                "Shows a live view of the cluster: health, protocols, the service map's edges and the busiest connections.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay top",
            "  mainstay top --namespace shop --rows 20",
            "  mainstay top --count 1 -o json"
        })
public final class TopCommand extends AdminCommand {

    private static final int MAX_ROWS = 500;
    private static final int MAX_INTERVAL_SECONDS = 3_600;
    private static final String CURSOR_HOME = "\u001b[H";
    private static final String ERASE_LINE_END = "\u001b[K";
    private static final String ERASE_BELOW = "\u001b[J";

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = "--interval",
            paramLabel = "SECONDS",
            description = "Time between updates (default 2).")
    private int intervalSeconds = 2;

    @Option(
            names = "--count",
            paramLabel = "N",
            description =
                    "Exits after this many updates (default: at Ctrl-C on a terminal, otherwise 1).")
    private @Nullable Integer count;

    @Option(
            names = "--rows",
            paramLabel = "N",
            description = "Number of edges and of connections (default 5).")
    private int rows = 5;

    @Override
    protected void prepare() {
        requireRange("--interval", intervalSeconds, MAX_INTERVAL_SECONDS);
        requireRange("--rows", rows, MAX_ROWS);
        requireRange("--count", count == null ? 1 : count, Integer.MAX_VALUE);
    }

    private static void requireRange(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw new CliException(
                    ExitCode.USAGE, "%s is %d, allowed: 1 to %d".formatted(option, value, max));
        }
    }

    @Override
    protected int run(AdminClient client) {
        boolean redraws = TerminalInfo.isInteractive() && !isJsonOutput() && !isQuiet();
        long updates = count != null ? count : redraws ? Long.MAX_VALUE : 1;
        for (long done = 0; done < updates; done++) {
            if (done > 0) {
                PollDelay.sleep(intervalSeconds * 1_000L);
            }
            try {
                Map<String, @Nullable Object> snapshot = read(client);
                if (redraws) {
                    redraw(TopScreen.render(snapshot));
                } else {
                    printResult(snapshot, TopScreen.render(snapshot));
                }
            } catch (CliException failure) {
                // A view that is being watched outlasts a stall or a restart of its node.
                if (done == 0 || count != null || !failure.isRetriable()) {
                    throw failure;
                }
                redraw("Retrying: " + TextTable.printableMessage(failure.getMessage()));
            }
        }
        return ExitCode.OK;
    }

    private Map<String, @Nullable Object> read(AdminClient client) {
        Map<String, @Nullable Object> snapshot = new LinkedHashMap<>();
        Object overview = client.get("/overview");
        snapshot.put("node", CliJson.member(overview, "node"));
        snapshot.put("health", CliJson.member(overview, "health"));
        snapshot.put("protocols", client.get("/traffic/protocols?sort=requestRate&reverse=true"));
        snapshot.put("map", client.get("/traffic/map?limit=" + rows));
        snapshot.put(
                "connections",
                client.get(
                        "/traffic/connections?sort=requestRate&reverse=true&page=1&pageSize="
                                + rows));
        return snapshot;
    }

    /// Overwrites the screen instead of clearing it, which would flicker.
    private void redraw(String screen) {
        out().print(
                        screen.lines()
                                .map(line -> line + ERASE_LINE_END + "\n")
                                .collect(Collectors.joining("", CURSOR_HOME, ERASE_BELOW)));
        out().flush();
    }
}

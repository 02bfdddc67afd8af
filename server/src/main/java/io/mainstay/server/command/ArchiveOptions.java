package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.archive.RestoreWindow;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.archive.ArchiveStore;
import io.mainstay.server.archive.PromotionMarkers;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.RestoreVerifier;
import io.mainstay.server.standby.ArchiveRestorer;
import io.mainstay.server.standby.ArchiveShare;
import io.mainstay.server.standby.Standby;
import io.mainstay.server.standby.StandbyFollower;
import io.mainstay.server.standby.StandbyState;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.io.IOException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The options of `mainstay restore` that read the log archive, and their actions.
final class ArchiveOptions {

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description =
                    "Restores the log archive's last restore point at or before this time, such as 2027-01-09T14:30:00+01:00, or 'latest'.")
    private @Nullable String until;

    @Option(
            names = "--follow",
            description =
                    "Runs a standby: keeps applying the log archive, and serves after 'mainstay promote'.")
    boolean follows;

    @Option(names = "--list", description = "Shows the times that the log archive can restore.")
    boolean lists;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "Cluster whose log archive is read, if several share the place.")
    @Nullable String cluster;

    int selectedCount() {
        return (until == null ? 0 : 1) + (follows ? 1 : 0) + (lists ? 1 : 0);
    }

    boolean isSelected() {
        return selectedCount() > 0;
    }

    void restore(NodeConfig config, ArchiveShare share, boolean isDrill, RestoreReport report)
            throws IOException {
        BackupRestorer.requireUnused(config.dataDir());
        ArchivePoint point = restoreInto(config, share, isDrill);
        if (share.isWhole()) {
            report.verifyAndPrint(config, describe(point, share), fields(point, share));
        } else {
            report.printPart(
                    config,
                    share.isFirst(),
                    describe(point, share),
                    fields(point, share),
                    RestoreReport.verifyPart(config));
        }
    }

    /// Only a restore reveals whether the objects fit together.
    void check(ConfigOptions options, ArchiveShare share, RestoreReport report) throws IOException {
        try (TemporaryDirectory trial = TemporaryDirectory.create("mainstay-check")) {
            NodeConfig config = options.loadFor(trial.path());
            ArchivePoint point = restoreInto(config, share, share.isWhole());
            RestoreReport.requirePresent(
                    config,
                    share.isWhole()
                            ? RestoreVerifier.verify(config).evictedSegments()
                            : RestoreReport.verifyPart(config),
                    true);
            report.print(
                    fields(point, share), "The archive is complete for " + describe(point, share));
        }
    }

    private ArchivePoint restoreInto(NodeConfig config, ArchiveShare share, boolean isDrill)
            throws IOException {
        Instant time = parseTime();
        try (ArchiveStore store = ArchiveStore.open(config.values())) {
            LogArchive archive = store.select(cluster);
            RestoreWindow window = new RestoreWindow(archive);
            ArchivePoint point = time == null ? window.latest() : window.at(time);
            ArchiveRestorer.restore(config, archive, share, point, isDrill);
            return point;
        }
    }

    /// Returns null for the newest restore point.
    private @Nullable Instant parseTime() {
        String text = String.valueOf(until).strip();
        try {
            return text.equalsIgnoreCase("latest")
                    ? null
                    : OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
        } catch (DateTimeParseException e) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--until must be 'latest', or a time with its zone, such as 2027-01-09T14:30:00Z or 2027-01-09T15:30:00+01:00, not '%s'"
                            .formatted(until),
                    e);
        }
    }

    static String describe(ArchivePoint point, ArchiveShare share) {
        return "%scluster %s as of %s"
                .formatted(
                        share.isWhole() ? "" : "part %s of ".formatted(label(share)),
                        point.cluster(),
                        timeOf(point));
    }

    private static String label(ArchiveShare share) {
        return share.number() + "/" + share.count();
    }

    static Instant timeOf(ArchivePoint point) {
        return Instant.ofEpochMilli(point.cut().timeMs());
    }

    static Map<String, Object> fields(ArchivePoint point, ArchiveShare share) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cluster", point.cluster());
        fields.put("restorePoint", timeOf(point).toString());
        if (!share.isWhole()) {
            fields.put("part", label(share));
        }
        if (!point.cut().warning().isEmpty()) {
            fields.put("warning", point.cut().warning() + ".");
        }
        return fields;
    }

    /// Does nothing if the directory is that standby already.
    void createStandby(NodeConfig config, ArchiveShare share) throws IOException {
        PreflightChecks.requireAbleToServe(config, false);
        if (standbyIn(config) instanceof StandbyState state) {
            if (!state.share().equals(share)
                    || (cluster != null && !cluster.equals(state.cluster()))) {
                throw new IOException(
                        "%s is already a standby, with part %s of cluster %s: choose an empty directory with --data"
                                .formatted(
                                        config.dataDir(), label(state.share()), state.cluster()));
            }
            return;
        }
        BackupRestorer.requireUnused(config.dataDir());
        try (ArchiveStore store = ArchiveStore.open(config.values())) {
            Standby.create(config, store.select(cluster), share);
        }
    }

    private static @Nullable StandbyState standbyIn(NodeConfig config) throws IOException {
        return StandbyFollower.isStandby(config.dataDir())
                ? StandbyState.read(RealPlatform.at(config.dataDir()).disk())
                : null;
    }

    void list(NodeConfig config, RestoreReport report) throws IOException {
        List<Object> archives = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        StandbyState standby = standbyIn(config);
        IOException failure = null;
        try (ArchiveStore store = ArchiveStore.open(config.values())) {
            for (String id :
                    cluster == null ? store.clusters() : List.of(store.select(cluster).cluster())) {
                archives.add(describeArchive(store.of(id), lines));
            }
        } catch (IOException e) {
            if (standby == null) {
                throw e;
            }
            // The standby's position decides on a promotion without the archive.
            failure = e;
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("archives", archives);
        if (standby instanceof StandbyState state && state.point() instanceof ArchivePoint point) {
            fields.put("standby", fields(point, state.share()));
            lines.add(
                    "The standby in %s has %s."
                            .formatted(config.dataDir(), describe(point, state.share())));
        }
        report.print(fields, String.join(System.lineSeparator(), lines));
        if (failure != null) {
            throw failure;
        }
    }

    private static Map<String, Object> describeArchive(LogArchive archive, List<String> lines)
            throws IOException {
        List<RestoreWindow.Range> ranges = new RestoreWindow(archive).ranges();
        boolean isReplaced = new PromotionMarkers(archive).outcome() != null;
        lines.add("Cluster " + archive.cluster() + (isReplaced ? ", replaced by a standby" : ""));
        List<Object> windows = new ArrayList<>();
        for (RestoreWindow.Range range : ranges) {
            lines.add("  %s (%,d restore points)".formatted(range, range.points()));
            Map<String, Object> window = new LinkedHashMap<>();
            window.put("from", range.from().toString());
            window.put("to", range.to().toString());
            window.put("restorePoints", range.points());
            windows.add(window);
        }
        if (ranges.isEmpty()) {
            lines.add("  no restore point yet");
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cluster", archive.cluster());
        fields.put("replaced", isReplaced);
        fields.put("windows", windows);
        return fields;
    }
}

package io.mainstay.server.command;

import io.mainstay.cli.AdminCommand.OutputFormat;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.backup.BackupShare;
import io.mainstay.server.backup.ObjectStoreBackups;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.LoggingSetup;
import io.mainstay.server.node.RestoreVerifier;
import io.mainstay.server.objectstore.ObjectStoreSettings;
import io.mainstay.server.objectstore.S3ObjectStore;
import io.mainstay.server.standby.ArchiveShare;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/// `mainstay restore`
@Command(
        name = "restore",
        description =
                "Creates the data directory of a new node from a backup or the log archive, and verifies it with a trial start. Never overwrites existing data.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay restore mainstay.backup --data /srv/mainstay",
            "  sudo -u mainstay mainstay restore /backups/mainstay.backup --config /etc/mainstay/mainstay.yaml",
            "  mainstay restore mainstay.backup --part 2/5    restore the share of the second of five nodes",
            "  mainstay restore --check mainstay.backup       verify the backup without restoring it",
            "  mainstay restore --list                        show the restore window of the log archive",
            "  mainstay restore --until 2027-01-09T14:30:00Z --drill --data /srv/rescue",
            "  mainstay restore --follow --data /srv/standby  run a standby",
            "",
            "The restored node belongs to a new cluster: clients start over with it, and changes made after the backup are lost."
        })
public final class RestoreCommand implements Callable<Integer> {

    private static final int BUFFER_BYTES = 1 << 20;

    private final NodeStarter starter;

    @Mixin private ConfigOptions options = new ConfigOptions();

    @Parameters(
            paramLabel = "FILE",
            arity = "0..1",
            description = "Backup file created by 'mainstay backup'.")
    private Path file = Path.of("");

    @Mixin private ArchiveOptions archive = new ArchiveOptions();

    @Option(
            names = "--drill",
            description =
                    "Creates a node that can run beside the original: it takes free ports, and makes no outgoing calls.")
    private boolean isDrill;

    @Option(
            names = "--check",
            description =
                    "Only verifies that the backup is complete, with its objects of tiered storage.")
    private boolean check;

    @Option(
            names = "--from-object-store",
            description =
                    "Reads the backup from the configured object store; FILE is its key, CLUSTER/backups/NAME.")
    private boolean fromObjectStore;

    @Option(
            names = "--part",
            paramLabel = "K/N",
            description =
                    "Restores or checks only the share of node K of N new nodes. The other nodes join the one with part 1.")
    private @Nullable String part;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORM",
            defaultValue = "table",
            description = "Output format: ${COMPLETION-CANDIDATES} (default table).")
    private OutputFormat format = OutputFormat.TABLE;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    public RestoreCommand(NodeStarter starter) {
        this.starter = starter;
    }

    @Override
    public Integer call() {
        // Failures are reported in the command's error message, not in the log.
        LoggingSetup.configure(false, "error");
        String name = file.toString();
        PartOption selected = part == null ? null : PartOption.parse(part);
        requireOneSource();
        if (archive.isSelected()) {
            return restoreFromArchive(selected);
        }
        if (!fromObjectStore && Files.isDirectory(file)) {
            throw new CliException(ExitCode.FAILED, name + " is a directory, not a backup file");
        }
        if (selected != null
                && !fromObjectStore
                && Files.exists(file)
                && !Files.isRegularFile(file)) {
            throw new CliException(
                    ExitCode.FAILED, name + " is not a regular file, and --part reads it twice");
        }
        try (S3ObjectStore store = fromObjectStore ? openObjectStore() : null;
                InputStream backup = open(store)) {
            if (selected != null && check) {
                checkPart(
                        store, BackupShare.scan(backup, name, selected.number(), selected.count()));
            } else if (selected != null) {
                NodeConfig config = options.load();
                BackupRestorer.requireUnused(config.dataDir());
                restorePart(
                        config,
                        store,
                        BackupShare.scan(backup, name, selected.number(), selected.count()));
            } else if (check) {
                BackupHeader header = BackupRestorer.verify(backup, name);
                if (mayBeTiered(header)) {
                    checkTieredObjects(store);
                }
                report().print(
                                fields(header),
                                "%s is complete: %s".formatted(name, describe(header)));
            } else {
                NodeConfig config = options.load();
                BackupHeader header =
                        BackupRestorer.restoreInto(config.dataDir(), backup, name, isDrill);
                report().verifyAndPrint(config, describe(header), fields(header));
            }
            return ExitCode.OK;
        } catch (NoSuchFileException missing) {
            throw new CliException(ExitCode.NOT_FOUND, "File not found: " + name, missing);
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
    }

    private void requireOneSource() {
        boolean hasFile = !file.toString().isEmpty();
        if ((hasFile ? 1 : 0) + archive.selectedCount() != 1) {
            throw new CliException(
                    ExitCode.USAGE, "Give exactly one of FILE, --until, --follow and --list");
        }
        rejectIf(fromObjectStore && !hasFile, "--from-object-store requires FILE");
        rejectIf(archive.cluster != null && hasFile, "--cluster cannot be used with FILE");
        rejectIf(
                isDrill && (part != null || check),
                "--drill cannot be used with --part or --check");
        rejectIf(
                (archive.follows || archive.lists) && (isDrill || check),
                "--drill and --check require FILE or --until");
        rejectIf(archive.lists && part != null, "--part cannot be used with --list");
    }

    private static void rejectIf(boolean isWrong, String message) {
        if (isWrong) {
            throw new CliException(ExitCode.USAGE, message);
        }
    }

    private int restoreFromArchive(@Nullable PartOption selected) {
        ArchiveShare share =
                selected == null
                        ? ArchiveShare.ALL
                        : new ArchiveShare(selected.number(), selected.count());
        try {
            if (archive.lists) {
                archive.list(options.load(), report());
            } else if (archive.follows) {
                archive.createStandby(options.load(), share);
                return new StartCommand(starter, options, spec).call();
            } else if (check) {
                archive.check(options, share, report());
            } else {
                archive.restore(options.load(), share, isDrill, report());
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
    }

    private boolean mayBeTiered(BackupHeader header) {
        // Release 0.3.0 did not mark such backups.
        return header.tiered()
                || (header.version().startsWith("0.3.")
                        && ObjectStoreSettings.isConfigured(options.resolve()));
    }

    private void checkPart(@Nullable S3ObjectStore store, BackupShare share) throws IOException {
        if (mayBeTiered(share.header())) {
            try (TemporaryDirectory trial = TemporaryDirectory.create("mainstay-check")) {
                NodeConfig config = options.loadFor(trial.path());
                RestoreReport.requirePresent(config, writeAndVerify(config, store, share), true);
            }
        }
        report().print(fields(share), "%s is complete for %s".formatted(file, describe(share)));
    }

    private void restorePart(NodeConfig config, @Nullable S3ObjectStore store, BackupShare share)
            throws IOException {
        List<RemoteSegment> segments = writeAndVerify(config, store, share);
        report().printPart(
                        config, share.part().isFirst(), describe(share), fields(share), segments);
    }

    /// Returns the part's segments that are only in the object store.
    private List<RemoteSegment> writeAndVerify(
            NodeConfig config, @Nullable S3ObjectStore store, BackupShare share)
            throws IOException {
        try (InputStream backup = open(store)) {
            BackupRestorer.restorePart(config.dataDir(), backup, file.toString(), share);
        }
        return RestoreReport.verifyPart(config);
    }

    private InputStream open(@Nullable S3ObjectStore store) throws IOException {
        return store == null
                ? new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)
                : ObjectStoreBackups.open(RestoreReport.retrying(store), file.toString());
    }

    /// Only a trial start reveals the objects, because the catalogs are in snapshots and logs.
    private void checkTieredObjects(@Nullable S3ObjectStore source) throws IOException {
        try (TemporaryDirectory trial = TemporaryDirectory.create("mainstay-check");
                InputStream backup = open(source)) {
            NodeConfig config = options.loadFor(trial.path());
            BackupRestorer.restoreInto(trial.path(), backup, file.toString(), true);
            RestoreReport.requirePresent(
                    config, RestoreVerifier.verify(config).evictedSegments(), true);
        }
    }

    private S3ObjectStore openObjectStore() throws IOException {
        return ObjectStoreSettings.open(options.load().values())
                .orElseThrow(
                        () ->
                                new IOException(
                                        "--from-object-store requires the setting object-store.endpoint"));
    }

    private static String describe(BackupHeader header) {
        return "%s as of %s".formatted(header.node(), header.createdAt());
    }

    private static String describe(BackupShare share) {
        return "part %s of %s: %,d raft groups, %,d MB"
                .formatted(
                        share.part().label(),
                        describe(share.header()),
                        share.placedGroups().size(),
                        Math.ceilDiv(share.bytes(), 1_000_000));
    }

    private static Map<String, Object> fields(BackupShare share) {
        Map<String, Object> fields = fields(share.header());
        fields.put("part", share.part().label());
        fields.put("groups", share.placedGroups());
        fields.put("bytes", share.bytes());
        return fields;
    }

    private static Map<String, Object> fields(BackupHeader header) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", header.node());
        fields.put("made", header.createdAt());
        fields.put("version", header.version());
        fields.put("cluster", header.cluster());
        if (!header.warning().isEmpty()) {
            fields.put("warning", header.warning());
        }
        return fields;
    }

    private RestoreReport report() {
        return new RestoreReport(Objects.requireNonNull(spec).commandLine(), format);
    }
}

package io.mainstay.server.command;

import io.mainstay.cli.AdminCommand.OutputFormat;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.common.backup.BackupHeader;
import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.real.SystemClock;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.server.backup.BackupShare;
import io.mainstay.server.backup.ObjectStoreBackups;
import io.mainstay.server.backup.TieredObjectsCheck;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.LoggingSetup;
import io.mainstay.server.node.PartVerifier;
import io.mainstay.server.node.RestoreVerifier;
import io.mainstay.server.objectstore.ObjectStoreSettings;
import io.mainstay.server.objectstore.RetryingObjectStore;
import io.mainstay.server.objectstore.S3ObjectStore;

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
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/// `mainstay restore`
@Command(
        name = "restore",
        description =
                "Creates the data directory of a new node from a backup, and verifies it with a trial start. Never overwrites existing data.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay restore mainstay.backup --data /srv/mainstay",
            "  sudo -u mainstay mainstay restore /backups/mainstay.backup --config /etc/mainstay/mainstay.yaml",
            "  mainstay restore mainstay.backup --part 2/5    restore the share of the second of five nodes",
            "  mainstay restore --check mainstay.backup       verify the backup without restoring it",
            "",
            "The restored node belongs to a new cluster: clients start over with it, and changes made after the backup are lost."
        })
public final class RestoreCommand implements Callable<Integer> {

    private static final int BUFFER_BYTES = 1 << 20;

    @Mixin private ConfigOptions options = new ConfigOptions();

    @Parameters(paramLabel = "FILE", description = "Backup file created by 'mainstay backup'.")
    private Path file = Path.of("");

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

    @Override
    public Integer call() {
        // Failures are reported in the command's error message, not in the log.
        LoggingSetup.configure(false, "error");
        String name = file.toString();
        PartOption selected = part == null ? null : PartOption.parse(part);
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
                print(fields(header), "%s is complete: %s".formatted(name, describe(header)));
            } else {
                NodeConfig config = options.load();
                BackupHeader header = BackupRestorer.restoreInto(config.dataDir(), backup, name);
                verifyAndReport(config, header);
            }
            return ExitCode.OK;
        } catch (NoSuchFileException missing) {
            throw new CliException(ExitCode.NOT_FOUND, "File not found: " + name, missing);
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
                requirePresent(config, writeAndVerify(config, store, share), true);
            }
        }
        print(fields(share), "%s is complete for %s".formatted(file, describe(share)));
    }

    private void restorePart(NodeConfig config, @Nullable S3ObjectStore store, BackupShare share)
            throws IOException {
        Map<String, Object> fields = fields(share);
        warnOfMissingObjects(config, share.header(), writeAndVerify(config, store, share), fields);
        fields.put("data", config.dataDir().toString());
        String next =
                share.part().isFirst()
                        ? "Start this node, and run 'mainstay cluster invite' once for each other part."
                        : "Start this node with the command that 'mainstay cluster invite' prints at the node with part 1.";
        print(
                fields,
                "%s now contains %s.%n%s%nUndecided transactions and due one-time jobs are parked: see 'mainstay status'. The others then call your real services, unless every node has --pause-outgoing-calls."
                        .formatted(config.dataDir(), describe(share), next));
    }

    /// Returns the part's segments that are only in the object store.
    private List<RemoteSegment> writeAndVerify(
            NodeConfig config, @Nullable S3ObjectStore store, BackupShare share)
            throws IOException {
        try (InputStream backup = open(store)) {
            BackupRestorer.restorePart(config.dataDir(), backup, file.toString(), share);
        }
        try {
            return PartVerifier.verify(config);
        } catch (IOException e) {
            throw new IOException(
                    "The part was restored, but a node cannot start on it: " + e.getMessage(), e);
        }
    }

    private InputStream open(@Nullable S3ObjectStore store) throws IOException {
        return store == null
                ? new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)
                : ObjectStoreBackups.open(retrying(store), file.toString());
    }

    private static ObjectStore retrying(ObjectStore store) {
        return new RetryingObjectStore(
                store, new SystemClock(), new SplittableRandom(), TimeUnit.MILLISECONDS::sleep);
    }

    /// Only a trial start reveals the objects, because the catalogs are in snapshots and logs.
    private void checkTieredObjects(@Nullable S3ObjectStore source) throws IOException {
        try (TemporaryDirectory trial = TemporaryDirectory.create("mainstay-check");
                InputStream backup = open(source)) {
            NodeConfig config = options.loadFor(trial.path());
            BackupRestorer.restoreInto(trial.path(), backup, file.toString());
            requirePresent(config, RestoreVerifier.verify(config).evictedSegments(), true);
        }
    }

    private static void requirePresent(
            NodeConfig config, List<RemoteSegment> segments, boolean readsContent)
            throws IOException {
        try (S3ObjectStore store = ObjectStoreSettings.open(config.values()).orElse(null)) {
            TieredObjectsCheck.requirePresent(
                    store == null ? null : retrying(store), segments, readsContent);
        }
    }

    private S3ObjectStore openObjectStore() throws IOException {
        return ObjectStoreSettings.open(options.load().values())
                .orElseThrow(
                        () ->
                                new IOException(
                                        "--from-object-store requires the setting object-store.endpoint"));
    }

    private void verifyAndReport(NodeConfig config, BackupHeader header) {
        RestoreVerifier.Contents contents;
        try {
            contents = RestoreVerifier.verify(config);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "The backup was restored, but a node cannot start on it: " + e.getMessage(),
                    e);
        }
        Map<String, Object> fields = fields(header);
        warnOfMissingObjects(config, header, contents.evictedSegments(), fields);
        fields.put("data", config.dataDir().toString());
        fields.put("newCluster", contents.cluster());
        fields.put("queues", contents.queues());
        fields.put("messages", contents.messages());
        fields.put("services", contents.services());
        fields.put("instances", contents.instances());
        fields.put("users", contents.users());
        fields.put("topics", contents.topics());
        fields.put("openTransactions", contents.openTransactions());
        fields.put("jobs", contents.jobs());
        print(
                fields,
                "%s now contains %s: %,d queues with %,d messages, %,d services with %,d instances, %,d users, %,d topics.%s"
                        .formatted(
                                config.dataDir(),
                                describe(header),
                                contents.queues(),
                                contents.messages(),
                                contents.services(),
                                contents.instances(),
                                contents.users(),
                                contents.topics(),
                                resumeNotice(config, contents)));
    }

    private static void warnOfMissingObjects(
            NodeConfig config,
            BackupHeader header,
            List<RemoteSegment> segments,
            Map<String, Object> fields) {
        try {
            requirePresent(config, segments, false);
        } catch (IOException e) {
            fields.put(
                    "warning",
                    ("%s The backup was restored, but its tiered messages cannot be read without their objects. %s"
                                    .formatted(header.warning(), e.getMessage()))
                            .strip());
        }
    }

    private static String resumeNotice(NodeConfig config, RestoreVerifier.Contents contents) {
        if (contents.openTransactions() == 0 && contents.jobs() == 0) {
            return "";
        }
        return ("%nIt has %,d open transactions and %,d jobs. Undecided transactions and due one-time jobs are parked: see 'mainstay status'. The others call your real services once the node starts."
                        + " If the original node is still running, or to inspect the data first:%n"
                        + "  mainstay start --data %s --pause-outgoing-calls")
                .formatted(contents.openTransactions(), contents.jobs(), config.dataDir());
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

    private void print(Map<String, Object> fields, String message) {
        CommandSpec present = spec;
        if (present != null) {
            present.commandLine()
                    .getOut()
                    .println(format == OutputFormat.JSON ? CliJson.write(fields) : message);
            present.commandLine().getOut().flush();
            if (fields.get("warning") instanceof String warning) {
                present.commandLine().getErr().println("mainstay: " + warning);
                present.commandLine().getErr().flush();
            }
        }
    }
}

package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay znode import`
@Command(
        name = "import",
        description = {
            "Copies the tree of a ZooKeeper with its ACLs, versions, sequence counters, zxids and timestamps, and verifies the copy. Ephemeral znodes are skipped: their clients recreate them.",
            "Znodes that exist here are overwritten. Nothing is changed in the source."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay znode import --data-dir /var/lib/zookeeper",
            "  mainstay znode import localhost:2182",
            "  mainstay znode import zookeeper.example.com:2181 --path /config --auth admin:secret"
        })
final class ImportZnodesCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    private static final int PORT = 2181;
    private static final int PROBLEMS_SHOWN = 10;

    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "HOST:PORT",
            description = "Address of a running ZooKeeper.")
    private @Nullable String from;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description =
                    "Reads the dataDir of a stopped ZooKeeper instead. Needs no credentials, and keeps containers and TTLs.")
    private @Nullable Path dataDir;

    @Option(
            names = "--data-log-dir",
            paramLabel = "DIR",
            description = "ZooKeeper's dataLogDir, if it differs from its dataDir.")
    private @Nullable Path logDir;

    @Option(names = "--path", paramLabel = "PATH", description = "Imports only this subtree.")
    private String path = "/";

    @Option(
            names = "--auth",
            paramLabel = "NAME:PASSWORD",
            description = "Digest credentials for the running ZooKeeper.")
    private @Nullable String auth;

    @Option(
            names = "--allow-writers",
            description =
                    "Imports even while clients write to the running ZooKeeper. The result may be inconsistent: use it for trial runs.")
    private boolean allowWriters;

    @Option(
            names = "--prune",
            description =
                    "Deletes znodes within the imported subtrees that the source does not have.")
    private boolean prune;

    @Option(
            names = "--merge",
            description =
                    "Keeps znodes within the imported subtrees that the source does not have.")
    private boolean merge;

    @Override
    protected int run(AdminClient client) {
        checkOptions();
        Map<Path, FileTime> logTimes = logTimes();
        ZnodeImportSource source = readSource();
        ZnodeUploader upload = new ZnodeUploader(client, znodes, source);
        failOn(upload.plan(), ExitCode.FAILED, "nothing was imported");
        if (!prune && !merge) {
            failOn(
                    upload.leftovers(),
                    ExitCode.CONFLICT,
                    "nothing was imported: these znodes exist here but not in the source. Pass --prune to delete them, or --merge to keep them");
        }
        upload.begin();
        try {
            if (prune) {
                upload.deleteLeftovers();
            }
            upload.write();
            failOn(
                    upload.verify(),
                    ExitCode.FAILED,
                    "verification failed; is a client writing to this node?");
            if (!logTimes.equals(logTimes())) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "the transaction logs changed during the import. Stop ZooKeeper, or pass --allow-writers for a trial run");
            }
            upload.enableExpiry();
        } catch (CliException e) {
            throw new CliException(
                    e.exitCode(),
                    "the import is incomplete; run it again before you start applications: "
                            + e.getMessage(),
                    e);
        }
        report(source, prune ? upload.leftovers().size() : 0);
        return ExitCode.OK;
    }

    private void checkOptions() {
        require((from == null) != (dataDir == null), "specify either HOST:PORT or --data-dir");
        require(logDir == null || dataDir != null, "--data-log-dir requires --data-dir");
        require(from != null || auth == null, "--auth requires HOST:PORT");
        require(!prune || !merge, "--prune and --merge are mutually exclusive");
        require(
                path.equals("/") || (path.startsWith("/") && !path.endsWith("/")),
                "--path must look like /name/name");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new CliException(ExitCode.USAGE, message);
        }
    }

    private ZnodeImportSource readSource() {
        try {
            return dataDir == null
                    ? readServer(String.valueOf(from))
                    : ZooKeeperDataDirReader.read(dataDir, logDir == null ? dataDir : logDir, path);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "nothing was imported from %s: %s"
                            .formatted(dataDir == null ? from : dataDir, e.getMessage()),
                    e);
        }
    }

    /// Empty unless the source is a directory that must not change.
    private Map<Path, FileTime> logTimes() {
        if (dataDir == null || allowWriters) {
            return Map.of();
        }
        try {
            return ZooKeeperDataDirReader.logTimes(logDir == null ? dataDir : logDir);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED, "cannot list the transaction logs: " + e.getMessage(), e);
        }
    }

    private ZnodeImportSource readServer(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        try (ZooKeeperServerReader server =
                new ZooKeeperServerReader(
                        host, colon < 0 ? PORT : parsePort(address.substring(colon + 1)))) {
            if (auth != null) {
                server.authenticate(auth);
            }
            ZnodeImportSource tree = server.read(path);
            if (!allowWriters) {
                failOn(
                        changes(tree, server.read(path)),
                        ExitCode.CONFLICT,
                        "nothing was imported: the source changed while it was read. Stop its clients, or pass --allow-writers for a trial run");
            }
            tree.warn(
                    "a running ZooKeeper does not reveal containers and TTLs, so such znodes are persistent here; --data-dir keeps them");
            return tree;
        }
    }

    /// Paths that differ between two reads. `pzxid` is ignored: it changes when the ephemeral
    /// znodes of stopped clients expire.
    private static List<String> changes(ZnodeImportSource first, ZnodeImportSource second) {
        List<String> changed = new ArrayList<>();
        for (ZnodeRecord before : first.all()) {
            ZnodeRecord after = second.byPath().remove(before.path);
            if (after == null
                    || before.difference(after) != null
                    || before.childrenCreated != after.childrenCreated) {
                changed.add(before.path);
            }
        }
        changed.addAll(second.byPath().keySet());
        return changed;
    }

    private static int parsePort(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException cause) {
            throw new CliException(ExitCode.USAGE, "'" + text + "' is not a valid port", cause);
        }
    }

    private static void failOn(List<String> problems, int exitCode, String summary) {
        if (problems.isEmpty()) {
            return;
        }
        StringBuilder message = new StringBuilder(summary);
        problems.stream()
                .limit(PROBLEMS_SHOWN)
                .forEach(problem -> message.append("\n  ").append(TextTable.text(problem)));
        if (problems.size() > PROBLEMS_SHOWN) {
            message.append("\n  and %,d more".formatted(problems.size() - PROBLEMS_SHOWN));
        }
        throw new CliException(exitCode, message.toString());
    }

    private void report(ZnodeImportSource source, int pruned) {
        if (!isQuiet()) {
            source.warnings().forEach(warning -> err().println("mainstay: " + warning));
            err().flush();
        }
        Map<String, Object> result = new LinkedHashMap<>();
        result.put("copied", source.all().size());
        result.put("leftOut", source.ephemerals());
        result.put("pruned", pruned);
        result.put("zxid", source.zxid());
        printResult(
                result,
                "copied and verified %s up to zxid 0x%x; skipped %s%s"
                        .formatted(
                                QuantityFormatter.plural(source.all().size(), "znode"),
                                source.zxid(),
                                QuantityFormatter.plural(source.ephemerals(), "ephemeral znode"),
                                prune
                                        ? "; deleted " + QuantityFormatter.plural(pruned, "znode")
                                        : ""));
    }
}

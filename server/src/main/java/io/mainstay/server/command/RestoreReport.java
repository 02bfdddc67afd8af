package io.mainstay.server.command;

import io.mainstay.cli.AdminCommand.OutputFormat;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.real.SystemClock;
import io.mainstay.server.backup.TieredObjectsCheck;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.directory.DrillMarker;
import io.mainstay.server.node.PartVerifier;
import io.mainstay.server.node.RestoreVerifier;
import io.mainstay.server.objectstore.ObjectStoreSettings;
import io.mainstay.server.objectstore.RetryingObjectStore;
import io.mainstay.server.objectstore.S3ObjectStore;

import picocli.CommandLine;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Verifies a restored data directory, and prints the result of `restore` or `promote`.
record RestoreReport(CommandLine command, OutputFormat format) {

    /// @param source names what was restored
    /// @param fields describe it in the JSON output; may have a `warning`
    void verifyAndPrint(NodeConfig config, String source, Map<String, Object> fields) {
        RestoreVerifier.Contents contents;
        try {
            contents = RestoreVerifier.verify(config);
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.FAILED,
                    "The backup was restored, but a node cannot start on it: " + e.getMessage(),
                    e);
        }
        warnOfMissingObjects(config, contents.evictedSegments(), fields);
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
                                source,
                                contents.queues(),
                                contents.messages(),
                                contents.services(),
                                contents.instances(),
                                contents.users(),
                                contents.topics(),
                                resumeNotice(config, contents)));
    }

    static void warnOfMissingObjects(
            NodeConfig config, List<RemoteSegment> segments, Map<String, Object> fields) {
        try {
            requirePresent(config, segments, false);
        } catch (IOException e) {
            fields.put(
                    "warning",
                    ("%s The backup was restored, but its tiered messages cannot be read without their objects. %s"
                                    .formatted(fields.getOrDefault("warning", ""), e.getMessage()))
                            .strip());
        }
    }

    private static String resumeNotice(NodeConfig config, RestoreVerifier.Contents contents) {
        if (DrillMarker.exists(config.dataDir())) {
            return "%nIt is a drill. Start it with the same configuration: mainstay start --data %s"
                    .formatted(config.dataDir());
        }
        if (contents.openTransactions() == 0 && contents.jobs() == 0) {
            return "";
        }
        return ("%nIt has %,d open transactions and %,d jobs. Undecided transactions and due one-time jobs are parked: see 'mainstay status'. The others call your real services once the node starts."
                        + " If the original node is still running, restore with --drill instead.")
                .formatted(contents.openTransactions(), contents.jobs());
    }

    /// Returns the part's segments that are only in the object store.
    static List<RemoteSegment> verifyPart(NodeConfig config) throws IOException {
        try {
            return PartVerifier.verify(config);
        } catch (IOException e) {
            throw new IOException(
                    "The part was restored, but a node cannot start on it: " + e.getMessage(), e);
        }
    }

    void printPart(
            NodeConfig config,
            boolean isFirst,
            String source,
            Map<String, Object> fields,
            List<RemoteSegment> segments) {
        warnOfMissingObjects(config, segments, fields);
        fields.put("data", config.dataDir().toString());
        String next =
                isFirst
                        ? "Start this node, and run 'mainstay cluster invite' once for each other part."
                        : "Start this node with the command that 'mainstay cluster invite' prints at the node with part 1.";
        print(
                fields,
                "%s now contains %s.%n%s%nUndecided transactions and due one-time jobs are parked: see 'mainstay status'. The others then call your real services, unless every node has --pause-outgoing-calls."
                        .formatted(config.dataDir(), source, next));
    }

    static void requirePresent(
            NodeConfig config, List<RemoteSegment> segments, boolean readsContent)
            throws IOException {
        try (S3ObjectStore store = ObjectStoreSettings.open(config.values()).orElse(null)) {
            TieredObjectsCheck.requirePresent(
                    store == null ? null : retrying(store), segments, readsContent);
        }
    }

    static ObjectStore retrying(ObjectStore store) {
        return new RetryingObjectStore(
                store, new SystemClock(), new SplittableRandom(), TimeUnit.MILLISECONDS::sleep);
    }

    void print(Map<String, Object> fields, String message) {
        command.getOut().println(format == OutputFormat.JSON ? CliJson.write(fields) : message);
        command.getOut().flush();
        if (fields.get("warning") instanceof String warning) {
            printNotice("mainstay: " + warning);
        }
    }

    void printNotice(String line) {
        command.getErr().println(line);
        command.getErr().flush();
    }
}

package io.mainstay.server.command;

import io.mainstay.cli.AdminCommand.OutputFormat;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.kernel.group.segment.SegmentDirectory;
import io.mainstay.kernel.journal.Journal.CorruptJournalException;
import io.mainstay.kernel.journal.JournalVerifier;
import io.mainstay.kernel.journal.VerifyReport;
import io.mainstay.platform.Disk;
import io.mainstay.platform.real.FileDisk;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// `mainstay journal`: inspects the journal of a stopped node. Read-only.
@Command(
        name = "journal",
        description = "Inspects the journal of a stopped node (read-only).",
        subcommands = {JournalCommand.Verify.class, JournalCommand.Stats.class},
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay journal verify --data mainstay-data",
            "  mainstay journal stats --data mainstay-data -o json"
        })
public final class JournalCommand {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    /// Builds the error for a corrupt journal. Shared by all commands that open a journal.
    static CliException corruptJournalError(CorruptJournalException corrupt, NodeConfig config) {
        return new CliException(
                ExitCode.FAILED,
                corrupt.getMessage()
                        + ". 'mainstay journal verify --data "
                        + config.dataDir()
                        + "' lists all corrupt ranges.",
                corrupt);
    }

    /// Base class of the subcommands that read the journal of one data directory.
    abstract static class JournalSubcommand implements Callable<Integer> {

        @Option(
                names = "--data",
                paramLabel = "DIR",
                defaultValue = "mainstay-data",
                description = "The node's data directory (default mainstay-data).")
        private Path data = Path.of("mainstay-data");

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
        public final Integer call() {
            if (!Files.isDirectory(data)) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "Data directory "
                                + data
                                + " does not exist: pass the same --data as for 'mainstay start'.");
            }
            try {
                VerifyReport report = inspect(new FileDisk(data));
                CommandSpec present = spec;
                if (present != null) {
                    PrintWriter out = present.commandLine().getOut();
                    if (format == OutputFormat.JSON) {
                        out.println(CliJson.write(toJson(report)));
                    } else {
                        print(report, out);
                    }
                    out.flush();
                }
                return report.isIntact() ? ExitCode.OK : ExitCode.FAILED;
            } catch (IOException e) {
                throw new CliException(
                        ExitCode.FAILED, "Cannot read the journal: " + e.getMessage(), e);
            }
        }

        VerifyReport inspect(Disk disk) throws IOException {
            return JournalVerifier.verify(disk);
        }

        abstract void print(VerifyReport report, PrintWriter out);

        private static Map<String, Object> toJson(VerifyReport report) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("intact", report.isIntact());
            json.put("segments", report.segments());
            json.put("segmentBytes", report.segmentBytes());
            json.put("firstPosition", report.firstPosition());
            json.put("end", report.end());
            json.put("durableBelow", report.durableBelow());
            json.put("cleanStop", report.cleanStop());
            json.put("records", report.records());
            json.put("tailBytes", report.tailBytes());
            json.put(
                    "damages",
                    report.corruptions().stream().map(JournalSubcommand::toJson).toList());
            json.put("groups", report.groups().stream().map(JournalSubcommand::toJson).toList());
            return json;
        }

        private static Map<String, Object> toJson(VerifyReport.Corruption damage) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("file", damage.file());
            json.put("position", damage.position());
            json.put("from", damage.from());
            json.put("to", damage.to());
            json.put("reason", damage.reason());
            return json;
        }

        private static Map<String, Object> toJson(VerifyReport.GroupCount group) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("group", group.group());
            json.put("records", group.records());
            json.put("batches", group.batches());
            json.put("bytes", group.bytes());
            json.put("lastOffset", group.lastOffset());
            return json;
        }
    }

    /// `mainstay journal verify`
    @Command(
            name = "verify",
            description =
                    "Reads every record and sealed segment; exit code 1 if durable data is corrupt.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay journal verify --data mainstay-data"})
    static final class Verify extends JournalSubcommand {
        @Override
        VerifyReport inspect(Disk disk) throws IOException {
            VerifyReport journal = super.inspect(disk);
            List<VerifyReport.Corruption> sealed = new ArrayList<>();
            // Each hosted group has at least its election state in the journal.
            for (VerifyReport.GroupCount group : journal.groups()) {
                new SegmentDirectory(disk, group.group())
                        .verify()
                        .forEach(
                                (file, error) ->
                                        sealed.add(
                                                new VerifyReport.Corruption(file, 0, 0, 0, error)));
            }
            return journal.with(sealed);
        }

        @Override
        void print(VerifyReport report, PrintWriter out) {
            if (report.isIntact()) {
                out.println(
                        "The journal is intact: %d records in %d files, %d bytes after the last sync mark."
                                .formatted(
                                        report.records(), report.segments(), report.tailBytes()));
                return;
            }
            out.println("The journal is corrupt; these durable ranges cannot be read:");
            TextTable table = new TextTable("position", "file", "from", "to", "reason");
            for (VerifyReport.Corruption damage : report.corruptions()) {
                table.row(
                        damage.position(),
                        damage.file(),
                        damage.from(),
                        damage.to(),
                        damage.reason());
            }
            table.print(out);
        }
    }

    /// `mainstay journal stats`
    @Command(
            name = "stats",
            description =
                    "Shows the number of files and records, and the totals of each raft group.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay journal stats --data mainstay-data"})
    static final class Stats extends JournalSubcommand {
        @Override
        void print(VerifyReport report, PrintWriter out) {
            out.println(
                    "%d files of %d bytes, %d records, positions %d to %d, %s"
                            .formatted(
                                    report.segments(),
                                    report.segmentBytes(),
                                    report.records(),
                                    report.firstPosition(),
                                    report.end(),
                                    report.cleanStop() ? "clean shutdown" : "unclean shutdown"));
            TextTable table = new TextTable("group", "records", "batches", "bytes", "last offset");
            for (VerifyReport.GroupCount group : report.groups()) {
                table.row(
                        group.group(),
                        group.records(),
                        group.batches(),
                        group.bytes(),
                        group.lastOffset());
            }
            table.print(out);
        }
    }
}

package io.mainstay.server.command;

import io.mainstay.cli.AdminCommand.OutputFormat;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.LoggingSetup;
import io.mainstay.server.standby.ArchiveShare;
import io.mainstay.server.standby.Promotion;
import io.mainstay.server.standby.StandbyDrill;
import io.mainstay.server.standby.StandbyFollower;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;

/// `mainstay promote`
@Command(
        name = "promote",
        description =
                "Makes a standby a new cluster in place of the one that it follows, which stops serving. Run it on the standby's machine.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay promote --data /srv/standby              after the loss of the other site",
            "  mainstay promote --data /srv/standby --planned    switch sites without losing a write",
            "  mainstay promote --data /srv/standby --drill      serve a copy; both sites keep running"
        })
public final class PromoteCommand implements Callable<Integer> {

    private final NodeStarter starter;

    @Mixin private ConfigOptions options = new ConfigOptions();

    @Option(
            names = "--planned",
            description = "Fails unless the old cluster has archived every acknowledged write.")
    private boolean isPlanned;

    @Option(
            names = "--without-archive",
            description =
                    "Promotes the standby as it is, if the archive is unreachable or damaged. The old cluster is not stopped.")
    private boolean isOffline;

    @Option(
            names = "--drill",
            paramLabel = "DIR",
            arity = "0..1",
            description =
                    "Serves a copy in this empty directory (default: the standby's, with -drill appended), on free ports and without outgoing calls.")
    private @Nullable String drill;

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

    public PromoteCommand(NodeStarter starter) {
        this.starter = starter;
    }

    @Override
    public Integer call() {
        LoggingSetup.configure(false, "error");
        if ((isPlanned ? 1 : 0) + (isOffline ? 1 : 0) + (drill == null ? 0 : 1) > 1) {
            throw new CliException(
                    ExitCode.USAGE, "Give at most one of --planned, --without-archive and --drill");
        }
        RestoreReport report =
                new RestoreReport(Objects.requireNonNull(spec).commandLine(), format);
        NodeConfig config = options.load();
        try {
            if (drill instanceof String directory) {
                createDrill(config, directory, report);
                return new StartCommand(starter, options, spec).call();
            }
            promote(config, report);
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
    }

    private void createDrill(NodeConfig config, String directory, RestoreReport report)
            throws IOException {
        Path standby = config.dataDir().toAbsolutePath().normalize();
        Path target = Path.of(directory.isEmpty() ? standby + "-drill" : directory);
        if (target.toAbsolutePath().normalize().startsWith(standby)) {
            throw new CliException(ExitCode.USAGE, "--drill needs a directory outside " + standby);
        }
        NodeConfig copy = options.loadFor(target);
        ArchivePoint point = StandbyDrill.create(config, copy, report::printNotice);
        report.verifyAndPrint(
                copy,
                ArchiveOptions.describe(point, ArchiveShare.ALL),
                ArchiveOptions.fields(point, ArchiveShare.ALL));
    }

    private void promote(NodeConfig config, RestoreReport report) throws IOException {
        Promotion.Mode mode =
                isPlanned
                        ? Promotion.Mode.PLANNED
                        : isOffline ? Promotion.Mode.OFFLINE : Promotion.Mode.FAILOVER;
        // A standby that has been promoted already may hold the ports itself.
        PreflightChecks.requireAbleToServe(config, StandbyFollower.isStandby(config.dataDir()));
        Promotion.Result result = new Promotion(config, report::printNotice).promote(mode);
        ArchivePoint point = result.point();
        Map<String, Object> fields = ArchiveOptions.fields(point, result.share());
        RestoreReport.warnOfMissingObjects(config, result.evictedSegments(), fields);
        fields.put("data", config.dataDir().toString());
        fields.put("lossless", result.isLossless());
        fields.put("starting", result.hasFollower());
        report.print(
                fields,
                String.join(
                        System.lineSeparator(),
                        "Promoted %s, which contains %s."
                                .formatted(
                                        config.dataDir(),
                                        ArchiveOptions.describe(point, result.share())),
                        result.describeEffects(),
                        describeNextStep(config, result)));
    }

    private static String describeNextStep(NodeConfig config, Promotion.Result result) {
        if (!result.share().isFirst()) {
            return "Start this node with the command that 'mainstay cluster invite' prints at the node with part 1.";
        }
        String start =
                result.hasFollower()
                        ? "The standby's process now starts the node."
                        : "Start the node with the same configuration: mainstay start --data "
                                + config.dataDir();
        return result.share().isWhole()
                ? start
                : start
                        + " Then promote the other parts, and run 'mainstay cluster invite' once for each.";
    }
}

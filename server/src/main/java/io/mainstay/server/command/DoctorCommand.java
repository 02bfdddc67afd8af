package io.mainstay.server.command;

import io.mainstay.cli.AdminCommand.OutputFormat;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.server.command.DoctorFinding.Level;
import io.mainstay.server.config.NodeConfig;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;

/// `mainstay doctor`: checks this machine and the configuration for problems that would affect a
/// node.
@Command(
        name = "doctor",
        description = "Checks the machine and the configuration; exit code 1 if a check fails.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay doctor",
            "  mainstay doctor --data /var/lib/mainstay --config /etc/mainstay.yaml -o json"
        })
public final class DoctorCommand implements Callable<Integer> {

    private final NodeStarter starter;

    @Mixin private ConfigOptions options = new ConfigOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORM",
            defaultValue = "table",
            description = "Output format: ${COMPLETION-CANDIDATES} (default table).")
    private OutputFormat format = OutputFormat.TABLE;

    @Option(
            names = "--warm-up",
            hidden = true,
            description = "Runs common commands and a node, to record the AOT class cache.")
    private boolean warmUp;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    public DoctorCommand(NodeStarter starter) {
        this.starter = starter;
    }

    @Override
    public Integer call() {
        NodeConfig config = options.load();
        List<DoctorFinding> findings = new ArrayList<>(MachineChecks.checkAll());
        findings.addAll(
                DiskChecks.checkAll(
                        config.dataDir(),
                        config.journal().watermarkBytes(),
                        config.journal().segmentBytes()));
        findings.addAll(ConfigChecks.checkAll(config, Instant.now()));
        findings.addAll(UserChecks.checkAll(config.dataDir()));

        CommandSpec present = spec;
        if (present != null) {
            print(findings, present.commandLine().getOut());
            if (warmUp) {
                WarmUpRun.run(present.root(), starter);
                return ExitCode.OK;
            }
        }
        return findings.stream().anyMatch(finding -> finding.level() == Level.BAD)
                ? ExitCode.FAILED
                : ExitCode.OK;
    }

    private void print(List<DoctorFinding> findings, PrintWriter out) {
        if (format == OutputFormat.JSON) {
            out.println(CliJson.write(findings.stream().map(DoctorCommand::toJson).toList()));
        } else {
            TextTable table = new TextTable("check", "state", "finding", "fix");
            for (DoctorFinding finding : findings) {
                table.row(finding.id(), levelName(finding), finding.cause(), finding.fix());
            }
            table.print(out);
        }
        out.flush();
    }

    private static Map<String, Object> toJson(DoctorFinding finding) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", finding.id());
        json.put("level", levelName(finding));
        json.put("cause", finding.cause());
        json.put("fix", finding.fix());
        return json;
    }

    private static String levelName(DoctorFinding finding) {
        return finding.level().name().toLowerCase(Locale.ROOT);
    }
}

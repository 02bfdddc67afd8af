package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.common.setting.Setting;
import io.mainstay.server.config.ConfigOrigin.Layer;
import io.mainstay.server.config.ResolvedConfig.Value;
import io.mainstay.server.config.SettingsCatalog;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;

/// `mainstay config`
@Command(
        name = "config",
        description = "Shows, validates and explains the configuration.",
        subcommands = {
            ConfigCommand.Show.class,
            ConfigCommand.Check.class,
            ConfigCommand.Explain.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay config show --effective --origin",
            "  mainstay config check --config mainstay.yaml",
            "  mainstay config explain http.port"
        })
public final class ConfigCommand {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    abstract static class LocalSubcommand implements Runnable {
        @Option(
                names = {"-h", "--help"},
                usageHelp = true,
                description = "Shows this help.")
        boolean help;

        @Spec @Nullable CommandSpec spec;

        final PrintWriter out() {
            CommandSpec present = spec;
            if (present == null) {
                throw new IllegalStateException("The command was not created by a CommandLine");
            }
            return present.commandLine().getOut();
        }
    }

    /// `mainstay config show`
    @Command(
            name = "show",
            aliases = "describe",
            description = "Shows the keys that are set; with --effective also the defaults.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay config show --effective --origin"})
    static final class Show extends LocalSubcommand {
        @Mixin private ConfigOptions options = new ConfigOptions();

        @Option(names = "--effective", description = "Includes keys that have their default value.")
        private boolean effective;

        @Option(names = "--origin", description = "Shows the source of each value.")
        private boolean origin;

        @Override
        public void run() {
            TextTable table =
                    origin
                            ? new TextTable("key", "value", "origin")
                            : new TextTable("key", "value");
            for (Value value : options.resolve().all()) {
                if (!effective && value.origin().layer() == Layer.DEFAULT) {
                    continue;
                }
                String key = value.setting().key();
                if (origin) {
                    table.row(key, value.display(), value.origin());
                } else {
                    table.row(key, value.display());
                }
            }
            table.print(out());
        }
    }

    /// `mainstay config check`
    @Command(
            name = "check",
            description =
                    "Reports every problem that would prevent a start, without starting; exit code 2 if there is any. Also verifies the journal if the node is stopped.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay config check --config mainstay.yaml"})
    static final class Check extends LocalSubcommand {
        @Mixin private ConfigOptions options = new ConfigOptions();

        @Override
        public void run() {
            PreflightChecks.Result result = PreflightChecks.run(options.load());
            if (!result.problems().isEmpty()) {
                throw new CliException(ExitCode.USAGE, String.join("\n", result.problems()));
            }
            out().println(
                            result.running()
                                    ? "The configuration is valid. A node is running on the data directory, so the ports and the journal were not checked."
                                    : "The configuration is valid.");
            out().flush();
        }
    }

    /// `mainstay config explain`
    @Command(
            name = "explain",
            description = "Explains one key.",
            footerHeading = "%nExamples:%n",
            footer = {"  mainstay config explain http.port"})
    static final class Explain extends LocalSubcommand {
        @Parameters(paramLabel = "KEY", description = "The configuration key.")
        private String key = "";

        @Override
        public void run() {
            Setting setting = SettingsCatalog.mainstay().find(key);
            if (setting == null) {
                String hint =
                        SettingsCatalog.mainstay()
                                .nearest(key)
                                .map(" Did you mean %s?"::formatted)
                                .orElse("");
                throw new CliException(
                        ExitCode.NOT_FOUND, "there is no setting " + key + "." + hint);
            }
            TextTable table = new TextTable(setting.key(), setting.description());
            table.row("allowed", setting.allowedText());
            table.row("default", setting.defaultValue());
            table.row("variable", setting.environmentName());
            table.row("reload", setting.reloadable() ? "while running" : "needs a restart");
            table.print(out());
        }
    }
}

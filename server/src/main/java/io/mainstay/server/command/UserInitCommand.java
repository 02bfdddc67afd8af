package io.mainstay.server.command;

import io.mainstay.cli.AdminCommand.OutputFormat;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.user.NewPasswordOptions;
import io.mainstay.kernel.journal.Journal.CorruptJournalException;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.AdminUserBootstrap;
import io.mainstay.server.node.LoggingSetup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/// `mainstay user init`: creates the first admin directly in the data directory of a stopped node.
@Command(
        name = "init",
        description = "Creates the first user, an admin, in the data directory of a stopped node.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay user init --data /var/lib/mainstay",
            "  MAINSTAY_NEW_PASSWORD=... mainstay user init --if-none --data /data   in a container, before start",
            "  mainstay user init --reset --data /var/lib/mainstay     reset a lost admin password",
            "",
            "The password is generated and printed once, unless MAINSTAY_NEW_PASSWORD or --prompt supplies it."
        })
public final class UserInitCommand implements Callable<Integer> {

    @Mixin private ConfigOptions options = new ConfigOptions();
    @Mixin private NewPasswordOptions password = new NewPasswordOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "NAME",
            defaultValue = "admin",
            description = "Name of the admin (default admin).")
    private String name = "";

    @Option(names = "--if-none", description = "Succeeds without a change if users already exist.")
    private boolean ifNone;

    @Option(
            names = "--reset",
            description = "Makes NAME an admin with a new password, even if users already exist.")
    private boolean reset;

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
        if (ifNone && reset) {
            throw new CliException(ExitCode.USAGE, "--if-none and --reset are mutually exclusive");
        }
        NodeConfig config = options.load();
        LoggingSetup.configure(false, "warn");
        String chosen = password.read(name);
        AdminUserBootstrap.Outcome result;
        try {
            result = AdminUserBootstrap.create(config, name, chosen, reset);
        } catch (CorruptJournalException corrupt) {
            throw JournalCommand.corruptJournalError(corrupt, config);
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        }
        if (result.password().isEmpty()) {
            return onUsersExist(result.users());
        }
        printResult(result, chosen == null);
        return ExitCode.OK;
    }

    private int onUsersExist(int users) {
        if (ifNone) {
            return ExitCode.OK;
        }
        throw new CliException(
                ExitCode.CONFLICT,
                "Users already exist ("
                        + users
                        + "): contact an admin, or pass --reset to make "
                        + name
                        + " an admin with a new password");
    }

    private void printResult(AdminUserBootstrap.Outcome result, boolean random) {
        CommandSpec present = spec;
        if (present == null) {
            return;
        }
        PrintWriter out = present.commandLine().getOut();
        if (format == OutputFormat.JSON) {
            Map<String, Object> json = new LinkedHashMap<>();
            json.put("name", name);
            json.put("role", "ADMIN");
            if (random) {
                json.put("password", result.password());
            }
            out.println(CliJson.write(json));
        } else {
            out.println("The user " + name + " is an ADMIN.");
            if (random) {
                out.println("Password, shown this once: " + result.password());
            }
        }
        out.flush();
    }
}

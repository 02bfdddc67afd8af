package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `mainstay version`
@Command(
        name = "version",
        description = "Shows the version and commit, like --version.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay version"})
public final class VersionCommand implements Runnable {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    @Override
    public void run() {
        if (spec != null) {
            spec.commandLine().getOut().println(versionLine());
            spec.commandLine().getOut().flush();
        }
    }

    /// Returns the line that `mainstay --version` also prints.
    public static String versionLine() {
        return "mainstay "
                + BuildInfo.current()
                + ", Java "
                + Runtime.version()
                + ", "
                + System.getProperty("os.name")
                + " "
                + System.getProperty("os.arch");
    }

    /// Returns only the version, such as `0.2.0`.
    public static String version() {
        return BuildInfo.current().version();
    }
}

package io.mainstay.it;

import io.mainstay.cli.main.AdminCliMain;

import picocli.CommandLine.Model.OptionSpec;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.Set;

/// Runs the commands that call a node in the test's JVM, at a fraction of the cost of a process.
///
/// Use [CliRunner] for passwords, saved servers, standard input, signals and raw output.
public final class InProcessCli {
    /// The variables that are the defaults of options, by option.
    private static final Map<String, String> VARIABLES =
            Map.of("--server", "MAINSTAY_SERVER", "--ca", "MAINSTAY_CA");

    private final Map<String, String> environment;

    public InProcessCli(Map<String, String> environment) {
        if (!Set.copyOf(VARIABLES.values()).containsAll(environment.keySet())) {
            throw new IllegalArgumentException("Only a process can get " + environment.keySet());
        }
        this.environment = Map.copyOf(environment);
    }

    public CliRunner.Result run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode =
                AdminCliMain.commandLine(arguments)
                        .setDefaultValueProvider(
                                argument ->
                                        argument instanceof OptionSpec option
                                                ? environment.get(
                                                        VARIABLES.getOrDefault(
                                                                option.longestName(), ""))
                                                : null)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(arguments);
        return new CliRunner.Result(exitCode, out.toString(), err.toString());
    }
}

package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `mainstay completion`
@Command(
        name = "completion",
        description =
                "Prints a completion script for bash or zsh. Names of queues, services and other objects are fetched from the node.",
        footerHeading = "%nExamples:%n",
        footer = {"  source <(mainstay completion bash)", "  source <(mainstay completion zsh)"})
public final class CompletionCommand implements Runnable {

    /// Falls back to fetching names from the node. The names arrive quoted, and this script does
    /// not expand them.
    private static final String NAME_COMPLETION =
            """

            function _complete_mainstay_names() {
              _complete_mainstay "$@"
              if [ "${#COMPREPLY[@]}" -eq 0 ]; then
                local name
                while IFS= read -r name; do
                  COMPREPLY+=("$name")
                done < <("${COMP_WORDS[0]}" complete-names "${COMP_LINE:0:$COMP_POINT}" 2>/dev/null)
              fi
            }

            complete -F _complete_mainstay_names -o default mainstay mainstay.sh mainstay.bash
            """;

    @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
    private String shell = "";

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    @Override
    public void run() {
        if (!shell.equals("bash") && !shell.equals("zsh")) {
            throw new CliException(
                    ExitCode.USAGE, "\"" + shell + "\" is not a supported shell: use bash or zsh");
        }
        if (spec != null) {
            spec.commandLine()
                    .getOut()
                    .print(
                            AutoComplete.bash("mainstay", spec.root().commandLine())
                                    + NAME_COMPLETION);
            spec.commandLine().getOut().flush();
        }
    }
}

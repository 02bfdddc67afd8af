package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.Console;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;

/// Base class for commands that call a running node. Provides the connection options, the output
/// format and confirmation prompts; the subclass sends the requests and prints the result.
public abstract class AdminCommand implements Callable<Integer>, CompletionSource {

    @Mixin private ServerOptions server = new ServerOptions();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            defaultValue = "table",
            description = "Output format: ${COMPLETION-CANDIDATES} (default table).")
    private OutputFormat format = OutputFormat.TABLE;

    @Option(
            names = {"-q", "--quiet"},
            description = "Prints only errors; the exit code reports the result.")
    private boolean quiet;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    /// The value of `--output`.
    public enum OutputFormat {
        TABLE,
        JSON;

        @Override
        public String toString() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    @Override
    public final Integer call() {
        ListOptions listing = listOptions();
        if (listing != null) {
            listing.validate();
        }
        prepare();
        AdminClient client = client();
        try {
            return listing != null && listing.isWatching()
                    ? listing.watch(this, client)
                    : run(client);
        } catch (CliException failure) {
            throw server.withUnsavedNameHint(failure);
        }
    }

    private AdminClient client() {
        return inNamespace(server.client());
    }

    /// Returns a client of the node that a command copies from, in the command's namespace.
    protected final AdminClient sourceClient(SourceOption source) {
        if (source.server().isBlank()) {
            throw new CliException(ExitCode.USAGE, "--source is empty");
        }
        return inNamespace(server.clientOf(source.server()));
    }

    private AdminClient inNamespace(AdminClient client) {
        for (CommandSpec mixin : spec == null ? List.<CommandSpec>of() : spec.mixins().values()) {
            if (mixin.userObject() instanceof NamespaceOption option) {
                client.selectNamespace(option.selected());
            }
        }
        return client;
    }

    private @Nullable ListOptions listOptions() {
        CommandSpec mixin = spec == null ? null : spec.mixins().get(ListOptions.NAME);
        return mixin != null && mixin.userObject() instanceof ListOptions listing ? listing : null;
    }

    /// Returns the options that select the node and the credentials.
    protected final ServerOptions server() {
        return server;
    }

    @Override
    public final List<String> completions(String label, String prefix) {
        if (label.equals("SERVER")) {
            return List.copyOf(SavedServerStore.load().all().keySet());
        }
        CompletionEndpoint names = CompletionEndpoint.of(label, this);
        return names == null || server.wouldPromptForPassword()
                ? List.of()
                : names.list(client(), prefix);
    }

    /// Returns the query string that scopes name completion, such as `?vhost=orders`.
    protected String scopeQuery() {
        return "?";
    }

    /// Returns the API path that lists the candidates for an `ID` parameter, whose meaning depends
    /// on the command.
    protected String idsPath() {
        return "";
    }

    /// Runs before the client is created, and so before any password prompt.
    protected void prepare() {}

    /// Returns whether an option is on the command line, as opposed to in the environment.
    protected final boolean isOnCommandLine(String option) {
        return commandLine().getParseResult().hasMatchedOption(option);
    }

    /// Runs the command and returns the exit code.
    protected abstract int run(AdminClient client);

    /// Returns the password of `name` if the command authenticates as that user, otherwise null.
    protected final @Nullable String ownPassword(String name) {
        return server.ownPassword(name);
    }

    protected final boolean isJsonOutput() {
        return format == OutputFormat.JSON;
    }

    protected final boolean isQuiet() {
        return quiet;
    }

    protected final PrintWriter out() {
        return commandLine().getOut();
    }

    protected final PrintWriter err() {
        return commandLine().getErr();
    }

    private CommandLine commandLine() {
        CommandSpec injected = spec;
        if (injected == null) {
            throw new IllegalStateException(
                    "The command was not created by picocli: no CommandSpec was injected");
        }
        return injected.commandLine();
    }

    /// Prints `response` as JSON with `-o json`, otherwise the table that `table` supplies.
    protected final void show(
            @Nullable Object response, java.util.function.Supplier<TextTable> table) {
        if (quiet) {
            return;
        }
        ListOptions listing = listOptions();
        if (isJsonOutput()) {
            out().println(CliJson.write(listing == null ? response : listing.truncate(response)));
            out().flush();
            return;
        }
        TextTable rows = table.get();
        if (listing != null && rows.size() > listing.limit()) {
            int omitted = rows.size() - listing.limit();
            rows.truncate(listing.limit()).print(out());
            // Goes to stderr, because a script may parse the rows.
            err().println("and " + omitted + " more");
        } else {
            rows.print(out());
        }
    }

    /// Prints to stderr why a list is incomplete.
    protected final void printWarnings(@Nullable Object response) {
        for (Object warning : CliJson.list(response, "warnings")) {
            err().println("mainstay: " + TextTable.text(warning));
        }
    }

    /// Prints the result of a change: the message, or the node's response with `-o json`.
    protected final void printResult(@Nullable Object response, String message) {
        if (quiet) {
            return;
        }
        out().println(isJsonOutput() ? CliJson.write(response) : message);
        out().flush();
    }

    /// Warns about a side effect of the command. Prompts for confirmation on a terminal; in a
    /// script, prints the warning and continues.
    ///
    /// @param warning empty if there is nothing to warn about
    protected final void warnOrConfirm(boolean yes, String warning) {
        if (warning.isEmpty()) {
            return;
        }
        Console console = System.console();
        if (!yes && console != null && console.isTerminal()) {
            confirm(false, warning + " Continue?");
        } else if (!quiet && spec != null) {
            spec.commandLine().getErr().println("mainstay: " + warning);
        }
    }

    /// Prompts for confirmation on a terminal. Without a terminal, `--yes` is required.
    protected final void confirm(boolean yes, String prompt) {
        if (yes) {
            return;
        }
        Console console = System.console();
        if (console == null || !console.isTerminal()) {
            throw new CliException(ExitCode.USAGE, prompt + " Pass --yes to confirm.");
        }
        String response = console.readLine("%s [y/N] ", prompt);
        if (response == null || !response.strip().equalsIgnoreCase("y")) {
            throw new CliException(ExitCode.FAILED, "aborted; nothing was changed");
        }
    }

    /// Returns the value of `--limit`, or [Integer#MAX_VALUE].
    protected final int rowLimit() {
        ListOptions listing = listOptions();
        return listing == null ? Integer.MAX_VALUE : listing.limit();
    }
}

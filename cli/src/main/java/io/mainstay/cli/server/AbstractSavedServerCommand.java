package io.mainstay.cli.server;

import io.mainstay.cli.ExitCode;
import io.mainstay.cli.SavedServerStore;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.concurrent.Callable;

/// Base class for commands that use only the saved servers file and contact no node.
abstract class AbstractSavedServerCommand implements Callable<Integer> {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    @Override
    public final Integer call() {
        CommandSpec injected = spec;
        if (injected == null) {
            throw new IllegalStateException(
                    "The command was not created by picocli: no CommandSpec was injected");
        }
        PrintWriter out = injected.commandLine().getOut();
        run(SavedServerStore.load(), out);
        out.flush();
        return ExitCode.OK;
    }

    abstract void run(SavedServerStore saved, PrintWriter out);
}

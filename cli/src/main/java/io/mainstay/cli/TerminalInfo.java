package io.mainstay.cli;

import java.io.Console;

/// Detects an interactive terminal: both standard input and standard output are a TTY.
public final class TerminalInfo {

    private TerminalInfo() {}

    public static boolean isInteractive() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /// Returns the terminal width that the launcher detected; unlimited if it is unknown or there
    /// is no terminal.
    static int columns() {
        int columns = Integer.getInteger("mainstay.columns", 0);
        return columns > 0 && isInteractive() ? columns : Integer.MAX_VALUE;
    }
}

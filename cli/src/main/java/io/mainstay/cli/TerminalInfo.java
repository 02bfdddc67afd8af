package io.mainstay.cli;

import java.io.Console;

/// Whether somebody looks: both input and output are a terminal.
public final class TerminalInfo {

    private TerminalInfo() {}

    public static boolean isInteractive() {
        Console console = System.console();
        return console != null && console.isTerminal();
    }

    /// Characters of a line, as the launcher found them; without end if nobody looks or it is not known.
    static int columns() {
        int columns = Integer.getInteger("mainstay.columns", 0);
        return columns > 0 && isInteractive() ? columns : Integer.MAX_VALUE;
    }
}

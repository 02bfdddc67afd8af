package io.mainstay.cli;

/// Words the error of a `create` command whose resource exists.
public final class Existence {

    private Existence() {}

    /// Returns the error for a resource that already exists.
    public static CliException conflict(String description, String alternative) {
        return new CliException(
                ExitCode.CONFLICT,
                "%s already exists: use 'mainstay %s' to change it"
                        .formatted(TextTable.text(description), alternative));
    }
}

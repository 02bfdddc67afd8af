package io.mainstay.cli;

/// Existence checks for resources that the admin API can only create or replace unconditionally.
///
/// The check and the following write are separate requests, so a concurrent writer can still be
/// overwritten.
public final class Existence {

    private Existence() {}

    /// Fails with [ExitCode#CONFLICT] unless `lookup` fails with [ExitCode#NOT_FOUND]. Any other
    /// failure of `lookup` is passed to the caller.
    ///
    /// @param description names the resource in the error
    /// @param alternative the command that changes the existing resource
    public static void requireAbsent(Runnable lookup, String description, String alternative) {
        try {
            lookup.run();
        } catch (CliException failure) {
            if (failure.exitCode() == ExitCode.NOT_FOUND) {
                return;
            }
            throw failure;
        }
        throw conflict(description, alternative);
    }

    /// Returns the error for a resource that already exists.
    public static CliException conflict(String description, String alternative) {
        return new CliException(
                ExitCode.CONFLICT,
                "%s already exists: use 'mainstay %s' to change it"
                        .formatted(TextTable.text(description), alternative));
    }
}

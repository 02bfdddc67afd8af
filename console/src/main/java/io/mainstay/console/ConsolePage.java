package io.mainstay.console;

/// The class path location of the web console's built files.
public final class ConsolePage {

    /// The directory on the class path, without a leading or trailing slash. Its `files.sha256`
    /// lists each file of the console in `sha256sum` format: hex hash, two spaces, path relative to
    /// this directory.
    public static final String ROOT = "console";

    private ConsolePage() {}
}

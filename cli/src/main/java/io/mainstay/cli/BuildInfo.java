package io.mainstay.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/// What this program was built from.
///
/// @param version as `0.2.0`: of the release, or of the next one for what was built from later commits
/// @param commit its first seven hexadecimal digits, `+` behind them if files were changed since; `unknown` for sources without git
public record BuildInfo(String version, String commit) {

    private static final BuildInfo CURRENT = read();

    /// Of the classes that run.
    public static BuildInfo current() {
        return CURRENT;
    }

    /// For people, as `0.2.0 (aff6185)`.
    @Override
    public String toString() {
        return version + " (" + commit + ")";
    }

    /// The file is written by the build, beside this class.
    private static BuildInfo read() {
        Properties properties = new Properties();
        try (InputStream file = BuildInfo.class.getResourceAsStream("build.properties")) {
            properties.load(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        String changed = properties.getProperty("changed", "").equals("true") ? "+" : "";
        return new BuildInfo(
                properties.getProperty("version", "unknown"),
                properties.getProperty("commit", "unknown") + changed);
    }
}

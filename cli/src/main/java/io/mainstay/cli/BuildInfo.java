package io.mainstay.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/// The version and commit of this build.
///
/// @param version such as `0.2.0`; a build between releases has the version of the next release
/// @param commit the first seven hex digits, followed by `+` if there were uncommitted changes;
///     `unknown` if built outside git
public record BuildInfo(String version, String commit) {

    private static final BuildInfo CURRENT = read();

    /// Returns the build info of the running classes.
    public static BuildInfo current() {
        return CURRENT;
    }

    /// Formats as `0.2.0 (aff6185)`.
    @Override
    public String toString() {
        return version + " (" + commit + ")";
    }

    /// The build writes the properties file next to this class.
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

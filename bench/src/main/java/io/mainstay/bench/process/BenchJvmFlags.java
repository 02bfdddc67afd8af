package io.mainstay.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The JVM performance flags that `mainstay start` uses. Nodes under test are started with the same
/// flags.
public final class BenchJvmFlags {

    /// The same flags as in the launcher script, which explains them.
    static final List<String> COMPILER =
            List.of("-XX:FreqInlineSize=120", "-XX:InlineSmallCode=800", "-XX:MaxInlineLevel=7");

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private BenchJvmFlags() {}

    /// Returns the flags for a Mainstay node, in addition to [#forAllServers].
    public static List<String> forNode(String serverJar) {
        List<String> flags = new ArrayList<>(COMPILER);
        // Each build needs its own cache: the JVM would run the classes of another build's.
        Path cache = Path.of(serverJar).resolveSibling("server.aot");
        if (Files.exists(cache)) {
            flags.addAll(List.of("-XX:AOTCache=" + cache, "-Xlog:aot*=off", "-Xlog:cds*=off"));
        }
        return flags;
    }

    /// Returns the flags for every JVM-based server: transparent huge pages, unless the system
    /// disables them. They benefit a peer product as much as Mainstay.
    public static List<String> forAllServers() {
        try {
            return Files.readString(HUGE_PAGES).contains("[never]")
                    ? List.of()
                    : List.of("-XX:+UseTransparentHugePages");
        } catch (IOException notLinux) {
            return List.of();
        }
    }
}

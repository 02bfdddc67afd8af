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

    /// The path of the AOT cache of classes and profiles that `./mainstay` builds.
    private static final String AOT_CACHE = System.getProperty("mainstay.bench.start-cache", "");

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private BenchJvmFlags() {}

    /// Returns the flags for a Mainstay node, in addition to [#forAllServers].
    public static List<String> forNode() {
        List<String> flags = new ArrayList<>(COMPILER);
        if (!AOT_CACHE.isEmpty()) {
            flags.addAll(List.of("-XX:AOTCache=" + AOT_CACHE, "-Xlog:aot*=off", "-Xlog:cds*=off"));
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

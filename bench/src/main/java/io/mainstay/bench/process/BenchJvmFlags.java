package io.mainstay.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What `mainstay start` tells its JVM for speed: nodes that are measured start with it, too.
public final class BenchJvmFlags {

    /// As in the launcher, which says why.
    static final List<String> COMPILER =
            List.of("-XX:FreqInlineSize=120", "-XX:InlineSmallCode=800", "-XX:MaxInlineLevel=7");

    /// Of classes and profiles, as `./mainstay` makes it.
    private static final String AOT_CACHE = System.getProperty("mainstay.bench.start-cache", "");

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private BenchJvmFlags() {}

    /// For the JVM of a node, beside [#forAllServers].
    public static List<String> forNode() {
        List<String> flags = new ArrayList<>(COMPILER);
        if (!AOT_CACHE.isEmpty()) {
            flags.addAll(List.of("-XX:AOTCache=" + AOT_CACHE, "-Xlog:aot*=off", "-Xlog:cds*=off"));
        }
        return flags;
    }

    /// For every server in a JVM: huge pages, where the system gives them to who asks. They would help a peer as much.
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

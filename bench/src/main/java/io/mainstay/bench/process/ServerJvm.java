package io.mainstay.bench.process;

import java.util.ArrayList;
import java.util.List;

/// The JVM that a benchmark gives to each of the servers that it compares.
///
/// @param java the path of the `java` executable
/// @param flags the heap size, the collector and any further flags
public record ServerJvm(String java, List<String> flags) {

    public static ServerJvm withFixedHeap(String java) {
        return new ServerJvm(java, List.of("-Xms1g", "-Xmx1g", "-XX:+UseSerialGC"));
    }

    /// The whole heap is pre-touched, so any later growth of the process is off-heap.
    public static ServerJvm withPreTouchedHeap(String java) {
        return new ServerJvm(
                java, List.of("-Xms768m", "-Xmx768m", "-XX:+AlwaysPreTouch", "-XX:+UseSerialGC"));
    }

    /// Returns a mutable command line that ends before the main class.
    public List<String> command(String classpath) {
        List<String> command = new ArrayList<>(List.of(java));
        command.addAll(BenchJvmFlags.forAllServers());
        command.addAll(flags);
        command.addAll(
                List.of(
                        "--sun-misc-unsafe-memory-access=allow",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        classpath));
        return command;
    }
}

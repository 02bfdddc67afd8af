package io.mainstay.bench.amqp;

import java.util.List;

/// Settings for launching the processes of an AMQP benchmark run.
///
/// @param java the path of the `java` executable
/// @param serverClasspath the classpath of the Mainstay node
/// @param loadClasspath the classpath of PerfTest
/// @param heap the node's `-Xmx` value
/// @param collector the node's garbage collector: `Serial`, `G1`, `Z` or `Parallel`
/// @param flags extra JVM flags for the node
record BrokerLaunchConfig(
        String java,
        String serverClasspath,
        String loadClasspath,
        String heap,
        String collector,
        List<String> flags) {

    BrokerLaunchConfig withCollector(String newCollector) {
        return new BrokerLaunchConfig(
                java, serverClasspath, loadClasspath, heap, newCollector, flags);
    }
}

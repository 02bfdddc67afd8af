package io.mainstay.bench.amqp;

import java.util.List;

/// What the processes of a run are started from.
///
/// @param java the program
/// @param serverClasspath of our node
/// @param loadClasspath of PerfTest
/// @param heap of our node, as `-Xmx` takes it
/// @param collector of our node: `Serial`, `G1`, `Z` or `Parallel`
/// @param flags more of its JVM
record BrokerLaunchConfig(
        String java,
        String serverClasspath,
        String loadClasspath,
        String heap,
        String collector,
        List<String> flags) {

    BrokerLaunchConfig withCollector(String newCollector) {
        return new BrokerLaunchConfig(java, serverClasspath, loadClasspath, heap, newCollector, flags);
    }
}

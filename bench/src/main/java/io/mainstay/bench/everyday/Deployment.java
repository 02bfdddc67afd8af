package io.mainstay.bench.everyday;

import java.util.List;
import java.util.Map;

/// The three running servers of one product.
///
/// @param ports for each workload that it serves, the port of each client
record Deployment(List<Long> pids, Map<WorkloadKind, List<Integer>> ports, Runnable stop)
        implements AutoCloseable {

    @Override
    public void close() {
        stop.run();
        pids.forEach(pid -> ProcessHandle.of(pid).ifPresent(process -> process.onExit().join()));
    }
}

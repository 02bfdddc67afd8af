package io.mainstay.bench.coordination;

import io.mainstay.bench.process.RoundMedians;

import java.util.List;

/// Measures writes and reads on the leader of each three-server ensemble, alternately.
///
/// @param warmUp the warm-up seconds per load that a single server would need
record EnsembleThroughputScenario(int seconds, int warmUp, int rounds) {

    private static final int CLIENTS = 16;

    /// Three JVMs that share their cores need this many times longer to JIT-compile the write path.
    private static final int FIRST_WARM_UP_FACTOR = 8;

    void run(List<BenchEnsemble> ensembles) throws Exception {
        RoundMedians medians = new RoundMedians();
        for (String operation : List.of("set", "create", "get")) {
            int warmUpFactor =
                    switch (operation) {
                        case "set" -> FIRST_WARM_UP_FACTOR;
                        case "create" -> BenchEnsemble.SIZE;
                        default -> 1;
                    };
            for (BenchEnsemble ensemble : ensembles) {
                new ZnodeLoad(operation, CLIENTS, 1, warmUpFactor * warmUp)
                        .run(ensemble.port(ensemble.findLeader()));
            }
            for (int round = 0; round < rounds; round++) {
                for (BenchEnsemble ensemble : ensembles) {
                    medians.add(operation, ensemble.name(), measure(ensemble, operation));
                }
            }
        }
        medians.print("CPU us/op");
    }

    private double measure(BenchEnsemble ensemble, String operation) throws Exception {
        int port = ensemble.port(ensemble.findLeader());
        double before = ensemble.cpuSeconds();
        ZnodeLoad.Result result = new ZnodeLoad(operation, CLIENTS, 1, seconds).run(port);
        double cpuMicrosPerRequest = (ensemble.cpuSeconds() - before) * 1e6 / result.requests();
        System.out.printf(
                "%-9s %-7s %,9.0f ops/s %10.1f CPU us/op, summed over three servers%n",
                ensemble.name(),
                operation,
                result.requests() / result.seconds(),
                cpuMicrosPerRequest);
        return cpuMicrosPerRequest;
    }
}

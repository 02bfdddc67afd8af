package io.mainstay.bench.coordination;

import io.mainstay.bench.process.Medians;

import java.util.List;

/// Changes and reads at the leader of three servers, in turn with others.
///
/// @param warmUp seconds of each load before it is measured, for one server
record ThreeServers(int seconds, int warmUp, int rounds) {

    private static final int CLIENTS = 16;

    /// Three JVMs that share their cores take so many times as long until the way of a change is compiled.
    private static final int FIRST_WARM_UP = 8;

    void run(List<Ensemble> sides) throws Exception {
        Medians medians = new Medians();
        for (String what : List.of("set", "create", "get")) {
            int times =
                    switch (what) {
                        case "set" -> FIRST_WARM_UP;
                        case "create" -> Ensemble.SIZE;
                        default -> 1;
                    };
            for (Ensemble servers : sides) {
                new Load(what, CLIENTS, 1, times * warmUp).run(servers.port(servers.leader()));
            }
            for (int round = 0; round < rounds; round++) {
                for (Ensemble servers : sides) {
                    medians.add(what, servers.name(), measure(servers, what));
                }
            }
        }
        medians.print("CPU us each");
    }

    private double measure(Ensemble servers, String what) throws Exception {
        int port = servers.port(servers.leader());
        double before = servers.cpuSeconds();
        Load.Result result = new Load(what, CLIENTS, 1, seconds).run(port);
        double each = (servers.cpuSeconds() - before) * 1e6 / result.requests();
        System.out.printf(
                "%-9s %-7s %,9.0f each s %10.1f CPU us each, of all three%n",
                servers.name(), what, result.requests() / result.seconds(), each);
        return each;
    }
}

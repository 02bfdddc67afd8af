package io.mainstay.it.system;

import io.mainstay.it.cluster.ClusterFault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/// The faults of the system test, each with its number of occurrences in a round.
enum SystemFault {
    KILL(3, FaultInjector::killUntilFailover),
    PLANNED_STOP(1, injector -> injector.disconnectOne(ClusterFault.PLANNED_STOP)),
    KILL_OF_ALL(1, injector -> injector.disconnectAny(ClusterFault.KILL_OF_ALL)),
    PAUSE(1, injector -> injector.disconnectOne(ClusterFault.PAUSE)),
    LONG_PAUSE(1, injector -> injector.disconnectOne(ClusterFault.LONG_PAUSE)),
    LINK(1, injector -> injector.disconnectAny(ClusterFault.LINK)),
    LINK_ONE_WAY(1, injector -> injector.disconnectAny(ClusterFault.LINK_ONE_WAY)),
    ISOLATION(3, FaultInjector::isolate),
    LONG_ISOLATION(1, injector -> injector.disconnectOne(ClusterFault.LONG_ALONE)),
    FULL_DISK(1, FaultInjector::exhaustDisk),
    CLOCK_STEPS(1, FaultInjector::stepClock),
    OVERLOAD(1, FaultInjector::overload),
    LASTING_LINK(1, injector -> new OutageInjector(injector).cutOneLink()),
    LASTING_ISOLATION(1, injector -> new OutageInjector(injector).block(true, true)),
    INBOUND_BLOCKED(1, injector -> new OutageInjector(injector).block(true, false)),
    OUTBOUND_BLOCKED(1, injector -> new OutageInjector(injector).block(false, true)),
    SLOW_DISK(1, injector -> new OutageInjector(injector).slowDisk()),
    LOSSY_NETWORK(1, injector -> new OutageInjector(injector).degradeLinks());

    private interface Injection {
        void run(FaultInjector injector) throws Exception;
    }

    /// @param victim the index of a node
    record Planned(SystemFault fault, int victim) {}

    private final int occurrences;
    private final Injection injection;

    SystemFault(int occurrences, Injection injection) {
        this.occurrences = occurrences;
        this.injection = injection;
    }

    /// Returns the faults that last until every client is served in spite of them.
    static EnumSet<SystemFault> outages() {
        return EnumSet.range(LASTING_LINK, LOSSY_NETWORK);
    }

    /// Returns the faults in random order. The occurrences of one fault hit different nodes.
    static List<Planned> planRound(List<SystemFault> faults, int diskNode, Random random) {
        List<Planned> round = new ArrayList<>();
        for (SystemFault fault : faults) {
            int first =
                    fault == FULL_DISK || fault == SLOW_DISK
                            ? diskNode
                            : random.nextInt(SystemCluster.SIZE);
            for (int i = 0; i < fault.occurrences; i++) {
                round.add(new Planned(fault, (first + i) % SystemCluster.SIZE));
            }
        }
        Collections.shuffle(round, random);
        return round;
    }

    /// Returns when the fault is over and all nodes are running.
    void inject(FaultInjector injector) throws Exception {
        injection.run(injector);
    }
}

package io.mainstay.kernel.group;

import io.mainstay.kernel.directory.NodeIdentity;
import io.mainstay.kernel.group.engine.GroupWiring;
import io.mainstay.kernel.group.engine.InitialVoters;
import io.mainstay.kernel.group.engine.InitialVoters.Voter;
import io.mainstay.kernel.group.transport.PeerLink;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Platform;

import org.apache.kafka.common.Uuid;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Bootstraps raft groups with several initial voters, for benchmarks only. In production, one node
/// bootstraps alone and the others join it. This class is in the kernel's package because
/// multi-voter bootstrap is not a public API.
public final class MultiVoterBootstrap {

    private MultiVoterBootstrap() {}

    /// @param voters the number of voters; their ids start at 1
    public static RaftGroups open(
            int voters,
            RaftGroupsConfig config,
            Platform platform,
            Journal journal,
            PeerLink link,
            Function<GroupInfo, List<StateMachine<?, ?>>> machines)
            throws IOException {
        new NodeIdentity(
                        config.nodeId(), config.dataGroups(), "bench", directoryId(config.nodeId()))
                .write(platform.disk());
        return RaftGroups.open(
                config,
                platform,
                journal,
                machines,
                new GroupWiring(link) {
                    @Override
                    public InitialVoters initialVoters(NodeIdentity identity) {
                        return new InitialVoters(
                                IntStream.rangeClosed(1, voters)
                                        .mapToObj(MultiVoterBootstrap::voter)
                                        .toList());
                    }
                });
    }

    /// Uses an unresolved host name, because only the peer link knows the real addresses.
    private static Voter voter(int id) {
        return new Voter(
                id, directoryId(id), InetSocketAddress.createUnresolved("node-" + id, 7000));
    }

    private static Uuid directoryId(int id) {
        return new Uuid(1, id);
    }
}

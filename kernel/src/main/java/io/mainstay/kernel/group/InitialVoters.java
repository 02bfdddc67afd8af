package io.mainstay.kernel.group;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.raft.VoterSet;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// The voters that a group begins with; later ones stand in its log.
record InitialVoters(List<Voter> all) {

    private static final String ANY_PEER = "any-peer";

    /// The address that a lone voter writes into its voter set; a node that is joined by others changes it.
    private static final InetSocketAddress SOLE_VOTER_ADDRESS =
            InetSocketAddress.createUnresolved("localhost", 7000);

    /// Of a node that joined, as it is written into voter sets. Links go by node ids and know where those are: see [PeerLink#peers].
    static InetSocketAddress addressOf(int node) {
        return InetSocketAddress.createUnresolved("node-" + node, node);
    }

    /// What a voter set says of a node that joined.
    static Endpoints joinedEndpoints(int node) {
        return Endpoints.fromInetSocketAddresses(Map.of(PeerChannel.LISTENER, addressOf(node)));
    }

    static InitialVoters soleVoter(NodeIdentity identity) {
        return new InitialVoters(
                List.of(
                        new Voter(
                                identity.nodeId(),
                                identity.directoryId(),
                                identity.joined() ? addressOf(identity.nodeId()) : SOLE_VOTER_ADDRESS)));
    }

    VoterSet toVoterSet() {
        Map<Integer, VoterSet.VoterNode> nodes = new LinkedHashMap<>();
        for (Voter voter : all) {
            nodes.put(
                    voter.id,
                    VoterSet.VoterNode.of(
                            ReplicaKey.of(voter.id, voter.directoryId),
                            voter.endpoints(),
                            EngineAccess.KRAFT_VERSIONS));
        }
        return VoterSet.fromMap(nodes);
    }

    /// Whom a member asks that knows no leader: one peer after the other, whoever they are at that time.
    private static final List<InetSocketAddress> ANY_PEER_ADDRESSES =
            IntStream.range(0, 5)
                    .mapToObj(index -> InetSocketAddress.createUnresolved(ANY_PEER, index + 1))
                    .toList();

    /// The node at that address, or -1.
    ///
    /// @param peers ids of the nodes that this one has links to
    int idOf(String host, int port, List<Integer> peers) {
        if (host.equals(ANY_PEER)) {
            return peers.isEmpty() ? -1 : peers.get(port % peers.size());
        }
        for (Voter voter : all) {
            if (voter.address.getHostString().equals(host) && voter.address.getPort() == port) {
                return voter.id;
            }
        }
        return -1;
    }

    /// Where `node` can be reached.
    Endpoints endpointsOf(int node) {
        return all.stream()
                .filter(voter -> voter.id == node)
                .findFirst()
                .map(Voter::endpoints)
                .orElseGet(Endpoints::empty);
    }

    /// Whom a member asks that knows no leader.
    List<InetSocketAddress> bootstrapAddresses() {
        return all.size() == 1 ? ANY_PEER_ADDRESSES : all.stream().map(Voter::address).toList();
    }

    /// @param directoryId which data directory of the node is meant: an emptied one is somebody else
    /// @param address unresolved
    record Voter(int id, Uuid directoryId, InetSocketAddress address) {

        Endpoints endpoints() {
            return Endpoints.fromInetSocketAddresses(Map.of(PeerChannel.LISTENER, address));
        }
    }
}

package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.directory.NodeIdentity;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.raft.Endpoints;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.raft.VoterSet;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;

/// The voters with which a raft group is bootstrapped. Later voter sets are stored in its log.
public record InitialVoters(List<Voter> all) {

    private static final String ANY_PEER = "any-peer";

    /// The address that a sole voter writes into its voter set; it changes when other nodes join.
    private static final InetSocketAddress SOLE_VOTER_ADDRESS =
            InetSocketAddress.createUnresolved("localhost", 7000);

    /// Returns the placeholder address of a joined node in voter sets. Links route by node id and
    /// know the real addresses, see [io.mainstay.kernel.group.transport.PeerLink#peers].
    static InetSocketAddress addressOf(int node) {
        return InetSocketAddress.createUnresolved("node-" + node, node);
    }

    /// Returns the endpoints of a joined node in voter sets.
    static Endpoints joinedEndpoints(int node) {
        return Endpoints.fromInetSocketAddresses(Map.of(PeerChannel.LISTENER, addressOf(node)));
    }

    public static InitialVoters soleVoter(NodeIdentity identity) {
        return new InitialVoters(
                List.of(
                        new Voter(
                                identity.nodeId(),
                                identity.directoryId(),
                                identity.joined()
                                        ? addressOf(identity.nodeId())
                                        : SOLE_VOTER_ADDRESS)));
    }

    /// Like [#soleVoter(NodeIdentity)], for a replica that may have an id of its own.
    static InitialVoters soleVoter(NodeIdentity identity, int group) {
        Voter self = soleVoter(identity).all.getFirst();
        return new InitialVoters(
                List.of(new Voter(self.id, identity.replicaId(group), self.address)));
    }

    /// @param directories the data directory id of each voter, by node; includes `self`
    static InitialVoters of(NodeIdentity self, Map<Integer, String> directories) {
        if (directories.size() == 1) {
            return soleVoter(self);
        }
        return new InitialVoters(
                directories.keySet().stream()
                        .sorted()
                        .map(
                                node ->
                                        new Voter(
                                                node,
                                                Uuid.fromString(directories.get(node)),
                                                addressOf(node)))
                        .toList());
    }

    public VoterSet toVoterSet() {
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

    /// Placeholder bootstrap addresses for a replica that knows no leader. They resolve round-robin
    /// to the current peers.
    private static final List<InetSocketAddress> ANY_PEER_ADDRESSES =
            IntStream.range(0, 5)
                    .mapToObj(index -> InetSocketAddress.createUnresolved(ANY_PEER, index + 1))
                    .toList();

    /// Returns the id of the node at that address, or -1.
    ///
    /// @param anyPeer chooses the node for a placeholder address
    int idOf(String host, int port, IntSupplier anyPeer) {
        if (host.equals(ANY_PEER)) {
            return anyPeer.getAsInt();
        }
        for (Voter voter : all) {
            if (voter.address.getHostString().equals(host) && voter.address.getPort() == port) {
                return voter.id;
            }
        }
        return -1;
    }

    /// Returns the endpoints of `node`.
    Endpoints endpointsOf(int node) {
        return all.stream()
                .filter(voter -> voter.id == node)
                .findFirst()
                .map(Voter::endpoints)
                .orElseGet(Endpoints::empty);
    }

    /// Returns the addresses that a replica contacts when it knows no leader.
    List<InetSocketAddress> bootstrapAddresses() {
        return all.size() == 1 ? ANY_PEER_ADDRESSES : all.stream().map(Voter::address).toList();
    }

    /// @param directoryId the id of the node's data directory; a wiped directory is a different
    ///     voter
    /// @param address unresolved
    public record Voter(int id, Uuid directoryId, InetSocketAddress address) {

        Endpoints endpoints() {
            return Endpoints.fromInetSocketAddresses(Map.of(PeerChannel.LISTENER, address));
        }
    }
}

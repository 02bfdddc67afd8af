package io.mainstay.messaging.topology.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyOutcome.Done;
import io.mainstay.messaging.api.TopologyOutcome.Reason;
import io.mainstay.messaging.api.TopologyOutcome.Refused;
import io.mainstay.messaging.api.TopologyOutcome.Unknown;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.topology.command.TopologyCommand;
import io.mainstay.messaging.topology.command.TopologyCommand.Boot;
import io.mainstay.messaging.topology.command.TopologyCommand.ConnectionClosed;
import io.mainstay.messaging.topology.command.TopologyCommand.DeclareThere;
import io.mainstay.messaging.topology.command.TopologyCommand.Make;
import io.mainstay.messaging.topology.command.TopologyCommandCodec;
import io.mainstay.messaging.topology.rules.ChangeRules;
import io.mainstay.messaging.topology.rules.Equivalence;
import io.mainstay.messaging.topology.rules.QueueRules;
import io.mainstay.messaging.topology.state.TopologyMachine;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// [Topology] over the machine in `meta`.
public final class TopologyService implements Topology {

    /// Connections whose queues are tried again when another connection ends.
    private static final int MAX_RETRIES = 16;

    /// Of declarations that wait for the log.
    private static final long MAX_PENDING_BYTES = 64L << 20;

    private final TopologyMachine machine;
    private final RaftGroup meta;
    private final CommandBatcher<TopologyOutcome> commands;
    private final int node;
    private volatile SingleCopies single;

    /// Connections that have asked for an exclusive queue.
    private final Set<String> owners = ConcurrentHashMap.newKeySet();

    /// Connections that are gone and whose queues could not be deleted.
    private final Set<String> leftBehind = ConcurrentHashMap.newKeySet();

    /// @param meta the group that runs `machine`
    /// @param node raft id of this node
    public TopologyService(RaftGroup meta, int node, TopologyMachine machine) {
        this.meta = meta;
        this.commands =
                new CommandBatcher<>(meta, MachineId.TOPOLOGY, MAX_PENDING_BYTES, new NoReply());
        this.node = node;
        this.single = new SingleCopies(node, Set::of);
        this.machine = machine;
    }

    /// Queues with one copy may lie on other nodes from here on.
    ///
    /// @param others raft ids of those that can be reached
    public void spread(Supplier<Set<Integer>> others) {
        single = new SingleCopies(node, others);
    }

    /// Deletes what was not to outlive the last run of this node. Before clients are let in.
    public CompletableFuture<TopologyOutcome> begin() {
        return begin(true);
    }

    /// As the other method, in a cluster.
    ///
    /// @param alone whether no other node is there
    public CompletableFuture<TopologyOutcome> begin(boolean alone) {
        return propose(new Boot(node, alone), true);
    }

    @Override
    public TopologyView view() {
        return machine.view();
    }

    @Override
    public CompletableFuture<TopologyOutcome> change(TopologyChange wish) {
        TopologyChange change =
                wish instanceof DeclareQueue queue
                        ? QueueRules.typed(queue, view().vhost(queue.vhost()))
                        : wish;
        Refused refused = ChangeRules.refusal(change);
        if (refused != null) {
            return CompletableFuture.completedFuture(ofWhatIsThere(change, refused));
        }
        if (change instanceof DeclareQueue queue && !queue.owner().isEmpty()) {
            owners.add(queue.owner());
        }
        if (change instanceof DeclareQueue queue) {
            Integer home = single.home(queue, view());
            if (home != null) {
                return propose(new DeclareThere(home, queue), false);
            }
        }
        return propose(new Make(node, change), freesSpace(change));
    }

    @Override
    public CompletableFuture<Void> latest() {
        CompletableFuture<Void> shown = new CompletableFuture<>();
        meta.awaitReadable(() -> shown.complete(null), unknown -> shown.complete(null));
        return shown;
    }

    /// RabbitMQ compares with the queue that is there, and looks at the arguments of a new one only.
    private TopologyOutcome ofWhatIsThere(TopologyChange change, Refused refused) {
        if (change instanceof DeclareQueue wish) {
            VhostView vhost = view().vhost(wish.vhost());
            QueueView current = vhost == null ? null : vhost.queue(wish.name());
            if (current != null) {
                Refused different = Equivalence.of(current, wish);
                return different == null ? new Done(current, false) : different;
            }
        }
        return refused;
    }

    @Override
    public CompletableFuture<TopologyOutcome> connectionClosed(String owner) {
        List.copyOf(leftBehind).stream().limit(MAX_RETRIES).forEach(this::deleteQueuesOf);
        return owners.remove(owner)
                ? deleteQueuesOf(owner)
                : CompletableFuture.completedFuture(Done.UNCHANGED);
    }

    private CompletableFuture<TopologyOutcome> deleteQueuesOf(String owner) {
        leftBehind.remove(owner);
        return propose(new ConnectionClosed(owner), true)
                .thenApply(
                        outcome -> {
                            if (!(outcome instanceof Done)) {
                                leftBehind.add(owner);
                            }
                            return outcome;
                        });
    }

    private static boolean freesSpace(TopologyChange change) {
        return switch (change) {
            case TopologyChange.DeleteExchange x -> true;
            case TopologyChange.DeleteQueue x -> true;
            case TopologyChange.Unbind x -> true;
            case TopologyChange.DeleteVhost x -> true;
            case TopologyChange.DeletePermission x -> true;
            case TopologyChange.DeleteTopicPermission x -> true;
            case TopologyChange.DeletePolicy x -> true;
            case TopologyChange.DeclareExchange x -> false;
            case DeclareQueue x -> false;
            case TopologyChange.Bind x -> false;
            case TopologyChange.PutVhost x -> false;
            case TopologyChange.PutPermission x -> false;
            case TopologyChange.PutTopicPermission x -> false;
            case TopologyChange.PutPolicy x -> false;
            case TopologyChange.DeleteVhostLimit x -> true;
            case TopologyChange.DeleteUserLimit x -> true;
            case TopologyChange.PutVhostLimit x -> false;
            case TopologyChange.PutUserLimit x -> false;
        };
    }

    private CompletableFuture<TopologyOutcome> propose(TopologyCommand command, boolean freeing) {
        CompletableFuture<TopologyOutcome> answer = new CompletableFuture<>();
        commands.submit(
                TopologyCommandCodec.levelOf(command),
                TopologyCommandCodec.encode(command),
                freeing,
                answer::complete);
        return answer;
    }

    private static final class NoReply implements FailureReplyFactory<TopologyOutcome> {

        @Override
        public TopologyOutcome rejected(ProposalOutcome.Rejected refused) {
            return new Refused(Reason.UNAVAILABLE, refused.reason() + ": " + refused.message());
        }

        @Override
        public TopologyOutcome unknown(String message) {
            return new Unknown(message);
        }
    }
}

package io.mainstay.keyspace.command;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.keyspace.api.ChannelReceivers;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.api.SubscriptionKind;

import java.util.Arrays;
import java.util.List;

/// A command in the keyspace's raft log.
@Encoded
@Since(KeyspaceCommand.LEVEL)
public sealed interface KeyspaceCommand {

    /// The format level of the first of these commands.
    int LEVEL = FormatLevel.V0_3;

    FieldCodec<KeyspaceCommand> CODEC = FieldCodec.of(KeyspaceCommand.class);

    /// A request for the group that holds a namespace. Unless it is [Routed], it is for epoch 0.
    sealed interface OnNamespace extends KeyspaceCommand {
        String namespace();
    }

    /// Runs a client's command, or the commands of a transaction if no watched key has changed.
    ///
    /// @param quotaBytes the memory limit of the namespace
    @Tag({ExecuteCodec.PLAIN, ExecuteCodec.WITH_RECEIVERS})
    @CodedBy(ExecuteCodec.class)
    record Execute(
            String namespace,
            int database,
            boolean isResp3,
            boolean isReadOnly,
            long quotaBytes,
            boolean isTransaction,
            List<WatchedKey> watched,
            List<Invocation> invocations,
            List<ChannelReceivers> receivers)
            implements OnNamespace {
        public Execute(
                String namespace,
                int database,
                boolean isResp3,
                boolean isReadOnly,
                long quotaBytes,
                boolean isTransaction,
                List<WatchedKey> watched,
                List<Invocation> invocations) {
            this(
                    namespace,
                    database,
                    isResp3,
                    isReadOnly,
                    quotaBytes,
                    isTransaction,
                    watched,
                    invocations,
                    List.of());
        }

        public Execute with(long newQuotaBytes, boolean asTransaction, List<Invocation> commands) {
            return new Execute(
                    namespace,
                    database,
                    isResp3,
                    isReadOnly,
                    newQuotaBytes,
                    asTransaction,
                    watched,
                    commands);
        }
    }

    /// Runs a command under a lower memory limit, because other stores use the rest of the memory.
    @Tag(12)
    @Since(FormatLevel.V0_4)
    record ExecuteWithin(long limitBytes, Execute execute) implements OnNamespace {
        @Override
        public String namespace() {
            return execute.namespace();
        }
    }

    /// Like [ExecuteWithin], for one script whose limits grow with the smallest heap.
    @Tag(27)
    @Since(FormatLevel.V0_5)
    record ExecuteScript(long limitBytes, Execute execute) implements OnNamespace {
        @Override
        public String namespace() {
            return execute.namespace();
        }
    }

    /// A command name with its arguments.
    @Encoded
    record Invocation(List<byte[]> arguments) {
        public static Invocation of(byte[][] arguments) {
            return new Invocation(Arrays.asList(arguments));
        }

        public byte[][] toArray() {
            return arguments.toArray(new byte[0][]);
        }
    }

    @Encoded
    record WatchedKey(int database, byte[] key, long version) {}

    /// Sets the secret key of the hash function, and the first automatic limit. Has an effect only as
    /// the first command.
    @Tag(2)
    record Initialize(long seed0, long seed1, long limitBytes) implements KeyspaceCommand {}

    /// Removes keys whose deadline has passed.
    @Tag(3)
    record Expire(int maxKeys) implements KeyspaceCommand {}

    /// @param isAutomatic whether this sets the limit that holds while the operator's is 0
    @Tag(4)
    record SetLimit(boolean isAutomatic, long bytes) implements KeyspaceCommand {}

    /// Ends the automatic limit, unless the operator has set one. The limit that comes with each
    /// command remains.
    @Tag(28)
    @Since(FormatLevel.V0_5)
    record UseSharedLimit() implements KeyspaceCommand {}

    @Tag(5)
    record SetPolicy(String namespace, int database, EvictionPolicy policy)
            implements OnNamespace {}

    @Tag(6)
    record SetNotifyFlags(String namespace, int flags) implements OnNamespace {}

    @Tag(7)
    record RemoveNamespace(String namespace) implements OnNamespace {}

    /// Initializes a keyspace that has the behaviour of format level 6 from the start.
    @Tag(13)
    @Since(FormatLevel.V0_4)
    record InitializeAtLevel6(Initialize initialize, int master) implements KeyspaceCommand {}

    /// Names the node that clients see as the master. The first one switches an older keyspace to
    /// the behaviour of format level 6, and precedes the commands below.
    @Tag(14)
    @Since(FormatLevel.V0_4)
    record SetMaster(int node) implements KeyspaceCommand {}

    /// One run of a node's process, which owns the subscriptions and tickets of its clients.
    @Encoded
    record NodeRun(int node, long id) {}

    /// Runs a blocking pop, or claims the elements that a push has assigned to its ticket.
    ///
    /// @param isLast whether the timeout has passed, so that the ticket must not keep waiting
    @Tag(15)
    @Since(FormatLevel.V0_4)
    record Pop(NodeRun run, long ticket, boolean isLast, long limitBytes, Execute execute)
            implements OnNamespace {
        @Override
        public String namespace() {
            return execute.namespace();
        }
    }

    /// Removes tickets. The elements of the abandoned ones return to their keys.
    @Tag(16)
    @Since(FormatLevel.V0_4)
    record ReleaseTickets(long run, List<Long> delivered, List<Long> abandoned)
            implements KeyspaceCommand {}

    @Encoded
    record SubscriberCount(String namespace, SubscriptionKind kind, byte[] name, int count) {}

    /// Replaces some of a node's counts. The reply is the previous revision.
    @Tag(17)
    @Since(FormatLevel.V0_4)
    record SetSubscribers(NodeRun run, long revision, List<SubscriberCount> counts)
            implements KeyspaceCommand {}

    /// Removes the subscriptions and the unclaimed tickets of an unreachable node.
    ///
    /// @param hasEnded whether the process is gone, so that it will never release its claimed tickets
    @Tag(18)
    @Since(FormatLevel.V0_4)
    record DropClients(long run, boolean hasEnded) implements KeyspaceCommand {}

    @Encoded
    record KeyReads(int keyHash, int count) {}

    /// A sample of one node's reads, for LRU and LFU eviction.
    @Tag(19)
    @Since(FormatLevel.V0_4)
    record RecordReads(String namespace, int database, List<KeyReads> reads)
            implements KeyspaceCommand {}

    /// Applies a command only if the group has this [epoch][NamespacePlacement.Shard] of the namespace.
    ///
    /// @param slot the only hash slot that it may use, or a placeholder of `HashSlots`
    @Tag(20)
    @Since(FormatLevel.V0_4)
    record Routed(long epoch, int slot, OnNamespace command) implements KeyspaceCommand {}

    /// Evicts keys down to a limit, because other groups on the same nodes have grown.
    @Tag(21)
    @Since(FormatLevel.V0_4)
    record Evict(long limitBytes) implements KeyspaceCommand {}

    /// A step of moving hash slots between groups. A late or repeated one does no harm.
    sealed interface MoveStep extends KeyspaceCommand {
        /// The state of an import that is finished. That of one in progress is its positive attempt.
        long FINISHED = 0;

        long CANCELLED = -1;

        String namespace();
    }

    /// Raises the epoch, and deletes the keys of other slots. Within an epoch, slots can only be removed.
    @Tag(22)
    @Since(FormatLevel.V0_4)
    record RetainSlots(String namespace, long epoch, SlotSet slots) implements MoveStep {}

    /// Discards any earlier attempt. The reply has the import's state and the group's time.
    @Tag(23)
    @Since(FormatLevel.V0_4)
    record BeginImport(String namespace, long epoch) implements MoveStep {}

    /// Stages keys, which no client sees yet.
    ///
    /// @param endsRecord false if the next chunk continues a large key
    @Tag(24)
    @Since(FormatLevel.V0_4)
    record ImportChunk(String namespace, long attempt, int index, byte[] bytes, boolean endsRecord)
            implements MoveStep {}

    /// Adds the staged keys and raises the epoch. This is the commit point of a move.
    ///
    /// @param sourceVersion that of the source's keyspace, which bounds the tokens of its watches
    /// @param policies by database
    @Tag(25)
    @Since(FormatLevel.V0_4)
    record FinishImport(
            String namespace,
            long attempt,
            SlotSet slots,
            long sourceVersion,
            int notifyFlags,
            List<EvictionPolicy> policies)
            implements MoveStep {}

    /// Rules out the import, unless it is finished. The reply is its state.
    @Tag(26)
    @Since(FormatLevel.V0_4)
    record CancelImport(String namespace, long epoch) implements MoveStep {}

    /// A step of the comparison of replicas. It changes no state.
    sealed interface Verification extends KeyspaceCommand {}

    /// Asks each replica for its digest at this point of the log.
    ///
    /// @param isFull whether to hash the whole state, rather than report the running digest
    /// @param tieBreaker the node that is right if no digest has a majority
    @Tag(8)
    record Checkpoint(long id, boolean isFull, int tieBreaker) implements Verification {}

    @Tag(9)
    record DigestReport(long checkpoint, int node, long digest) implements Verification {}

    /// Asks the leader to take a snapshot, for a replica that has diverged.
    @Tag(10)
    record RequestSnapshot() implements Verification {}
}

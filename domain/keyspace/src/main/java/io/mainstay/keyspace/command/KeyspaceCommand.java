package io.mainstay.keyspace.command;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.keyspace.api.ChannelReceivers;
import io.mainstay.keyspace.api.EvictionPolicy;

import java.util.Arrays;
import java.util.List;

/// A command in the keyspace's raft log.
@Encoded
@Since(KeyspaceCommand.LEVEL)
public sealed interface KeyspaceCommand {

    /// The format level of the first of these commands.
    int LEVEL = FormatLevel.V0_3;

    FieldCodec<KeyspaceCommand> CODEC = FieldCodec.of(KeyspaceCommand.class);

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
            implements KeyspaceCommand {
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
    }

    /// Runs a command under a lower memory limit, because other stores use the rest of the memory.
    @Tag(12)
    @Since(FormatLevel.V0_4)
    record ExecuteWithin(long limitBytes, Execute execute) implements KeyspaceCommand {}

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

    @Tag(5)
    record SetPolicy(String namespace, int database, EvictionPolicy policy)
            implements KeyspaceCommand {}

    @Tag(6)
    record SetNotifyFlags(String namespace, int flags) implements KeyspaceCommand {}

    @Tag(7)
    record RemoveNamespace(String namespace) implements KeyspaceCommand {}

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

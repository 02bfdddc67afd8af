package io.mainstay.coordination.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Leveled;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;
import java.util.List;

/// A command in the log of the raft group that holds a tree.
@Encoded
@Since(CoordinationCommand.LEVEL)
public sealed interface CoordinationCommand {

    /// The format level of the first of these commands.
    int LEVEL = FormatLevel.CLUSTERS;

    FieldCodec<CoordinationCommand> CODEC = FieldCodec.of(CoordinationCommand.class);

    /// @param password the secret that a client presents to resume the session on another
    ///     connection
    @Tag(1)
    record OpenSession(int timeoutMs, byte[] password) implements CoordinationCommand {}

    /// Moves a session to a new connection. Requests from the previous connection are rejected from
    /// then on.
    @Tag(2)
    record AttachSession(long session, byte[] password, int timeoutMs)
            implements CoordinationCommand {}

    /// Closes a session and deletes its ephemeral znodes.
    ///
    /// @param generation the expected generation; the command has no effect if the session was
    ///     reattached since
    @Tag(3)
    record CloseSession(long session, int generation) implements CoordinationCommand {}

    /// Applies one client's changes atomically.
    ///
    /// @param session 0 for an operator, who has no session
    /// @param identities the authenticated identities of the connection
    @Tag(CoordinationCommand.WRITE)
    record Write(
            long session, int generation, List<AclIdentity> identities, List<ZnodeChange> changes)
            implements CoordinationCommand {}

    /// Deletes empty containers and expired TTL znodes. Each is checked again when the command is
    /// applied.
    @Tag(5)
    record Sweep(List<String> paths) implements CoordinationCommand {}

    /// Makes zxids continue above `zxid`, so that no client sees a zxid twice after a restore.
    @Tag(6)
    record RaiseZxid(long zxid) implements CoordinationCommand {}

    /// @param mayWait whether the request is queued if the lock is busy
    @Tag(7)
    record Acquire(LockRequest request, boolean mayWait) implements CoordinationCommand {}

    /// Releases permits of a lock, or cancels a wait.
    @Tag(8)
    record Release(long session, String name, String holder) implements CoordinationCommand {}

    /// Cancels the wait for a lock. Has no effect if the lock was granted meanwhile: the same
    /// request may also be waiting through another node, whose client then knows that it holds the
    /// lock.
    @Tag(10)
    record CancelWait(long session, String name, String holder) implements CoordinationCommand {}

    /// Adds to a counter, unless the result would be below `min`.
    @Tag({AddToCounter.UNBOUNDED, AddToCounter.BOUNDED})
    @CodedBy(AddToCounter.class)
    record AddToCounter(String name, long delta, long min) implements CoordinationCommand, Leveled {

        static final int UNBOUNDED = 9;
        static final int BOUNDED = 11;

        /// Adds without a lower bound.
        public AddToCounter(String name, long delta) {
            this(name, delta, Long.MIN_VALUE);
        }

        @Override
        public int requiredLevel() {
            return min == Long.MIN_VALUE ? 0 : FormatLevel.TOOLS;
        }

        static void write(FieldWriter out, AddToCounter add) {
            boolean isBounded = add.min != Long.MIN_VALUE;
            out.number(isBounded ? BOUNDED : UNBOUNDED).text(add.name).number(add.delta);
            if (isBounded) {
                out.number(add.min);
            }
        }

        static AddToCounter read(FieldReader in, int tag) {
            return new AddToCounter(
                    in.text(), in.number(), tag == BOUNDED ? in.number() : Long.MIN_VALUE);
        }
    }

    /// Adds keys to a Bloom filter.
    ///
    /// @param expected the expected number of keys, used if the filter has to be created
    /// @param hashes the hashes of the keys, see [io.mainstay.coordination.api.BloomFilters]
    @Tag(12)
    @Since(FormatLevel.TOOLS)
    record AddToFilter(String filter, int expected, long[] hashes) implements CoordinationCommand {}

    /// Puts znodes of another ZooKeeper into the tree with their stats: all of them, or none.
    ///
    /// @param zxid the last one of the source; the tree continues above it
    /// @param znodes parents before their children
    @Tag(14)
    @Since(FormatLevel.V0_3)
    record Import(long zxid, List<ImportedZnode> znodes) implements CoordinationCommand {}

    @Tag(13)
    @Since(FormatLevel.TOOLS)
    record RemoveFilter(String filter) implements CoordinationCommand {}

    /// Applies a command in a namespace. A command without this wrapper applies in `default`,
    /// without a quota.
    ///
    /// @param quota the max number of znodes, locks or counters, whichever the command creates. It
    ///     is in the log because quotas are stored in another raft group
    @Tag(CoordinationCommand.IN_NAMESPACE)
    @Since(FormatLevel.V0_3)
    record InNamespace(CoordinationCommand command, String namespace, long quota)
            implements CoordinationCommand {}

    /// Moves a session from `default` to the namespace of the enclosing [InNamespace]. A ZooKeeper
    /// client opens its session before it logs in. Fails if the session has ephemeral znodes or
    /// locks, or is in a third namespace.
    @Tag(16)
    @Since(FormatLevel.V0_3)
    record BindSession(long session, int generation) implements CoordinationCommand {}

    /// Removes a namespace with its root znode and its sessions, unless it has anything else. A new
    /// namespace of this name must not inherit the root's data and ACL.
    @Tag(17)
    @Since(FormatLevel.V0_5)
    record RemoveNamespace(String namespace) implements CoordinationCommand {}

    int WRITE = 4;
    int IN_NAMESPACE = 15;

    /// Returns whether the bytes encode a [Write], which may be the first field of an [InNamespace].
    static boolean isWrite(ByteBuffer command) {
        int at = command.position();
        return command.get(command.get(at) == IN_NAMESPACE ? at + 1 : at) == WRITE;
    }
}

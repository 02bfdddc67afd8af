package io.mainstay.kernel.group;

import io.mainstay.common.Check;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/// A replicated state machine, which applies the committed commands of its raft group.
///
/// It must be deterministic: the same commands at the same offsets give the same state, replies and
/// effects on every replica. Time is the leader's, comes with the entry, and is monotonic per
/// group. Never read a clock, draw a random number, do I/O or iterate over an unordered collection.
/// The group's apply thread calls all methods, or the rebuild thread while a fenced group is
/// rebuilt. Calls are never concurrent.
///
/// @param <C> the decoded command, a sealed type of the domain
/// @param <R> the reply that the proposer gets, a sealed type of the domain
public interface StateMachine<C, R> {

    MachineId id();

    /// Decodes a command. `version` is the one that the proposer wrote. An exception fences the
    /// group: Mainstay encodes all commands itself, so an unreadable one means corruption or a bug.
    C decode(int version, ByteBuffer command);

    /// Decodes a command for a state machine that reads payloads of its commands again later.
    ///
    /// @param address the address of the first byte of `command`, see [PayloadStore]
    default C decode(int version, ByteBuffer command, long address) {
        return decode(version, command);
    }

    /// Decodes a command of [CommandBatcher#submitWithPayload]. Its payload stays in the journal,
    /// and is read from the [PayloadStore] by address and length. Only for groups of the kind
    /// [GroupKind#DATA].
    default C decodeWithPayload(
            int version, ByteBuffer head, long payloadAddress, int payloadBytes) {
        throw new Check.InvariantViolation(
                "state machine " + id() + " does not support large payloads");
    }

    /// Whether applying the command and the following [#publish] take time proportional to its
    /// size, regardless of the state. The driver thread, on which other nodes wait, may then apply
    /// it.
    ///
    /// @param command the encoded command; its position must not change
    default boolean isCheapToApply(ByteBuffer command) {
        return false;
    }

    /// Whether bytes of the command may be read from the [PayloadStore] later.
    default boolean retainsPayload(C command) {
        return false;
    }

    /// Returns the lowest address that may still be read from the [PayloadStore]; `Long.MAX_VALUE`
    /// if none.
    default long payloadsNeededFrom() {
        return Long.MAX_VALUE;
    }

    /// Returns the lowest address that is worth caching in the heap; lower ones are read from the
    /// journal.
    ///
    /// @param end the address after the last applied entry
    default long payloadsCachedFrom(long end) {
        return payloadsNeededFrom();
    }

    /// Reports each live payload that starts at or above `from` and below `to`. A payload is live
    /// if it may still be read from the [PayloadStore]. The order is free, and a shared payload may
    /// be reported more than once. A payload has at least one byte. Payloads that are not reported
    /// are lost.
    ///
    /// A state machine with [large payloads][#decodeWithPayload] also reports those that start
    /// below `from` and [may reach][PayloadStore#mayReach] it.
    default void forEachPayload(long from, long to, PayloadSink sink) {}

    /// Returns the total bytes of all live payloads, plus [#PAYLOAD_OVERHEAD_BYTES] for each. A
    /// shared payload may be counted once per reference.
    default long livePayloadBytes() {
        return 0;
    }

    /// Upper bound of the storage overhead of a payload in a [block][io.mainstay.kernel.group.payload.PayloadBlock].
    int PAYLOAD_OVERHEAD_BYTES = 32;

    /// Applies one command.
    ///
    /// @param offset the raft offset of the entry; several commands may share it, their order is
    ///     the order of calls
    /// @param timeMs the leader's Unix time in milliseconds, never decreasing
    Applied<R> apply(long offset, long timeMs, C command);

    /// Called on every replica before the first entry of a term is applied, and so before its leader
    /// serves. A power failure may have lost the last [Durability#LEADER_MEMORY] entries of the
    /// previous term.
    default void onNewTerm() {}

    /// Publishes immutable views. Called after one or more entries were applied; `appliedOffset` is
    /// the last of them. After a rebuild it is not called until the state has caught up with the
    /// last published offset.
    void publish(long appliedOffset);

    /// Whether [#publish] should follow the current batch even if more are committed, because the
    /// old views or the pending effects may hold much memory.
    default boolean isPublishDue() {
        return false;
    }

    /// Returns an upper bound of the heap that all published commands have allocated, if commands can
    /// write much more than their own size. Any thread.
    default long allocatedBytes() {
        return 0;
    }

    /// Writes the whole state. The same state must give the same bytes on every replica.
    void snapshot(SnapshotSink sink);

    /// Returns an immutable copy of the current state, which another thread writes while commands
    /// are applied. Returns `null` if only [#snapshot] is supported.
    default @Nullable FrozenState frozenState() {
        return null;
    }

    /// Replaces the whole state, which may be inconsistent after an exception, with a section that
    /// [#snapshot] wrote. [#publish] follows; in a rebuild, only after the earlier entries are
    /// reapplied.
    void restore(int version, StoredInput section);

    /// Restores a section that is in memory.
    default void restore(int version, ByteBuffer section) {
        restore(version, StoredInput.of(section));
    }

    /// Returns the directory with the files that snapshots refer to, or `null` if there are none.
    /// It is a subdirectory of the data directory that only this state machine uses. A referenced
    /// file must not change until a later snapshot is durable. Its name must mean the same on every
    /// replica, because a replica that installs the snapshot gets copies under the same names.
    default @Nullable String filesDirectory() {
        return null;
    }

    /// Called when the last [#snapshot] is durable and older ones will not be used again. Called
    /// once per snapshot, some time after it.
    default void onSnapshotDurable() {}

    /// Returns the highest snapshot version that this state machine can read.
    int snapshotVersion();

    /// Returns the version that [#snapshot] currently writes: that of the previous release,
    /// unless the state needs a newer one. That release can then read it until a new feature is used.
    default int writtenVersion() {
        return snapshotVersion();
    }

    /// Returns a digest of the whole state, equal on every replica at the same offset.
    long digest();

    /// Returns the digests that the state can have while no client has stored anything. Called on a
    /// new machine.
    default List<Long> unusedDigests() {
        return List.of(digest());
    }

    /// Receives the address and length of a payload.
    interface PayloadSink {
        void accept(long address, int bytes);

        /// Sets the storage class of the payloads that follow, initially 0. A sealed segment holds one class,
        /// so payloads that are released at about the same age should share one: their file is then deleted
        /// without copying. Only a hint, which may change and may differ between replicas. Use few classes.
        default void setStorageClass(long storageClass) {}
    }

    /// An immutable copy of a state.
    interface FrozenState {

        /// Writes the same bytes each time. Any thread.
        void snapshot(SnapshotSink sink);
    }

    /// Receives the bytes of a snapshot section in order.
    interface SnapshotSink {
        int PART_BYTES = 64 << 10;

        void write(ByteBuffer bytes);

        /// Drains a writer that has collected enough bytes, so that a large state needs no large buffer.
        default void writeIfFull(FieldWriter out) {
            if (out.bytesWritten() >= PART_BYTES) {
                write(out.take());
            }
        }
    }

    /// @param reply goes to the proposer once, on the leader
    /// @param effects run on the leader after the view was published, in order; followers drop them
    record Applied<R>(R reply, List<Runnable> effects) {
        public static <R> Applied<R> of(R reply) {
            return new Applied<>(reply, List.of());
        }
    }
}

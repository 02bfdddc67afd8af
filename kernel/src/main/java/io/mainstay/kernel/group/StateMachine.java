package io.mainstay.kernel.group;

import io.mainstay.common.Check;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;

/// What one state machine does with the commands that its raft group has agreed on.
///
/// Deterministic: the same commands at the same offsets give the same state, replies and effects on every member.
/// Time is the leader's, taken from the entry and monotonic per group; never read a clock, draw a random number, do I/O
/// or iterate over an unordered collection. All methods are called by the group's apply thread only; while a fenced group is rebuilt, by the
/// thread that does it instead. Never by two at once.
///
/// @param <C> the command after decoding, a sealed type of the domain
/// @param <R> the outcome that the proposer gets, a sealed type of the domain
public interface StateMachine<C, R> {

    MachineId id();

    /// Decodes a command. `version` is the one that the proposer wrote. An exception fences the group: commands are
    /// encoded by ourselves, so a command that cannot be read is damage or a broken assumption.
    C decode(int version, ByteBuffer command);

    /// As above, for a machine that finds bytes of its commands again later.
    ///
    /// @param address of the first byte of `command`, see [PayloadStore]
    default C decode(int version, ByteBuffer command, long address) {
        return decode(version, command);
    }

    /// Decodes a command of [CommandBatcher#submitWithPayload]: its body stays in the journal, and
    /// is read from [PayloadStore] by address and length. For groups of the kind
    /// [GroupKind#QUEUES].
    default C decodeWithPayload(int version, ByteBuffer head, long payloadAddress, int payloadBytes) {
        throw new Check.InvariantViolation("state machine " + id() + " does not support large payloads");
    }

    /// Whether a command takes no longer than its bytes suggest, whatever the state is, and so does [#publish] after it. Then the thread that other nodes wait for may apply it.
    ///
    /// @param command not decoded; its position stays
    default boolean isCheapToApply(ByteBuffer command) {
        return false;
    }

    /// Whether bytes of the command may be asked of [PayloadStore] later.
    default boolean retainsPayload(C command) {
        return false;
    }

    /// The lowest address that may still be asked of [PayloadStore]; `Long.MAX_VALUE` if none.
    default long payloadsNeededFrom() {
        return Long.MAX_VALUE;
    }

    /// The lowest address that is worth its place in the heap; what lies below is read from the journal.
    ///
    /// @param end behind the last entry that was applied
    default long payloadsCachedFrom(long end) {
        return payloadsNeededFrom();
    }

    /// Names each body that may still be asked of [PayloadStore] and begins at or above `from` and
    /// below `to`; in any order, the same one more than once if several need it. A body has at
    /// least one byte. What a machine with bodies does not name is lost.
    ///
    /// A machine with [large bodies][#decodeWithPayload] also names those that begin below `from`
    /// and [may reach][PayloadStore#mayReach] it.
    default void forEachPayload(long from, long to, PayloadSink sink) {}

    /// Bytes of all bodies that may still be asked of [PayloadStore], and [#PAYLOAD_OVERHEAD_BYTES]
    /// for each; one that several need may be counted for each.
    default long livePayloadBytes() {
        return 0;
    }

    /// What a body takes beside its bytes where it was moved to: a bound.
    int PAYLOAD_OVERHEAD_BYTES = 32;

    /// Applies one command.
    ///
    /// @param offset the raft offset of the entry; several commands may share it, their order is the order of calls
    /// @param timeMs the leader's Unix time in milliseconds, never decreasing
    Applied<R> apply(long offset, long timeMs, C command);

    /// Called after one or more entries were applied: publish immutable views now. `appliedOffset` is the last entry applied. During a rebuild
    /// it is not called before the state is as far as it was shown before.
    void publish(long appliedOffset);

    /// Writes the whole state; must give the same bytes for the same state on every member.
    void snapshot(SnapshotSink sink);

    /// The state of this moment, for another thread to write while commands go on. `null`: only [#snapshot] writes it.
    default @Nullable FrozenState frozenState() {
        return null;
    }

    /// Replaces the whole state, which may be half changed after an exception, by a section that [#snapshot] wrote. `publish` follows,
    /// in a rebuild after entries that were applied before.
    void restore(int version, ByteBuffer section);

    /// Where files lie that a snapshot names, if there are any: a folder of the data directory that is this machine's alone. What a snapshot names does not change as long as no
    /// later one is durable, and has no other meaning on any member: who takes the snapshot over gets copies of the same names.
    default @Nullable String filesDirectory() {
        return null;
    }

    /// What [#snapshot] wrote last is durable, and no older snapshot is used again. Called once for each, some time after it.
    default void onSnapshotDurable() {}

    /// The newest version of a snapshot that this machine reads.
    int snapshotVersion();

    /// The version of what [#snapshot] writes at this moment: the oldest that has room for the state, so that nodes of an earlier release read it while nothing new is used.
    default int writtenVersion() {
        return snapshotVersion();
    }

    /// A digest of the whole state, equal on every member at the same offset.
    long digest();

    /// Takes the place of one body.
    interface PayloadSink {
        void accept(long address, int bytes);
    }

    /// A state that does not change any more.
    interface FrozenState {

        /// Writes the same bytes each time. Any thread.
        void snapshot(SnapshotSink sink);
    }

    /// Takes the bytes of a snapshot section in order.
    interface SnapshotSink {
        void write(ByteBuffer bytes);
    }

    /// @param reply goes to the proposer once, on the leader
    /// @param effects run on the leader after the view was published, in order; followers drop them
    record Applied<R>(R reply, List<Runnable> effects) {
        public static <R> Applied<R> of(R reply) {
            return new Applied<>(reply, List.of());
        }
    }
}

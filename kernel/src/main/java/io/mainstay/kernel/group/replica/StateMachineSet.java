package io.mainstay.kernel.group.replica;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.LogEntryCodec;
import io.mainstay.kernel.group.NewerFormatException;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.FrozenState;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The state machines of one raft group, by machine number. Dispatches commands to them and
/// combines their snapshots. Confined to the apply thread.
///
/// A snapshot has, for each state machine in number order: machine (1), version (1), length (4),
/// section. For a section of 2 GiB or more, the length is -1 and is followed by one of 8 bytes.
public final class StateMachineSet {

    private static final int LONG_LENGTH = -1;

    private final TreeMap<Integer, StateMachine<?, ?>> byNumber = new TreeMap<>();

    /// The snapshot of the state before the first entry. A rebuild that finds no snapshot starts
    /// from it.
    private final ByteBuffer initialState;

    /// The numbers of the state machines that have received a command or a snapshot's section.
    private final BitSet used = new BitSet();

    /// Whether commands and sections of other state machines are skipped.
    private final boolean ignoreOthers;

    public StateMachineSet(List<StateMachine<?, ?>> machines) {
        this(machines, false);
    }

    private StateMachineSet(List<StateMachine<?, ?>> machines, boolean ignoreOthers) {
        this.ignoreOthers = ignoreOthers;
        for (StateMachine<?, ?> machine : machines) {
            var before = byNumber.put(machine.id().number(), machine);
            Check.that(
                    before == null,
                    "state machine %s is registered twice in one raft group",
                    machine.id());
        }
        initialState = serialize(sink -> snapshot(byNumber.values(), sink));
    }

    /// Creates a set that reads only the given state machines' part of a group's snapshot and log.
    public static StateMachineSet subset(List<StateMachine<?, ?>> machines) {
        return new StateMachineSet(machines, true);
    }

    /// Applies all commands of an entry, and collects their replies and effects. Returns whether a
    /// state machine retains a payload of the entry.
    ///
    /// @param address the address of the entry's first byte
    public boolean apply(
            long offset,
            long address,
            ByteBuffer entry,
            List<Object> replies,
            List<Runnable> effects) {
        int start = entry.position();
        boolean retainsPayload = false;
        long timeMs = LogEntryCodec.timeMs(entry);
        int count = LogEntryCodec.seekFirstCommand(entry);
        if (count > 1) {
            requireSupported(entry, count);
        }
        for (int i = 0; i < count; i++) {
            int length = entry.getInt();
            int number = entry.get();
            int version = entry.get() & 0xff;
            ByteBuffer command = entry.slice(entry.position(), length);
            entry.position(entry.position() + length);
            StateMachine<?, ?> machine = byNumber.get(number);
            if (machine == null) {
                Check.that(
                        ignoreOthers,
                        "the entry at offset %d has a command for unknown state machine %d",
                        offset,
                        number);
                continue;
            }
            used.set(number);
            long commandAddress = address + entry.position() - length - start;
            retainsPayload |=
                    apply(
                            machine,
                            offset,
                            timeMs,
                            version,
                            command,
                            commandAddress,
                            replies,
                            effects);
        }
        return retainsPayload;
    }

    /// Returns the state machine that a command at that offset addresses, for applying it.
    public StateMachine<?, ?> machine(int number, long offset) {
        StateMachine<?, ?> machine =
                Check.present(
                        byNumber.get(number),
                        "the entry at offset %d has a command for unknown state machine %d",
                        offset,
                        number);
        used.set(number);
        return machine;
    }

    /// Whether all commands of an entry are [cheap][StateMachine#isCheapToApply].
    public boolean isCheapToApply(ByteBuffer entry) {
        if (LogEntryCodec.isLarge(entry)) {
            return false;
        }
        for (int left = LogEntryCodec.seekFirstCommand(entry); left > 0; left--) {
            int length = entry.getInt();
            StateMachine<?, ?> machine = byNumber.get((int) entry.get());
            int at = entry.position() + 1;
            if (machine == null || !machine.isCheapToApply(entry.slice(at, length))) {
                return false;
            }
            entry.position(at + length);
        }
        return true;
    }

    /// Checks the format level of all commands before any is applied, because an entry is applied
    /// atomically.
    private static void requireSupported(ByteBuffer entry, int count) {
        int at = entry.position();
        for (int i = 0; i < count; i++) {
            FormatLevel.requireSupported(entry.get(at + Integer.BYTES + 1) & 0xff);
            at += Proposal.COMMAND_HEADER_BYTES + entry.getInt(at);
        }
    }

    private static <C, R> boolean apply(
            StateMachine<C, R> machine,
            long offset,
            long timeMs,
            int version,
            ByteBuffer bytes,
            long address,
            List<Object> replies,
            List<Runnable> effects) {
        C command = machine.decode(version, bytes, address);
        StateMachine.Applied<R> applied = machine.apply(offset, timeMs, command);
        replies.add(applied.reply());
        effects.addAll(applied.effects());
        return machine.retainsPayload(command);
    }

    /// Returns the lowest payload address that any state machine still needs.
    public long payloadsNeededFrom() {
        long lowest = Long.MAX_VALUE;
        for (StateMachine<?, ?> machine : byNumber.values()) {
            lowest = Math.min(lowest, machine.payloadsNeededFrom());
        }
        return lowest;
    }

    /// Returns the minimum of [StateMachine#payloadsCachedFrom] over all state machines.
    public long payloadsCachedFrom(long end) {
        long lowest = Long.MAX_VALUE;
        for (StateMachine<?, ?> machine : byNumber.values()) {
            lowest = Math.min(lowest, machine.payloadsCachedFrom(end));
        }
        return lowest;
    }

    /// Calls [StateMachine#forEachPayload(long, long, PayloadSink)] on all state machines.
    public void forEachPayload(long from, long to, StateMachine.PayloadSink sink) {
        for (StateMachine<?, ?> machine : byNumber.values()) {
            sink.setStorageClass(0);
            machine.forEachPayload(from, to, sink);
        }
    }

    public long livePayloadBytes() {
        long bytes = 0;
        for (StateMachine<?, ?> machine : byNumber.values()) {
            bytes += machine.livePayloadBytes();
        }
        return bytes;
    }

    /// Returns the [StateMachine#filesDirectory()] of each state machine that has one.
    public List<String> filesDirectories() {
        List<String> directories = new ArrayList<>();
        for (StateMachine<?, ?> machine : byNumber.values()) {
            String directory = machine.filesDirectory();
            if (directory != null) {
                directories.add(directory);
            }
        }
        return directories;
    }

    /// See [StateMachine#allocatedBytes]. Any thread.
    public long allocatedBytes() {
        long bytes = 0;
        for (StateMachine<?, ?> machine : byNumber.values()) {
            bytes += machine.allocatedBytes();
        }
        return bytes;
    }

    /// See [StateMachine#isPublishDue].
    public boolean isPublishDue() {
        for (StateMachine<?, ?> machine : byNumber.values()) {
            if (machine.isPublishDue()) {
                return true;
            }
        }
        return false;
    }

    public void publish(long appliedOffset) {
        byNumber.values().forEach(machine -> machine.publish(appliedOffset));
    }

    /// See [StateMachine#onNewTerm].
    public void onNewTerm() {
        byNumber.values().forEach(StateMachine::onNewTerm);
    }

    /// Streams the snapshot, so that a large state is never buffered in the heap. Each state
    /// machine is serialized twice, because its length precedes its section.
    public void snapshot(StateMachine.SnapshotSink sink) {
        snapshot(enabledMachines(), sink);
    }

    private void snapshot(Collection<StateMachine<?, ?>> machines, StateMachine.SnapshotSink sink) {
        machines.forEach(
                machine ->
                        writeSection(machine, machine.writtenVersion(), machine::snapshot, sink));
    }

    /// Returns the state machines that get a section in a snapshot.
    ///
    /// An unused one of a later level than 4 has none, so that nodes which lack it can read the snapshot.
    private List<StateMachine<?, ?>> enabledMachines() {
        return byNumber.values().stream()
                .filter(
                        machine ->
                                used.get(machine.id().number())
                                        || machine.id().since() <= FormatLevel.TOOLS)
                .toList();
    }

    private void writeSection(
            StateMachine<?, ?> machine,
            int version,
            FrozenState state,
            StateMachine.SnapshotSink sink) {
        int number = machine.id().number();
        // An array, so that the lambdas can update it.
        long[] length = {0};
        state.snapshot(bytes -> length[0] += bytes.remaining());
        ByteBuffer header =
                ByteBuffer.allocate(2 + Integer.BYTES + Long.BYTES)
                        .put((byte) number)
                        .put((byte) version);
        if (length[0] <= Integer.MAX_VALUE) {
            header.putInt((int) length[0]);
        } else {
            header.putInt(LONG_LENGTH).putLong(length[0]);
        }
        sink.write(header.flip());
        state.snapshot(
                bytes -> {
                    length[0] -= bytes.remaining();
                    sink.write(bytes);
                });
        Check.that(
                length[0] == 0,
                "state machine %d wrote two different snapshots of the same state",
                number);
    }

    /// Captures the current state of all state machines, or returns `null` if none supports
    /// [StateMachine#frozenState]. Those that do not support it are serialized now.
    ///
    /// @param onPart runs on the reading thread for each part of a frozen state, and may throw
    public @Nullable FrozenState frozenState(Runnable onPart) {
        Map<StateMachine<?, ?>, @Nullable FrozenState> all = new LinkedHashMap<>();
        List<StateMachine<?, ?>> enabled = enabledMachines();
        List<Integer> versions = enabled.stream().map(StateMachine::writtenVersion).toList();
        enabled.forEach(machine -> all.put(machine, machine.frozenState()));
        if (all.values().stream().allMatch(Objects::isNull)) {
            return null;
        }
        all.replaceAll(
                (machine, state) -> {
                    if (state != null) {
                        return sink ->
                                state.snapshot(
                                        bytes -> {
                                            onPart.run();
                                            sink.write(bytes);
                                        });
                    }
                    return copyOf(machine);
                });
        return sink -> {
            for (int i = 0; i < enabled.size(); i++) {
                StateMachine<?, ?> machine = enabled.get(i);
                writeSection(
                        machine, versions.get(i), Objects.requireNonNull(all.get(machine)), sink);
            }
        };
    }

    /// A failure is thrown when the copy is written, so that it fails only the snapshot.
    private static FrozenState copyOf(StateMachine<?, ?> machine) {
        try {
            ByteBuffer bytes = serialize(machine::snapshot);
            return sink -> sink.write(bytes.duplicate());
        } catch (RuntimeException e) {
            return _ -> {
                throw e;
            };
        }
    }

    private static ByteBuffer serialize(FrozenState state) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        state.snapshot(
                bytes -> {
                    byte[] copy = new byte[bytes.remaining()];
                    bytes.duplicate().get(copy);
                    all.writeBytes(copy);
                });
        return ByteBuffer.wrap(all.toByteArray());
    }

    public void onSnapshotDurable() {
        byNumber.values().forEach(StateMachine::onSnapshotDurable);
    }

    /// Restores each state machine exactly once. One without a section in the snapshot is reset to
    /// its initial state.
    public void restore(StoredInput snapshot) {
        TreeMap<Integer, Section> sections = sections(StoredInput.of(initialState));
        TreeMap<Integer, Section> stored = sections(snapshot);
        sections.putAll(stored);
        used.clear();
        byNumber.keySet().stream().filter(stored::containsKey).forEach(used::set);
        sections.forEach(
                (number, section) -> {
                    StateMachine<?, ?> machine = byNumber.get(number);
                    Check.that(
                            machine != null || ignoreOthers,
                            "the snapshot has a section for unknown state machine %d",
                            number);
                    if (machine != null) {
                        requireSupported(number, section.version, machine.snapshotVersion());
                        machine.restore(section.version, section.bytes);
                    }
                });
    }

    /// Resets every state machine to its initial state, which frees its memory and its files.
    public void clear() {
        restore(StoredInput.of(ByteBuffer.allocate(0)));
    }

    /// Checks a section's version. Each state machine has its own versions, which only increase.
    private static void requireSupported(int machine, int version, int supported) {
        if (version > supported) {
            throw new NewerFormatException(
                    "the snapshot section of state machine %d has version %d, but this release supports versions up to %d"
                            .formatted(machine, version, supported));
        }
    }

    private static TreeMap<Integer, Section> sections(StoredInput rest) {
        TreeMap<Integer, Section> sections = new TreeMap<>();

        while (rest.hasRemaining()) {
            int number = rest.get();
            int version = rest.get() & 0xff;
            int length = rest.getInt();
            sections.put(
                    number,
                    new Section(
                            version, rest.split(length == LONG_LENGTH ? rest.getLong() : length)));
        }
        return sections;
    }

    private record Section(int version, StoredInput bytes) {}

    /// Returns one digest per state machine, in number order.
    public List<Long> digests() {
        List<Long> digests = new ArrayList<>();
        byNumber.values().forEach(machine -> digests.add(machine.digest()));
        return digests;
    }
}

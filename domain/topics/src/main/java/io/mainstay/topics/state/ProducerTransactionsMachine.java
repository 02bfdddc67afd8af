package io.mainstay.topics.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.StoredInput;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.topics.api.ProducerTransactions.EndReason;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.command.ProducerTransactionCommand;
import io.mainstay.topics.command.ProducerTransactionCommand.Add;
import io.mainstay.topics.command.ProducerTransactionCommand.Begin;
import io.mainstay.topics.command.ProducerTransactionCommand.Complete;
import io.mainstay.topics.command.ProducerTransactionCommand.Decide;
import io.mainstay.topics.command.ProducerTransactionCommand.End;
import io.mainstay.topics.command.ProducerTransactionCommand.Ended;
import io.mainstay.topics.command.ProducerTransactionCommand.Enlist;
import io.mainstay.topics.command.ProducerTransactionCommand.Expire;
import io.mainstay.topics.command.ProducerTransactionCommand.Initialize;
import io.mainstay.topics.state.TransactionTransitions.Transition;
import io.mainstay.topics.view.ProducerTransactionView;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.CRC32C;

/// Stores transactional ids and the state of their transactions in a raft group. The coordinator on
/// the leader writes the transaction markers to the partitions.
public final class ProducerTransactionsMachine
        implements StateMachine<ProducerTransactionCommand, Outcome> {

    private static final int FIRST_VERSION = 1;

    /// Adds the previous producer id, the transaction number, the end reason and the successor.
    private static final int SNAPSHOT_VERSION = 2;

    /// A transactional id that is unused for this long expires; Kafka's default.
    private static final long TRANSACTIONAL_ID_EXPIRATION_MS = 7L * 24 * 60 * 60 * 1000;

    private static final long EXPIRATION_CHECK_INTERVAL_MS = 60L * 60 * 1000;

    private static final int ID_BYTES = 360;
    private static final int PARTITION_BYTES = 64;

    private final TreeMap<String, ProducerTransactionView> producers = new TreeMap<>();
    private final Set<String> changed = new HashSet<>();
    private final Map<String, ProducerTransactionView> views = new ConcurrentHashMap<>();
    private final Map<Long, ProducerTransactionView> byId = new ConcurrentHashMap<>();
    private final NamespaceBytes heapBytes = new NamespaceBytes();
    private long lastExpirationCheckMs;

    /// Returns the state of a transactional id; `null` if it is unknown. Any thread.
    public @Nullable ProducerTransactionView producer(String name) {
        return views.get(name);
    }

    /// Looks up the state by producer id.
    public @Nullable ProducerTransactionView producer(long id) {
        return byId.get(id);
    }

    /// Returns the state of all transactional ids. Any thread.
    public Collection<ProducerTransactionView> producers() {
        return Collections.unmodifiableCollection(views.values());
    }

    /// Returns the estimated heap. Any thread.
    public NamespaceBytes heapBytes() {
        return heapBytes;
    }

    /// Estimates the heap of a transactional id without an open transaction.
    public static long sizeOf(String name) {
        return ID_BYTES + 2 * HeapSize.of(name);
    }

    private static long sizeOf(@Nullable ProducerTransactionView view) {
        return view == null
                ? 0
                : sizeOf(view.name())
                        + (long) PARTITION_BYTES
                                * (view.partitions().size() + view.groups().size());
    }

    @Override
    public MachineId id() {
        return MachineId.PRODUCERS;
    }

    @Override
    public ProducerTransactionCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(ProducerTransactionCommand.CODEC, version, command);
    }

    @Override
    public Applied<Outcome> apply(long offset, long timeMs, ProducerTransactionCommand command) {
        expireIdleIds(timeMs);
        ProducerTransactionView current = producers.get(command.name());
        Transition transition =
                switch (command) {
                    case Initialize init ->
                            TransactionTransitions.initialize(timeMs, current, init);
                    case Enlist enlist -> TransactionTransitions.enlist(timeMs, current, enlist);
                    case Decide decide -> TransactionTransitions.decide(timeMs, current, decide);
                    case Expire expire -> TransactionTransitions.expire(timeMs, current, expire);
                    case Complete complete ->
                            TransactionTransitions.complete(timeMs, current, complete);
                    case ProducerTransactionCommand.FenceAll _ -> fenceAll(timeMs);
                    case ProducerTransactionCommand.ForgetNamespace(String namespace) ->
                            forget(namespace);
                    case Begin begin -> LegacyTransactionTransitions.begin(timeMs, current, begin);
                    case Add add -> LegacyTransactionTransitions.add(timeMs, current, add);
                    case End end -> LegacyTransactionTransitions.end(timeMs, current, end);
                    case Ended ended -> LegacyTransactionTransitions.ended(timeMs, current, ended);
                };
        ProducerTransactionView next = transition.next();
        if (next != null) {
            put(next);
        }
        return Applied.of(transition.reply());
    }

    private Transition fenceAll(long timeMs) {
        producers.replaceAll((_, view) -> TransactionTransitions.fenced(timeMs, view));
        changed.addAll(producers.keySet());
        return Transition.unchanged(Producer.NONE);
    }

    private Transition forget(String namespace) {
        List<String> names =
                producers.keySet().stream()
                        .filter(name -> QualifiedName.namespaceOf(name).equals(namespace))
                        .toList();
        names.forEach(producers::remove);
        changed.addAll(names);
        return Transition.unchanged(Producer.NONE);
    }

    private void put(ProducerTransactionView view) {
        producers.put(view.name(), view);
        changed.add(view.name());
    }

    private void expireIdleIds(long timeMs) {
        if (timeMs - lastExpirationCheckMs < EXPIRATION_CHECK_INTERVAL_MS) {
            return;
        }
        lastExpirationCheckMs = timeMs;
        producers
                .values()
                .removeIf(
                        view -> {
                            boolean expired =
                                    view.state() == State.EMPTY
                                            && timeMs - view.sinceMs()
                                                    >= TRANSACTIONAL_ID_EXPIRATION_MS;
                            if (expired) {
                                changed.add(view.name());
                            }
                            return expired;
                        });
    }

    @Override
    public void publish(long appliedOffset) {
        for (String name : changed) {
            ProducerTransactionView current = producers.get(name);
            ProducerTransactionView before =
                    current == null ? views.remove(name) : views.put(name, current);
            heapBytes.add(QualifiedName.namespaceOf(name), sizeOf(current) - sizeOf(before));
            if (before != null
                    && (current == null || current.producer().id() != before.producer().id())) {
                byId.remove(before.producer().id());
            }
            if (current != null) {
                byId.put(current.producer().id(), current);
            }
        }
        changed.clear();
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        FieldWriter out = new FieldWriter(4096);
        out.number(lastExpirationCheckMs);
        for (ProducerTransactionView view : producers.values()) {
            out.text(view.name()).number(view.producer().id()).number(view.producer().epoch());
            out.number(view.timeoutMs()).number(view.state().number()).number(view.sinceMs());
            out.number(view.partitions().size());
            view.partitions().forEach(out::number);
            out.number(view.groups().size());
            view.groups().forEach(out::number);
            out.flag(view.committed()).number(view.previous().epoch());
            out.number(view.previous().id())
                    .number(view.number())
                    .number(view.endReason().number());
            out.number(view.successor().id()).number(view.successor().epoch());
            sink.writeIfFull(out);
        }
        sink.write(out.finish());
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version >= FIRST_VERSION && version <= SNAPSHOT_VERSION,
                "Unsupported producer transactions snapshot version %d",
                version);
        changed.addAll(producers.keySet());
        producers.clear();
        FieldReader in = new FieldReader(section);
        lastExpirationCheckMs = in.number();
        while (in.hasMore()) {
            String name = in.text();
            Producer producer = new Producer(in.number(), (short) in.number());
            int timeoutMs = (int) in.number();
            State state = NumberedEnum.of(State.class, in.number());
            long sinceMs = in.number();
            Set<Long> partitions = new TreeSet<>();
            for (int left = in.count(1); left > 0; left--) {
                partitions.add(in.number());
            }
            Set<Integer> groups = new TreeSet<>();
            for (int left = in.count(1); left > 0; left--) {
                groups.add((int) in.number());
            }
            boolean committed = in.flag();
            short previousEpoch = (short) in.number();
            boolean extended = version == SNAPSHOT_VERSION;
            put(
                    new ProducerTransactionView(
                            name,
                            producer,
                            timeoutMs,
                            state,
                            sinceMs,
                            Collections.unmodifiableSet(partitions),
                            Collections.unmodifiableSet(groups),
                            committed,
                            extended
                                    ? new Producer(in.number(), previousEpoch)
                                    : LegacyTransactionTransitions.previous(
                                            producer, previousEpoch),
                            extended ? in.number() : 0,
                            extended
                                    ? NumberedEnum.of(EndReason.class, in.number())
                                    : EndReason.UNKNOWN,
                            extended
                                    ? new Producer(in.number(), (short) in.number())
                                    : Producer.NONE));
        }
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        snapshot(bytes -> crc.update(bytes));
        return crc.getValue();
    }
}

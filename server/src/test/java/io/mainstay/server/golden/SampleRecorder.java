package io.mainstay.server.golden;

import io.mainstay.kernel.group.StateMachine;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

import java.io.IOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Appends samples for the features and snapshot versions that have none.
final class SampleRecorder {

    private static final int MAX_VALUES = 3_000;
    private static final int MAX_COMMANDS = 3_000;
    private static final int MAX_ENTRIES = 120;
    private static final int MAX_ENTRIES_PER_KIND = 4;

    private SampleRecorder() {}

    /// Appends each example and generated value that covers a new feature.
    ///
    /// @return the reasons why values were dropped: the first failure of each kind
    static <T> Set<String> recordValues(GoldenFormat<T> format) throws IOException {
        Set<String> covered = new TreeSet<>();
        GoldenSample.read(format.name()).forEach(old -> covered.addAll(features(old)));
        Map<String, String> failures = new HashMap<>();
        Iterator<T> examples = format.examples().iterator();
        ValueGenerator generator = new ValueGenerator(1, false);
        for (int i = 0; i < MAX_VALUES; i++) {
            GoldenSample sample;
            try {
                sample =
                        sample(
                                format,
                                examples.hasNext() ? examples.next() : next(format, generator));
            } catch (Exception e) {
                Throwable cause = e.getCause() == null ? e : e.getCause();
                failures.putIfAbsent(cause.getClass().getName(), cause.toString());
                continue;
            }
            if (covered.addAll(features(sample))) {
                sample.appendTo(format.name());
            }
        }
        return new TreeSet<>(failures.values());
    }

    private static Set<String> features(GoldenSample sample) {
        Set<String> features = ValueDescriber.features(sample.value());
        features.add(sample.value().path("@") + " at level " + sample.version());
        if (sample.value().isArray()) {
            features.add("empty=" + sample.value().isEmpty());
        }
        return features;
    }

    @SuppressWarnings("unchecked")
    private static <T> T next(GoldenFormat<T> format, ValueGenerator generator)
            throws ReflectiveOperationException {
        return (T) generator.next(format.type());
    }

    private static <T> GoldenSample sample(GoldenFormat<T> format, T value) throws Exception {
        int version = format.version().applyAsInt(value);
        String hex = GoldenSample.hex(format.encoder().encode(value));
        T decoded = format.decoder().decode(version, GoldenSample.bytes(hex));
        JsonNode description = ValueDescriber.of(decoded);
        if (format.version().applyAsInt(decoded) != version
                || !GoldenSample.hex(format.encoder().encode(decoded)).equals(hex)) {
            throw new IllegalStateException("no round trip: " + description);
        }
        return new GoldenSample(version, hex, description);
    }

    /// Appends a snapshot, with the entries that lead to it, for each written version without one.
    static <C> void recordSnapshots(GoldenMachine<C> machine) throws IOException {
        Set<Integer> known = new TreeSet<>();
        GoldenSample.read(machine.snapshots()).forEach(old -> known.add(old.version()));
        StateMachine<C, ?> empty = machine.factory().get();
        for (int version = empty.writtenVersion(); version <= empty.snapshotVersion(); version++) {
            if (!known.contains(version)) {
                ArrayNode entries = entries(machine, version);
                StateMachine<C, ?> state = machine.replay(entries);
                if (state.writtenVersion() == version) {
                    new GoldenSample(version, GoldenMachine.snapshot(state), entries)
                            .appendTo(machine.snapshots());
                }
            }
        }
    }

    /// Collects commands that change the state and keep its snapshot at or below `maxVersion`.
    private static <C> ArrayNode entries(GoldenMachine<C> machine, int maxVersion) {
        GoldenFormat<C> format = machine.commands();
        Iterator<C> examples = format.examples().iterator();
        ValueGenerator generator = new ValueGenerator(1, true);
        Map<String, Integer> taken = new HashMap<>();
        ArrayNode entries = GoldenSample.JSON.createArrayNode();
        for (int i = 0; i < MAX_COMMANDS && entries.size() < MAX_ENTRIES; i++) {
            boolean example = examples.hasNext();
            try {
                GoldenSample command =
                        sample(format, example ? examples.next() : next(format, generator));
                String kind = kind(command.value());
                if (!example && taken.getOrDefault(kind, 0) >= MAX_ENTRIES_PER_KIND) {
                    continue;
                }
                StateMachine<C, ?> state = machine.replay(entries);
                String before = GoldenMachine.snapshot(state);
                String entry = command.version() + ":" + command.hex();
                Object reply = machine.apply(state, entries.size() + 1, entry);
                String after = GoldenMachine.snapshot(state);
                boolean grows = after.length() > before.length();
                // Accept removals only early, so that the final state is not empty.
                boolean wanted =
                        grows
                                || (!after.equals(before)
                                        && !taken.containsKey(kind)
                                        && i < MAX_COMMANDS / 2);
                if ((example || wanted) && state.writtenVersion() <= maxVersion) {
                    machine.factory()
                            .get()
                            .restore(state.writtenVersion(), GoldenSample.bytes(after));
                    entries.add(entry);
                    taken.merge(kind, grows ? 1 : 0, Integer::sum);
                    ValueDescriber.of(reply)
                            .findValues("session")
                            .forEach(id -> generator.offer(id.asLong()));
                }
            } catch (Exception _) {
                // A generated command that no service would propose.
            }
        }
        return entries;
    }

    /// Names a command by its record and by the records directly in it.
    private static String kind(JsonNode command) {
        StringBuilder kind = new StringBuilder(command.path("@").toString());
        command.forEach(
                field -> kind.append(field.isArray() ? field.path(0).path("@") : field.path("@")));
        return kind.toString();
    }
}

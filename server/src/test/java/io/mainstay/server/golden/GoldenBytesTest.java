package io.mainstay.server.golden;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.RpcMethod;

import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Checks every command, snapshot and peer frame against the bytes in `src/test/golden`.
///
/// CONTRIBUTING.md explains how to add samples for a new format.
class GoldenBytesTest {

    private static List<GoldenFormat<?>> formats() throws Exception {
        List<GoldenFormat<?>> all = new ArrayList<>(PeerCatalog.all());
        MachineCatalog.ALL.forEach(machine -> all.add(machine.commands()));
        return all;
    }

    @TestFactory
    Stream<DynamicTest> recordedBytesDecodeAndEncodeAsBefore() throws Exception {
        return formats().stream().map(format -> dynamicTest(format.name(), () -> check(format)));
    }

    private static <T> void check(GoldenFormat<T> format) throws Exception {
        Set<String> missing = ValueDescriber.features(format.type(), format.exempt());
        Set<String> failures = Set.of();
        GoldenSample.read(format.name())
                .forEach(old -> missing.removeAll(ValueDescriber.features(old.value())));
        if (GoldenSample.RECORDING
                && (!missing.isEmpty() || GoldenSample.read(format.name()).isEmpty())) {
            failures = SampleRecorder.recordValues(format);
        }
        List<GoldenSample> samples = GoldenSample.read(format.name());
        for (GoldenSample sample : samples) {
            T value = format.decoder().decode(sample.version(), sample.bytes());
            JsonNode decoded = ValueDescriber.of(value);
            assertThat(ValueDescriber.matches(sample.value(), decoded))
                    .as(
                            "%s: %s was %s and is now %s",
                            format.name(), sample.hex(), sample.value(), decoded)
                    .isTrue();
            assertThat(GoldenSample.hex(format.encoder().encode(value)))
                    .as("%s: bytes of %s", format.name(), decoded)
                    .isEqualTo(sample.hex());
            assertThat(format.version().applyAsInt(value))
                    .as("%s: format level of %s", format.name(), decoded)
                    .isEqualTo(sample.version());
            missing.removeAll(ValueDescriber.features(sample.value()));
        }
        assertThat(missing)
                .as("%s lacks samples: %s %s", format.name(), GoldenSample.HOW_TO_RECORD, failures)
                .isEmpty();
        assertThat(samples)
                .as("%s has no samples: %s %s", format.name(), GoldenSample.HOW_TO_RECORD, failures)
                .isNotEmpty();
    }

    @TestFactory
    Stream<DynamicTest> recordedSnapshotsAreRestoredAndReproducedByTheirLog() {
        return MachineCatalog.ALL.stream()
                .map(machine -> dynamicTest(machine.snapshots(), () -> check(machine)));
    }

    private static void check(GoldenMachine<?> machine) throws IOException {
        if (GoldenSample.RECORDING) {
            SampleRecorder.recordSnapshots(machine);
        }
        List<GoldenSample> samples = GoldenSample.read(machine.snapshots());
        for (GoldenSample sample : samples) {
            StateMachine<?, ?> restored = machine.factory().get();
            restored.restore(sample.version(), sample.bytes());
            restored.publish(sample.value().size());
            StateMachine<?, ?> replayed = machine.replay(sample.value());

            if (sample.version() < machine.factory().get().writtenVersion()) {
                assertThat(GoldenMachine.snapshot(restored))
                        .as("%s: the state of version %d", machine.snapshots(), sample.version())
                        .isEqualTo(GoldenMachine.snapshot(replayed));
            } else {
                checkWritten(machine, sample, restored);
                checkWritten(machine, sample, replayed);
            }
            assertThat(restored.digest()).isEqualTo(replayed.digest());
            assertThat(sample.hex()).isNotEqualTo(GoldenMachine.snapshot(machine.factory().get()));
        }
        StateMachine<?, ?> empty = machine.factory().get();
        assertThat(samples.stream().map(GoldenSample::version))
                .as("%s lacks a version: %s", machine.snapshots(), GoldenSample.HOW_TO_RECORD)
                .contains(empty.writtenVersion(), empty.snapshotVersion());
    }

    /// A cluster that is not finalized sends this snapshot to nodes of the previous release.
    private static void checkWritten(
            GoldenMachine<?> machine, GoldenSample sample, StateMachine<?, ?> state) {
        assertThat(state.writtenVersion())
                .as("%s: the oldest written version that holds the state", machine.snapshots())
                .isEqualTo(sample.version());
        assertThat(GoldenMachine.snapshot(state))
                .as("%s: the bytes of version %d", machine.snapshots(), sample.version())
                .isEqualTo(sample.hex());
    }

    @Test
    void storedNumbersKeepTheirMeaning() throws Exception {
        List<String> present = StableNumbers.present();
        if (GoldenSample.RECORDING) {
            StableNumbers.append(present);
        }
        List<String> recorded = StableNumbers.recorded();
        assertThat(present).as("a recorded number never changes").containsAll(recorded);
        assertThat(recorded).as(GoldenSample.HOW_TO_RECORD).containsAll(present);
        assertThat(present.stream().map(line -> line.replaceFirst(" \\w+$", "")))
                .as("two constants of one type with the same number")
                .doesNotHaveDuplicates();
    }

    @Test
    void everyStateMachineIsInTheCatalog() {
        assertThat(MachineCatalog.ALL.stream().map(GoldenMachine::id))
                .as("the machines of MachineCatalog")
                .containsExactlyInAnyOrderElementsOf(
                        EnumSet.complementOf(EnumSet.of(MachineId.PROBE)));
    }

    @Test
    void everyCallBetweenNodesIsInTheCatalog() throws Exception {
        List<String> names = formats().stream().map(GoldenFormat::name).toList();
        assertThat(names).doesNotHaveDuplicates();
        for (Field number : RpcMethod.Numbers.class.getFields()) {
            assertThat(names)
                    .as("the formats of PeerCatalog, for %s", number.getName())
                    .contains(PeerCatalog.request(number.getInt(null)));
        }
    }

    @Test
    void everyFileOfSamplesIsChecked() throws Exception {
        List<String> checked = new ArrayList<>(List.of(StableNumbers.FILE));
        formats().forEach(format -> checked.add(format.name() + ".jsonl"));
        MachineCatalog.ALL.forEach(machine -> checked.add(machine.snapshots() + ".jsonl"));
        try (Stream<Path> files = Files.walk(GoldenSample.DIRECTORY)) {
            assertThat(
                            files.filter(Files::isRegularFile)
                                    .map(GoldenSample.DIRECTORY::relativize)
                                    .map(Path::toString))
                    .isSubsetOf(checked);
        }
    }
}

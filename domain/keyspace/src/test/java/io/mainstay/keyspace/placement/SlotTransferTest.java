package io.mainstay.keyspace.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.FieldWriter;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.StoredInput;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.MoveStep;
import io.mainstay.keyspace.rules.RandomRedisCommands;
import io.mainstay.keyspace.service.PlainCommands;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.view.ImportCodec;
import io.mainstay.keyspace.view.NamespaceData;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Moves keys between two state machines.
class SlotTransferTest {
    private static final String NAMESPACE = "shop";
    private static final long EPOCH = 4;

    private final Group source = new Group();
    private final Group target = new Group();
    private final long attempt = begin();
    private int nextChunk;

    private static final class Group {
        KeyspaceMachine machine = new KeyspaceMachine(1 << 24);
        long offset;
        long timeMs = 1_000_000;

        Group() {
            apply(
                    new KeyspaceCommand.InitializeAtLevel6(
                            new KeyspaceCommand.Initialize(1, 2, 1 << 28), 1));
        }

        Object apply(KeyspaceCommand command) {
            CommandOutcome outcome = machine.apply(++offset, timeMs, command).reply();
            machine.publish(offset);
            return outcome.isMoved() ? "moved" : PlainCommands.valueOf(outcome.reply());
        }

        Object call(long epoch, String words) {
            return apply(
                    new KeyspaceCommand.Routed(
                            epoch, HashSlots.ANY, execute(List.of(words.split(" ")))));
        }

        NamespaceData data() {
            return machine.view().keyspace().namespace(NAMESPACE);
        }

        void restart() {
            FieldWriter out = new FieldWriter(64);
            machine.snapshot(out::raw);
            KeyspaceMachine restored = new KeyspaceMachine(1 << 24);
            restored.restore(machine.writtenVersion(), StoredInput.of(out.finish()));
            restored.publish(offset);
            assertThat(restored.digest()).isEqualTo(machine.digest());
            machine = restored;
        }

        List<ByteBuffer> contents() {
            List<ByteBuffer> all = new ArrayList<>();
            IntStream.range(0, RedisCommands.DATABASES)
                    .forEach(
                            number ->
                                    data().database(number)
                                            .entries()
                                            .forEach(
                                                    entry -> {
                                                        FieldWriter out = new FieldWriter(64);
                                                        ImportCodec.writePut(
                                                                number,
                                                                entry,
                                                                entry.deadlineMs(),
                                                                out,
                                                                _ -> {});
                                                        all.add(out.finish());
                                                    }));
            return all;
        }
    }

    private static KeyspaceCommand.Execute execute(List<String> words) {
        return new KeyspaceCommand.Execute(
                NAMESPACE,
                0,
                false,
                false,
                NamespaceQuota.UNLIMITED,
                false,
                List.of(),
                List.of(
                        KeyspaceCommand.Invocation.of(
                                PlainCommands.arguments(words.toArray(String[]::new)))));
    }

    private long begin() {
        return (Long)
                ((List<?>) target.apply(new KeyspaceCommand.BeginImport(NAMESPACE, EPOCH)))
                        .getFirst();
    }

    /// Sends each chunk twice, and restarts the target after it.
    private void send(KeyExporter exporter) {
        while (exporter.nextChunk() instanceof KeyExporter.Chunk chunk) {
            var command =
                    new KeyspaceCommand.ImportChunk(
                            NAMESPACE, attempt, nextChunk++, chunk.bytes(), chunk.endsRecord());
            assertThat(List.of(target.apply(command), target.apply(command))).containsOnly("OK");
            target.restart();
        }
    }

    private Object finish(SlotSet slots) {
        return target.apply(
                new KeyspaceCommand.FinishImport(
                        NAMESPACE,
                        attempt,
                        slots,
                        source.machine.view().keyspace().version(),
                        0,
                        Collections.nCopies(RedisCommands.DATABASES, EvictionPolicy.NOEVICTION)));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void passesCopyEveryChange(int seed) {
        SlotSet moving = SlotSet.ALL.highest(seed * HashSlots.COUNT / 6);
        KeyExporter exporter = new KeyExporter(moving, 0);
        Random random = new Random(seed);
        for (List<String> command : RandomRedisCommands.episode(seed, 600)) {
            source.apply(execute(command));
            source.call(0, "INCR n" + random.nextInt(500));
            source.call(0, "DEL n" + random.nextInt(900));
            if (random.nextInt(60) == 0) {
                exporter.startPass(source.data());
                send(exporter);
            }
        }
        source.call(0, "SETRANGE large 1500000 end");
        List<ByteBuffer> expected = source.contents();
        exporter.startPass(source.data());
        send(exporter);
        assertThat(target.contents()).isEmpty();

        finish(moving);
        source.apply(new KeyspaceCommand.RetainSlots(NAMESPACE, EPOCH, SlotSet.ALL.minus(moving)));

        assertThat(Stream.concat(source.contents().stream(), target.contents().stream()))
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(target.machine.view().keyspace().usedBytes())
                .isEqualTo(target.data().usedBytes())
                .isPositive();
    }

    @Test
    void keysKeepTheirTtlInAGroupWithAnotherTime() {
        source.call(0, "SET lock a PX 5000");
        source.call(0, "SET old a PX 10");
        target.timeMs += 60_000;
        KeyExporter exporter = new KeyExporter(SlotSet.ALL, 60_000);
        exporter.startPass(source.data());
        exporter.deleteExpired(source.timeMs + 20);
        send(exporter);
        finish(SlotSet.ALL);

        assertThat(target.call(EPOCH, "PTTL lock")).isEqualTo(5_000L);
        assertThat(target.call(EPOCH, "GET old")).isNull();
    }

    @Test
    void freezeRejectsOldRequestsAndReturnsUnclaimedElements() {
        var pop =
                new KeyspaceCommand.Pop(
                        new KeyspaceCommand.NodeRun(1, 7),
                        1,
                        false,
                        Long.MAX_VALUE,
                        execute(List.of("BLPOP", "jobs", "0")));
        source.apply(pop);
        source.call(0, "RPUSH jobs a");
        source.apply(new KeyspaceCommand.RetainSlots(NAMESPACE, EPOCH, SlotSet.ALL));
        source.apply(new KeyspaceCommand.RetainSlots(NAMESPACE, EPOCH - 1, SlotSet.EMPTY));

        assertThat(source.apply(pop)).isEqualTo("moved");
        assertThat(source.call(0, "DEL jobs")).isEqualTo("moved");
        assertThat(source.call(EPOCH, "LPOP jobs")).isEqualTo("a");
    }

    @Test
    void supersededOrCancelledImportCannotFinish() {
        assertThat(begin()).isGreaterThan(attempt);
        assertThat(finish(SlotSet.ALL)).isNotEqualTo("OK");
        target.apply(new KeyspaceCommand.CancelImport(NAMESPACE, EPOCH));
        assertThat(begin()).isEqualTo(MoveStep.CANCELLED);
        assertThat(target.call(EPOCH, "GET a")).isEqualTo("moved");
    }

    @Test
    void finishedImportCannotBeCancelled() {
        finish(SlotSet.ALL);
        assertThat(target.apply(new KeyspaceCommand.CancelImport(NAMESPACE, EPOCH)))
                .isEqualTo(MoveStep.FINISHED);
        assertThat(begin()).isEqualTo(MoveStep.FINISHED);
    }
}

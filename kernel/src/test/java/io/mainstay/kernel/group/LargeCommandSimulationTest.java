package io.mainstay.kernel.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/// Large commands under every fault: each is applied whole and once or not at all, a rejected one
/// never, and every chunk of a payload survives sealing and snapshot transfer. Chunks are small
/// here, so that faults often fall between them.
@Execution(ExecutionMode.CONCURRENT)
@ResourceLock(value = QuietLog.LOG, mode = ResourceAccessMode.READ)
class LargeCommandSimulationTest {

    private static final int CHUNK_BYTES = 1_000;

    @Test
    void largeCommandsAreAtomicAcrossFailovers() {
        SimChecker.Counts total = run("largeCommandsAreAtomicAcrossFailovers", 3, 3, mix -> {});
        assertThat(total.largeForwarded).isPositive();
        assertThat(total.sealedBytes).isPositive();
        assertThat(total.installs).isPositive();
    }

    @Test
    void largeCommandsAreAtomicAcrossPowerCuts() {
        SimChecker.Counts total =
                run("largeCommandsAreAtomicAcrossPowerCuts", 2, 1, mix -> mix.powerMs = 700);
        assertThat(total.large).isPositive();
        assertThat(total.sealedBytes).isPositive();
    }

    @Test
    void newReplicasReceiveEveryChunk() {
        SimChecker.Counts total =
                run(
                        "newReplicasReceiveEveryChunk",
                        2,
                        4,
                        mix -> {
                            mix.bootstrapNodes = 1;
                            mix.votersMs = 150;
                        });
        assertThat(total.large).isPositive();
        assertThat(total.pieces).isPositive();
    }

    @Test
    void machineThatReportsOnlyTheStartOfAPayloadIsDetected() {
        String failure =
                SimulationRunner.firstFailure(
                        1, 1, () -> mix(_ -> {}), () -> new LargeWorkload(StartOnlyMachine::new));
        assertThat(failure).contains("does not report a large payload");
    }

    private static SimChecker.Counts run(
            String test, int seeds, int nodes, Consumer<FaultMix> change) {
        return SimulationRunner.run(
                "kernel LargeCommandSimulationTest#" + test,
                seeds,
                nodes,
                () -> mix(change),
                () -> new LargeWorkload(PayloadMachine::new),
                PlantedBug.NONE);
    }

    private static FaultMix mix(Consumer<FaultMix> change) {
        return FaultMix.allFaultsWith(change.andThen(mix -> mix.chunkBytes = CHUNK_BYTES));
    }

    /// A planted bug: reports only payloads that start in the range.
    private static final class StartOnlyMachine
            extends ForwardingMachine<PayloadMachine.Command, Long> {

        StartOnlyMachine() {
            super(new PayloadMachine());
        }

        @Override
        public void forEachPayload(long from, long to, PayloadSink sink) {
            machine.forEachPayload(
                    from,
                    to,
                    (address, bytes) -> {
                        if (address >= from) {
                            sink.accept(address, bytes);
                        }
                    });
        }
    }

    private record LargeWorkload(Supplier<StateMachine<?, ?>> machine) implements SimWorkload {

        private static final int KEPT = 10;

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            return List.of(machine.get());
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            byte[] body = new byte[1 + random.nextInt(400)];
            random.nextBytes(body);
            return new Command(MachineId.QUEUES, 1, PayloadMachine.put(number, KEPT, body));
        }

        @Override
        public @Nullable Large large(long number, RandomGenerator random) {
            if (random.nextInt(6) != 0) {
                return null;
            }
            // Often at the edge of a chunk.
            int rest = random.nextBoolean() ? random.nextInt(-1, 2) : random.nextInt(CHUNK_BYTES);
            byte[] bytes = new byte[random.nextInt(1, 13) * CHUNK_BYTES + rest];
            random.nextBytes(bytes);
            ByteBuffer payload = ByteBuffer.wrap(bytes);
            ByteBuffer head = ByteBuffer.allocate(0);
            if (random.nextBoolean()) {
                head = PayloadMachine.putHead(number, KEPT, payload);
            } else {
                // The checker compares a checksum of all bytes that the machine gets.
                payload.duplicate().put(PayloadMachine.remove(number));
            }
            return new Large(new Command(MachineId.QUEUES, 1, head), payload);
        }

        @Override
        public boolean repeatsCommands() {
            return false;
        }
    }
}

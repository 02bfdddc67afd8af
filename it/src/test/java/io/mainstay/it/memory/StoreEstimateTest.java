package io.mainstay.it.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/// Compares each store's estimate with the live heap, in a JVM that does nothing else.
@LongTest
@Tag("memory-limits")
class StoreEstimateTest {

    private static final String PREFIX = "sample;";

    /// Prints the name, the estimate and the measured heap of each sample.
    static final class Measurement {

        private Measurement() {}

        static void main() {
            StoreSamples.all()
                    .forEach(
                            (name, sample) -> {
                                LongSupplier[] state = {sample.get()};
                                long estimate = state[0].getAsLong();
                                long filled = liveBytes();
                                state[0] = () -> 0;
                                long measured = filled - liveBytes();
                                Reference.reachabilityFence(state);
                                System.out.println(PREFIX + name + ";" + estimate + ";" + measured);
                            });
        }

        private static long liveBytes() {
            System.gc();
            return ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                    .sum();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
    void estimatesAreAtMostTenPercentTooLow(String collector, @TempDir Path directory) {
        var command =
                new JavaProcess.Command(
                        "the measurement",
                        JavaProcess.sameJava(),
                        // Without the dead ratio of 0, a full collection leaves some garbage in
                        // place.
                        List.of(
                                "-Xmx512m",
                                collector,
                                "-XX:MarkSweepDeadRatio=0",
                                "-XX:TieredStopAtLevel=1"),
                        System.getProperty("java.class.path"),
                        Measurement.class.getName(),
                        List.of(),
                        directory.resolve("log"));
        try (JavaProcess process = JavaProcess.start(command)) {
            Conditions.await("the measurement", Duration.ofMinutes(2), () -> !process.isAlive());
            System.out.print(process.log());

            assertThat(process.log().lines().filter(line -> line.startsWith(PREFIX)))
                    .hasSize(StoreSamples.all().size())
                    .allSatisfy(
                            line -> {
                                String[] fields = line.split(";", -1);
                                long measured = Long.parseLong(fields[3]);
                                assertThat(measured)
                                        .as("the sample is large enough")
                                        .isGreaterThan(500_000);
                                assertThat(Long.parseLong(fields[2]))
                                        .isBetween(measured * 9 / 10, measured * 3);
                            });
        }
    }
}

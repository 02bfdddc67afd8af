package io.mainstay.registry.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.lease.LeaseCounts;
import io.mainstay.registry.relay.HeartbeatBatch.Heartbeat;
import io.mainstay.registry.relay.HeartbeatBatch.SessionEnd;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

class HeartbeatBatchCodecTest {

    private static final String[] STRINGS = {
        "", "default", "ORDERS", "größe \u2603", "127.0.0.1", "a\0b"
    };
    private final HeartbeatBatchCodec codec = new HeartbeatBatchCodec();

    private static HeartbeatBatch randomBatch(SplittableRandom random) {
        List<Heartbeat> heartbeats = new ArrayList<>();
        List<SessionEnd> ends = new ArrayList<>();
        List<Scope> held = new ArrayList<>();
        for (int i = random.nextInt(50); i > 0; i--) {
            heartbeats.add(
                    new Heartbeat(
                            key(random),
                            random.nextLong(1L << 40),
                            text(random),
                            text(random),
                            random.nextInt(20) == 0));
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            ends.add(new SessionEnd(key(random), random.nextLong(1L << 50), text(random)));
            held.add(
                    new Scope(
                            text(random),
                            text(random),
                            random.nextBoolean(),
                            random.nextInt(1_000),
                            random.nextInt(1_000),
                            random.nextLong(1L << 45),
                            text(random)));
        }
        return new HeartbeatBatch(
                random.nextLong(),
                random.nextBoolean(),
                random.nextInt(10_000),
                new LeaseCounts(random.nextInt(200_000), random.nextInt(9), random.nextInt(9)),
                held,
                heartbeats,
                ends,
                random.nextBoolean()
                        ? List.of()
                        : List.of(
                                new HeartbeatBatch.Host(
                                        text(random),
                                        random.nextInt(9),
                                        random.nextLong(1L << 40) - 1,
                                        random.nextBoolean(),
                                        random.nextLong(1L << 40))));
    }

    private static InstanceKey key(SplittableRandom random) {
        return new InstanceKey(text(random), text(random), text(random));
    }

    private static String text(SplittableRandom random) {
        return STRINGS[random.nextInt(STRINGS.length)];
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void batchSurvivesRoundTrip(long seed) {
        HeartbeatBatch batch = randomBatch(new SplittableRandom(seed));
        assertThat(codec.decode(codec.encode(batch))).isEqualTo(batch);
    }

    /// Corrupt bytes, or those of another release, may cause an exception, but no allocation for
    /// data that is not there.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void corruptBytesAreRejectedOrDecodeToAnotherBatch(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int refused = 0;
        for (int i = 0; i < 2_000; i++) {
            byte[] bytes = codec.encode(randomBatch(random)).array();
            for (int n = 1 + random.nextInt(3); n > 0; n--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            try {
                codec.decode(ByteBuffer.wrap(bytes, 0, 1 + random.nextInt(bytes.length)));
            } catch (RuntimeException notAWord) {
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(100);
    }
}

package io.mainstay.head.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

class ConnectionLimiterTest {
    private final ConnectionLimiter limiter = new ConnectionLimiter("test", 100);
    private final List<Integer> closed = new ArrayList<>();

    private record Fake(int id, boolean isIdle, List<Integer> closed)
            implements ConnectionLimiter.Connection {
        @Override
        public void close() {
            closed.add(id);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Fake fake && fake.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    private boolean connect(int id, int port, boolean isIdle, boolean isTls) {
        return limiter.admit(new Fake(id, isIdle, closed), port, isTls);
    }

    @Test
    void aNewConnectionReplacesTheOldestIdleOnes() {
        for (int id = 0; id < 100; id++) {
            connect(id, 1, id >= 10, false);
        }
        assertThat(closed).isEmpty();

        assertThat(connect(100, 1, false, true)).isTrue();
        assertThat(closed).containsExactly(10, 11);
    }

    @Test
    void withoutMemoryANewConnectionNeedsAnIdleOneToReplace() {
        for (int id = 0; id < 70; id++) {
            connect(id, 1, id == 5, false);
        }

        assertThat(limiter.admit(new Fake(70, false, closed), 1, false, false)).isTrue();
        assertThat(limiter.admit(new Fake(71, false, closed), 1, false, false)).isFalse();
        assertThat(limiter.admit(new Fake(72, false, closed), 2, false, false)).isTrue();
        assertThat(closed).containsExactly(5);
    }

    @Test
    void busyConnectionsStayAndAnotherPortKeepsItsReserve() {
        assertThat(IntStream.range(0, 200).filter(id -> connect(id, 1, false, false))).hasSize(100);
        limiter.release(new Fake(0, false, closed));
        assertThat(connect(0, 1, false, false)).isTrue();

        assertThat(IntStream.range(200, 400).filter(id -> connect(id, 2, false, false)))
                .hasSize(ConnectionLimiter.RESERVED_PER_PORT);
        assertThat(closed).isEmpty();
    }
}

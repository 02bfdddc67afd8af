package io.mainstay.messaging.topology.state;

import static io.mainstay.messaging.topology.TopologyFixture.VHOST;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyChange.DeleteUserLimit;
import io.mainstay.messaging.api.TopologyChange.DeleteVhost;
import io.mainstay.messaging.api.TopologyChange.DeleteVhostLimit;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostLimit;
import io.mainstay.messaging.topology.TopologyFixture;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Arrays;

class LimitsTest {

    private final TopologyFixture topology = new TopologyFixture();

    private void setQueueLimit(long max) {
        topology.assertApplied(new PutVhostLimit(VHOST, VhostLimit.MAX_QUEUES, max));
    }

    @Test
    void vhostQueueLimitIsEnforced() {
        setQueueLimit(2);
        topology.assertApplied(TopologyFixture.declare("a"));
        topology.assertApplied(TopologyFixture.declare("b"));
        topology.assertRejected(
                TopologyFixture.declare("c"),
                MessagingError.PRECONDITION_FAILED,
                "cannot declare queue 'c': queue limit in vhost '/' (2) is reached");
        topology.assertRejected(
                TopologyFixture.exclusive("c", "someone"),
                MessagingError.PRECONDITION_FAILED,
                "cannot declare queue 'c': queue limit in vhost '/' (2) is reached");
        topology.assertApplied(TopologyFixture.declare("b"));

        setQueueLimit(1);
        assertThat(topology.vhost().queues()).hasSize(2);
        setQueueLimit(3);
        topology.assertApplied(TopologyFixture.declare("c"));
        setQueueLimit(-1);
        topology.assertApplied(TopologyFixture.declare("d"));
        setQueueLimit(0);
        topology.assertApplied(TopologyFixture.declare("a"));
        topology.assertApplied(new DeleteVhostLimit(VHOST, VhostLimit.MAX_QUEUES));
        topology.assertApplied(TopologyFixture.declare("e"));
    }

    @Test
    void limitsAreListedAndDeletedWithTheirVhost() {
        topology.assertRejected(
                new PutVhostLimit("shop", VhostLimit.MAX_CONNECTIONS, 1),
                MessagingError.NOT_FOUND,
                "vhost 'shop' not found");
        topology.assertApplied(new PutVhost("shop", ""));
        PutVhostLimit limit = new PutVhostLimit("shop", VhostLimit.MAX_CONNECTIONS, 7);
        assertThat(topology.change(limit)).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.change(limit)).isEqualTo(TopologyUpdate.UNCHANGED);
        assertThat(topology.view().vhost("shop").effectiveLimit(VhostLimit.MAX_CONNECTIONS))
                .isEqualTo(7);
        assertThat(topology.view().vhost("shop").effectiveLimit(VhostLimit.MAX_QUEUES))
                .isEqualTo(Long.MAX_VALUE);
        topology.assertApplied(new DeleteVhost("shop"));
        topology.assertApplied(new PutVhost("shop", ""));
        assertThat(topology.view().vhost("shop").limits()).isEmpty();
    }

    @Test
    void userLimitsAreListedUntilTheLastIsDeleted() {
        topology.assertApplied(new PutUserLimit("ann", UserLimit.MAX_CHANNELS, 5));
        topology.assertApplied(new PutUserLimit("ann", UserLimit.MAX_CONNECTIONS, -1));
        assertThat(topology.view().effectiveLimit("ann", UserLimit.MAX_CHANNELS)).isEqualTo(5);
        assertThat(topology.view().effectiveLimit("ann", UserLimit.MAX_CONNECTIONS))
                .isEqualTo(Long.MAX_VALUE);
        assertThat(topology.view().effectiveLimit("bob", UserLimit.MAX_CHANNELS))
                .isEqualTo(Long.MAX_VALUE);
        DeleteUserLimit delete = new DeleteUserLimit("ann", UserLimit.MAX_CHANNELS);
        assertThat(topology.change(delete)).isEqualTo(TopologyUpdate.CHANGED);
        assertThat(topology.change(delete)).isEqualTo(TopologyUpdate.UNCHANGED);
        topology.assertApplied(new DeleteUserLimit("ann", UserLimit.MAX_CONNECTIONS));
        assertThat(topology.view().userLimits()).isEmpty();
    }

    @Test
    void oldSnapshotsWithoutLimitsOrIncarnationsAreRead() {
        topology.assertApplied(TopologyFixture.declare("a"));
        byte[] bytes = TopologyFixture.snapshot(topology.machine);
        // The snapshot ends with four empty lists: two for limits, one for incarnations and one for
        // tags.
        int[] bytesToTrim = {0, 4, 2, 1, 0};
        for (int version = 1; version <= 4; version++) {
            byte[] old = Arrays.copyOf(bytes, bytes.length - bytesToTrim[version]);
            TopologyFixture other = new TopologyFixture();
            other.machine.restore(version, ByteBuffer.wrap(old));
            other.machine.publish(10);
            assertThat(TopologyFixture.contents(other.view()))
                    .isEqualTo(TopologyFixture.contents(topology.view()));
        }
    }
}

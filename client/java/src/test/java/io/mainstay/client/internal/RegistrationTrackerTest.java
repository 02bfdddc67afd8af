package io.mainstay.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.InstanceStatus;
import io.mainstay.client.Registration;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.ClientFrame.FrameCase;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.Status;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests rapid changes of a registration, and nodes that reject one they accepted earlier.
class RegistrationTrackerTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final FakeNodeTransport node = new FakeNodeTransport(loop);
    private final Callbacks callbacks = new Callbacks();
    private final Link link = new Link(ClientOptions.builder().build(), loop, node, callbacks);

    @BeforeEach
    void connect() {
        link.start();
        loop.advance(10);
    }

    @AfterEach
    void close() {
        callbacks.close();
    }

    private static Instance.Builder instance() {
        return Instance.of("orders", "a", "h", 80);
    }

    @Test
    void statusChangeRightAfterUpdateBuildsOnIt() {
        Registration one = link.register(instance().build());
        loop.advance(1);
        one.update(instance().zone("east").build());
        var down = one.status(InstanceStatus.DOWN);
        assertThat(one.acknowledged()).as("of what is wanted now").isNotDone();
        assertThat(one.registered()).isFalse();
        loop.advance(1);
        assertThat(down).isCompleted();
        assertThat(one.registered()).isTrue();
        ClientFrame last =
                node.frames.stream()
                        .filter(f -> f.getFrameCase() == FrameCase.REGISTER)
                        .reduce((a, b) -> b)
                        .orElseThrow();
        assertThat(last.getRegister().getInstance().getZone()).isEqualTo("east");
        assertThat(last.getRegister().getInstance().getStatus()).isEqualTo(Status.DOWN);
    }

    @Test
    void onlyAChangedInstanceGetsALaterTimestamp() {
        Registration one = link.register(instance().build());
        one.status(InstanceStatus.DOWN);
        one.status(InstanceStatus.DOWN);
        loop.advance(1);

        long[] times =
                node.frames.stream()
                        .filter(ClientFrame::hasRegister)
                        .mapToLong(frame -> frame.getRegister().getChangedAtMs())
                        .toArray();

        assertThat(times).hasSize(3);
        assertThat(times[0]).isPositive().isLessThan(times[1]);
        assertThat(times[2]).isEqualTo(times[1]);
    }

    @Test
    void instanceRejectedAfterNodeRestartIsNotReportedAsRegistered() {
        Registration one = link.register(instance().build());
        loop.advance(1);
        assertThat(one.registered()).isTrue();
        node.resumesSessions = false;
        node.code = Result.Code.LIMIT;
        node.breakConnection();
        loop.advance(1_000);
        assertThat(one.registered()).isFalse();
    }

    @Test
    void closingClientFailsPendingFutures() {
        node.code = Result.Code.UNAVAILABLE;
        Registration one = link.register(instance().build());
        loop.advance(1);
        var waits = one.acknowledged();
        link.finish();
        loop.advance(10);
        assertThat(waits).isCompletedExceptionally();
        assertThat(one.cancel()).isCompletedExceptionally();
        assertThat(link.register(instance().build()).acknowledged()).isCompletedExceptionally();
        loop.advance(60_000);
        assertThat(one.registered()).isFalse();
    }

    @Test
    void drainsAndCancelsAreOrderedAmongRegistrations() {
        Registration one = link.register(instance().build());
        loop.advance(1);
        link.drain();
        loop.advance(1);
        one.update(one.instance());
        loop.advance(1);
        one.cancel();
        one.update(one.instance());
        loop.advance(1);

        assertThat(
                        node.frames.stream()
                                .map(
                                        frame ->
                                                frame.getRegister().getChangedAtMs()
                                                        + frame.getDrain().getChangedAtMs()
                                                        + frame.getCancel().getChangedAtMs())
                                .filter(timeMs -> timeMs > 0))
                .hasSize(5)
                .isSorted()
                .doesNotHaveDuplicates();
    }
}

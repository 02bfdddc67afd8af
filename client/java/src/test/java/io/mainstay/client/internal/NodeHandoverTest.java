package io.mainstay.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.Registration;
import io.mainstay.client.Selector;
import io.mainstay.client.ServiceView;
import io.mainstay.client.Subscription;
import io.mainstay.registry.v1.ClientFrame.FrameCase;
import io.mainstay.registry.v1.Redirect;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.Update;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/// Tests moves between two nodes, in virtual time.
class NodeHandoverTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final FakeNodeTransport first = new FakeNodeTransport(loop);
    private final FakeNodeTransport second = new FakeNodeTransport(loop);
    private final List<String> dialed = new ArrayList<>();
    private final Callbacks callbacks = new Callbacks();
    private Link link;
    private Registration registration;
    private Subscription subscription;

    @BeforeEach
    void connect() {
        second.nodeNumber = 2;
        Transport nodes =
                new Transport() {
                    @Override
                    public Stream open(String address, Listener listener) {
                        dialed.add(address);
                        return (dialed.size() == 1 ? first : second).open(address, listener);
                    }

                    @Override
                    public void close() {}
                };
        link =
                new Link(
                        ClientOptions.builder().addresses("first:1").build(),
                        loop,
                        nodes,
                        callbacks);
        link.start();
        registration = link.register(Instance.of("orders", "a", "h", 80).build());
        subscription = link.subscribe("orders", Selector.ALL);
        loop.advance(10);
        first.push(Update.newBuilder().setService("ORDERS").setToRevision(7).setFull(true).build());
    }

    @AfterEach
    void close() {
        callbacks.close();
    }

    private void redirectFrom(String address) {
        first.listener.received(
                ServerFrame.newBuilder()
                        .setRedirect(
                                Redirect.newBuilder()
                                        .setAddress(address)
                                        .addTargets(
                                                Redirect.Target.newBuilder()
                                                        .setNodeNumber(2)
                                                        .setAddress("second:1")))
                        .build());
        loop.advance(10);
    }

    @Test
    void theOldStreamGetsHeartbeatsUntilTheNewNodeHasTheRegistrations() {
        second.code = Result.Code.UNAVAILABLE;
        redirectFrom("first:1");
        loop.advance(10_000);

        assertThat(link.state().address()).isEqualTo("second:1");
        assertThat(second.first(FrameCase.SUBSCRIBE).getSubscribe().getKnownRevision())
                .isEqualTo(7);
        assertThat(subscription.view().freshness()).isEqualTo(ServiceView.Freshness.LIVE);
        assertThat(first.count(FrameCase.BEAT)).isEqualTo(10);
        assertThat(first.count(FrameCase.LEAVE)).isZero();

        second.code = Result.Code.DONE;
        loop.advance(10_000);

        assertThat(first.frames.get(first.frames.size() - 1).hasLeave()).isTrue();
        assertThat(first.listener).isNull();
        assertThat(registration.registered()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"silent", "rejecting", "other node", "other cluster", "pending request"})
    void aFailedMoveChangesNothing(String fault) {
        switch (fault) {
            case "silent" -> second.unresponsive = true;
            case "rejecting" -> second.rejection = "No.";
            case "other node" -> second.nodeNumber = 3;
            case "other cluster" -> second.clusterId = "c2";
            default -> link.services();
        }
        redirectFrom("first:1");
        loop.advance(20_000);

        assertThat(link.state().connected()).isTrue();
        assertThat(link.state().connections()).isEqualTo(1);
        assertThat(first.count(FrameCase.LEAVE)).isZero();
        assertThat(second.count(FrameCase.REGISTER)).isZero();
        assertThat(second.listener).isNull();
    }

    @Test
    void aClientBehindAProxyMovesThroughIt() {
        redirectFrom("internal:1");

        assertThat(dialed).containsExactly("first:1", "first:1");
        assertThat(second.count(FrameCase.REGISTER)).isOne();
    }

    @Test
    void failoverReturnsToTheConfiguredAddresses() {
        redirectFrom("first:1");
        second.breakConnection();
        loop.advance(1_000);

        assertThat(dialed).containsExactly("first:1", "second:1", "first:1");
        assertThat(registration.registered()).isTrue();
    }
}

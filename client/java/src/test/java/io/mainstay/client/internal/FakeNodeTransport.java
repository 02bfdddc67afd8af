package io.mainstay.client.internal;

import io.mainstay.registry.v1.Beat;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.SessionKey;
import io.mainstay.registry.v1.SubscriptionRejected;
import io.mainstay.registry.v1.Update;
import io.mainstay.registry.v1.Welcome;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// A fake node whose behavior is controlled by the test.
final class FakeNodeTransport implements Transport {
    private final VirtualLoop loop;

    /// The frames received on the current stream.
    final List<ClientFrame> frames = new ArrayList<>();

    /// The time at which each stream was opened.
    final List<Long> opened = new ArrayList<>();

    int nodeNumber = 1;
    String clusterId = "c1";
    boolean unresponsive;
    boolean resumesSessions = true;
    @Nullable String rejection;

    /// The exception to throw when a stream is opened.
    @Nullable RuntimeException openFailure;

    /// If true, the node does not close its side of the stream.
    boolean keepsStreamOpen;

    boolean closed;
    Result.Code code = Result.Code.DONE;
    @Nullable Listener listener;

    FakeNodeTransport(VirtualLoop loop) {
        this.loop = loop;
    }

    @Override
    public Stream open(String address, Listener streamListener) {
        opened.add(loop.wallMs());
        if (openFailure != null) {
            throw openFailure;
        }
        frames.clear();
        listener = streamListener;
        return new Stream() {
            @Override
            public void send(ClientFrame frame) {
                if (listener == streamListener) {
                    frames.add(frame);
                    loop.execute(() -> respond(streamListener, frame));
                }
            }

            @Override
            public void finish() {
                if (!keepsStreamOpen) {
                    loop.execute(() -> streamListener.ended(false, "It is over."));
                }
            }

            @Override
            public void abandon() {
                if (listener == streamListener) {
                    listener = null;
                }
            }
        };
    }

    private void respond(Listener to, ClientFrame frame) {
        if (unresponsive || listener != to) {
            return;
        }
        if (rejection != null) {
            listener = null;
            to.ended(true, rejection);
            return;
        }
        switch (frame.getFrameCase()) {
            case HELLO ->
                    to.received(
                            ServerFrame.newBuilder()
                                    .setWelcome(
                                            Welcome.newBuilder()
                                                    .setSession(SessionKey.newBuilder().setId("s"))
                                                    .setResumed(
                                                            resumesSessions
                                                                    && frame.getHello().hasResume())
                                                    .setClusterId(clusterId)
                                                    .setNodeId("n1")
                                                    .setNodeNumber(nodeNumber)
                                                    .setBeatIntervalMs(1_000)
                                                    .setLeaseMs(5_000))
                                    .build());
            case REGISTER -> sendResult(to, frame.getRegister().getRequestId());
            case CANCEL -> sendResult(to, frame.getCancel().getRequestId());
            case BEAT -> {
                if (frame.getBeat().getAnswer()) {
                    to.received(
                            ServerFrame.newBuilder().setBeat(Beat.getDefaultInstance()).build());
                }
            }
            default -> {}
        }
    }

    private void sendResult(Listener to, long request) {
        to.received(
                ServerFrame.newBuilder()
                        .setResult(
                                Result.newBuilder()
                                        .setRequestId(request)
                                        .setCode(code)
                                        .setMessage("As the test has it."))
                        .build());
    }

    void push(Update update) {
        Listener to = listener;
        if (to != null) {
            to.received(ServerFrame.newBuilder().setUpdate(update).build());
        }
    }

    void rejectSubscription(String service) {
        Listener to = listener;
        if (to != null) {
            to.received(
                    ServerFrame.newBuilder()
                            .setSubscriptionRejected(
                                    SubscriptionRejected.newBuilder()
                                            .setService(service)
                                            .setMessage("Full."))
                            .build());
        }
    }

    void breakConnection() {
        Listener to = listener;
        listener = null;
        if (to != null) {
            to.ended(false, "The cable was cut.");
        }
    }

    long count(ClientFrame.FrameCase kind) {
        return frames.stream().filter(frame -> frame.getFrameCase() == kind).count();
    }

    ClientFrame first(ClientFrame.FrameCase kind) {
        return frames.stream()
                .filter(frame -> frame.getFrameCase() == kind)
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        closed = true;
        listener = null;
    }
}

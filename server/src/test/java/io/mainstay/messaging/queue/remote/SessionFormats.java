package io.mainstay.messaging.queue.remote;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.CommitRole;
import io.mainstay.messaging.queue.state.PublishReply;
import io.mainstay.server.golden.GoldenFormat;
import io.mainstay.server.golden.RecordingCalls;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The frames of queue sessions between nodes, for the golden-byte tests.
public final class SessionFormats {

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                                    "peer/queue-request",
                                    SessionRequest.class,
                                    SessionRequest.CODEC::encode,
                                    SessionRequest.CODEC::decode)
                            .withExamples(
                                    List.of(
                                            commit(null),
                                            commit(new PublishId("publisher", 9)),
                                            new SessionRequest.CommitPhase(
                                                    new CommitRole(
                                                            new CommitId(14, 15), 1, List.of(2, 3)),
                                                    commit(null))))
                            .exempting("ConsumerSpec.window"),
                    GoldenFormat.of(
                                    "peer/queue-response",
                                    SessionResponse.class,
                                    SessionFormats::encode,
                                    bytes -> SessionResponse.CODEC.read(new FieldReader(bytes)))
                            .withExamples(
                                    List.of(
                                            new SessionResponse.Proposed(
                                                    1,
                                                    new ProposalOutcome.Applied(
                                                            2,
                                                            List.of(
                                                                    (Object[])
                                                                            PublishReply
                                                                                    .values()))))),
                    GoldenFormat.of(
                            "peer/queue-frame",
                            FrameSplitter.SessionPayload.class,
                            SessionFormats::encode,
                            bytes -> new FrameSplitter().reassemble(bytes)),
                    GoldenFormat.of(
                            "peer/queue-call",
                            Call.class,
                            SessionFormats::encode,
                            SessionFormats::call));

    private static final int OTHER_NODE = 2;

    private SessionFormats() {}

    /// A call of [RpcSessionLink] with one frame.
    private record Call(boolean isRequest, long conversation, int number, ByteBuffer frame) {}

    /// Sends the frame until the link has counted up to the call's number.
    private static ByteBuffer encode(Call call) {
        RecordingCalls calls = new RecordingCalls(ByteBuffer.allocate(0));
        RpcSessionLink link =
                new RpcSessionLink(1, calls, CallKind.QUEUES, call::conversation, () -> 0);
        link.serve(null, null);
        // The other node's heartbeat opens the conversation that responses are sent in.
        calls.receive(
                OTHER_NODE,
                ByteBuffer.allocate(1 + 2 * Long.BYTES)
                        .put((byte) 1)
                        .putLong(call.conversation())
                        .putLong(0)
                        .flip());
        for (int i = 0; i <= call.number(); i++) {
            if (call.isRequest()) {
                link.sendRequest(OTHER_NODE, call.frame().duplicate());
            } else {
                link.sendResponse(OTHER_NODE, call.frame().duplicate());
            }
        }
        return calls.lastRequest();
    }

    private static Call call(ByteBuffer in) {
        boolean isRequest = in.get() == 1;
        long conversation = in.getLong();
        int number = Math.toIntExact(in.getLong());
        int frameBytes = in.getInt();
        return new Call(isRequest, conversation, number, in.slice(in.position(), frameBytes));
    }

    private static SessionRequest.Commit commit(PublishId id) {
        ByteBuffer properties = ByteBuffer.allocate(2);
        ByteBuffer body = ByteBuffer.wrap(new byte[] {1, 2, 3});
        RemoteMessage message =
                new RemoteMessage("x", "k", properties, body, 4, 5, id != null, 6, id);
        return new SessionRequest.Commit(
                1,
                2,
                3,
                Durability.QUORUM_FSYNC,
                List.of(new SessionRequest.Published(message, new long[] {7, 8})),
                List.of(new SessionRequest.Settled(10, 11, 12, Settlement.ACK)),
                13);
    }

    private static ByteBuffer encode(SessionResponse response) {
        FieldWriter out = new FieldWriter(64);
        SessionResponse.CODEC.write(out, response);
        return out.finish();
    }

    private static ByteBuffer encode(FrameSplitter.SessionPayload parcel) {
        List<ByteBuffer> frames = new ArrayList<>();
        FrameSplitter.send(parcel.session(), parcel.bytes().duplicate(), frames::add);
        return frames.getFirst();
    }
}

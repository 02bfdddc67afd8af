package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.RaftFrame;
import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

class PeerFramesFuzzTest {

    @Test
    void hellos() throws Exception {
        Fuzzer.of(ByteBufUtil.getBytes(new PeerHello(PeerLane.RAFT, 1, 2, "cluster").encode()))
                .rejectingWith(IndexOutOfBoundsException.class)
                .run(3_000, input -> PeerHello.decode(Unpooled.wrappedBuffer(input)));
    }

    @Test
    void largeProposals() throws Exception {
        ByteBuffer proposal = ByteBuffer.allocate(64);
        ByteBuffer frame =
                RaftFrame.largeProposal(
                        proposal,
                        new RaftFrame.PayloadChunk(false, 100, 10, ByteBuffer.allocate(8)));

        Fuzzer.of(ByteBufUtil.getBytes(Unpooled.wrappedBuffer(frame)))
                .rejectingWith(
                        BufferUnderflowException.class,
                        IndexOutOfBoundsException.class,
                        IllegalArgumentException.class)
                .run(
                        3_000,
                        input -> {
                            ByteBuffer body = RaftFrame.decode(ByteBuffer.wrap(input)).body();
                            RaftFrame.PayloadChunk.read(body);
                            RaftFrame.ForwardedProposal.read(body);
                        });
    }
}

package io.mainstay.server.contract;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/// The server's end of a TCP connection that exists only in memory. As with a socket, the server sees
/// input and its end only while it reads, and a write fails once the client has gone.
final class MemorySocket extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final InetSocketAddress LOCAL = new InetSocketAddress("127.0.0.1", 1);

    private final InetSocketAddress remote;
    private final Consumer<byte[]> client;
    private final Queue<byte[]> input = new ArrayDeque<>();
    private final ChannelConfig config =
            new DefaultChannelConfig(this) {
                @Override
                protected void autoReadCleared() {
                    readPending = false;
                }
            };
    private boolean open = true;
    private boolean readPending;
    private boolean clientReads = true;
    private boolean clientClosed;

    /// @param client receives the server's output
    MemorySocket(InetSocketAddress remote, Consumer<byte[]> client) {
        super(null);
        this.remote = remote;
        this.client = client;
    }

    /// Delivers the bytes in one read.
    void send(byte[] bytes) {
        input.add(bytes);
        eventLoop().execute(this::deliverInput);
    }

    void setClientReads(boolean reads) {
        clientReads = reads;
        flush();
    }

    void closeClientEnd() {
        clientClosed = true;
        eventLoop().execute(this::deliverInput);
    }

    private void deliverInput() {
        if (!open || !readPending) {
            return;
        }
        if (!input.isEmpty()) {
            readPending = false;
            pipeline().fireChannelRead(Unpooled.wrappedBuffer(input.remove()));
            pipeline().fireChannelReadComplete();
        } else if (clientClosed) {
            unsafe().close(voidPromise());
        }
    }

    @Override
    protected void doBeginRead() {
        readPending = true;
        eventLoop().execute(this::deliverInput);
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer output) throws IOException {
        if (clientClosed) {
            throw new IOException("Connection reset by peer");
        }
        while (clientReads && output.current() instanceof ByteBuf bytes) {
            client.accept(ByteBufUtil.getBytes(bytes));
            output.remove();
        }
    }

    @Override
    protected void doClose() {
        open = false;
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress to, SocketAddress from, ChannelPromise promise) {
                throw new UnsupportedOperationException();
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return LOCAL;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return remote;
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}

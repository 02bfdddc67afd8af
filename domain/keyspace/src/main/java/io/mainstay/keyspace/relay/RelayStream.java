package io.mainstay.keyspace.relay;

import java.nio.ByteBuffer;

/// One end of a session's two-way stream. Thread-safe.
public final class RelayStream {
    /// Called in order, under the channel's lock. It must only pass the work to another thread.
    public interface Receiver {
        void onFrame(ByteBuffer frame);

        /// Reports the end of a [congestion][RelayStream#isCongested].
        default void onDrained() {}

        /// @param transmittedFrames how many of this end's frames may have arrived
        void onBroken(long transmittedFrames);
    }

    final long id;
    private final RelayChannel channel;

    /// Guarded by the channel.
    long transmittedFrames;

    RelayStream(RelayChannel channel, long id) {
        this.channel = channel;
        this.id = id;
    }

    public void send(ByteBuffer frame) {
        channel.send(this, frame);
    }

    /// Whether the streams to the other node have too many unsent bytes.
    public boolean isCongested() {
        return channel.isCongested();
    }

    /// Stops receiving. Queued frames are still sent, and the other end is not notified.
    public void close() {
        channel.remove(this);
    }
}

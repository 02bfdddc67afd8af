package io.mainstay.head.rpc;

import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.base.traffic.ClientTraffic;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/// Accounts for the memory of one call: its metadata, and the input that its handler has not
/// received yet. The memory counts until the stream is closed and every [#hold] is released. Thread-safe.
public final class GrpcCallAccount extends ServerStreamTracer {
    static final ScopedValue<GrpcCallAccount> STARTING = ScopedValue.newInstance();

    /// The prefix of a gRPC message: a compression flag and the length.
    private static final int PREFIX_BYTES = 5;

    private static final int BYTES_PER_FRAME = 128;

    private final GrpcConnectionAccount connection;

    // Guarded by this.
    private int references = 1;
    private long baseBytes;
    private long inputBytes;
    private long frameOverheadBytes;
    private boolean keepsInput;
    private boolean isLoggedIn;

    /// @param baseBytes already reserved
    GrpcCallAccount(GrpcConnectionAccount connection, long baseBytes) {
        this.connection = connection;
        this.baseBytes = baseBytes;
    }

    /// Returns the account of the call that is starting. Call it in `startCall`.
    public static GrpcCallAccount current() {
        return STARTING.get();
    }

    /// Returns the event loop of the call's connection.
    public ScheduledExecutorService loop() {
        return connection.loop();
    }

    /// Returns the counters of the call's connection.
    public ClientTraffic traffic() {
        return connection.traffic();
    }

    ResponseScheduler.Client responses() {
        return connection.responses();
    }

    /// Returns a permit for the large messages of a stream, which must close it.
    public ResponseScheduler.Permit newResponsePermit() {
        return responses().newPermit();
    }

    /// Runs a task on the event loop; at once if that is the calling thread.
    public void runOnLoop(Runnable task) {
        if (connection.loop().inEventLoop()) {
            task.run();
        } else {
            connection.loop().execute(task);
        }
    }

    public boolean isConnected() {
        return connection.isOpen();
    }

    /// Charges more memory to the call until it ends, if the budget has room.
    public synchronized boolean tryReserve(long bytes) {
        if (references == 0 || !connection.tryReserveInput(bytes, inputBytes)) {
            return false;
        }
        baseBytes += bytes;
        return true;
    }

    /// Closes the socket, with all its calls. Also works after this call has ended.
    public void closeConnection() {
        connection.close();
    }

    /// The first message was counted when the call started.
    @Override
    public void inboundMessage(int number) {
        if (number > 0) {
            traffic().onRequest();
        }
    }

    /// A stream that its client cancels or disconnects is not an error.
    @Override
    public void streamClosed(Status status) {
        if (!status.isOk() && status.getCode() != Status.Code.CANCELLED && connection.isOpen()) {
            traffic().onError();
        }
    }

    /// Reports that the client is authenticated. Its connection then uses the larger budget, and is
    /// not closed for a new one while this call is open.
    public synchronized void onLogin() {
        if (references > 0 && !isLoggedIn) {
            isLoggedIn = true;
            connection.onLogin();
        }
    }

    /// Keeps the call counted during work that continues if the client cancels, such as a password
    /// check. Returns the idempotent action that ends the hold.
    public synchronized Runnable hold() {
        if (references == 0) {
            return () -> {};
        }
        references++;
        AtomicBoolean isReleased = new AtomicBoolean();
        return () -> {
            if (!isReleased.getAndSet(true)) {
                release();
            }
        };
    }

    /// Counts received messages until the call ends.
    synchronized void keepInput() {
        keepsInput = true;
    }

    synchronized boolean tryReserveFrame(int bytes) {
        if (!connection.tryReserveInput((long) bytes + BYTES_PER_FRAME, inputBytes)) {
            return false;
        }
        inputBytes += bytes;
        frameOverheadBytes += BYTES_PER_FRAME;
        return true;
    }

    @Override
    public synchronized void inboundMessageRead(
            int number, long wireBytes, long uncompressedBytes) {
        if (references > 0 && !keepsInput && inputBytes > 0) {
            long bytes = Math.min(inputBytes, PREFIX_BYTES + wireBytes);
            long overhead = frameOverheadBytes * bytes / inputBytes;
            inputBytes -= bytes;
            frameOverheadBytes -= overhead;
            connection.release(bytes + overhead);
        }
    }

    synchronized void release() {
        if (--references == 0) {
            connection.release(baseBytes + inputBytes + frameOverheadBytes);
            if (isLoggedIn) {
                connection.onLoggedInCallEnded();
            }
        }
    }
}

package io.mainstay.head.etcd.call;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.base.ClientLogin;

import org.jspecify.annotations.Nullable;

import java.net.SocketAddress;
import java.util.concurrent.ScheduledExecutorService;

/// The transport of one call. Confined to its event loop.
public interface EtcdExchange {
    /// Any thread.
    ScheduledExecutorService loop();

    @Nullable String header(String name);

    @Nullable SocketAddress localAddress();

    boolean isTls();

    ClientLogin login();

    /// Exempts the call from the connection's idle timeout.
    default void keepOpen() {}

    /// Keeps the request's memory counted, even if the call ends, until the returned task runs.
    Runnable hold();

    /// Asks for the next message of a stream, or its end.
    void readNext();

    boolean isWritable();

    void send(Message response);

    void end(Status status);

    /// Returns the permit for large responses, or null if the transport only disconnects slow readers.
    ResponseScheduler.@Nullable Permit permit();
}

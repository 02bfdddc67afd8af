package io.mainstay.head.etcd.call;

import com.google.protobuf.Message;

/// Handles the requests of one call, on its event loop. A `StatusRuntimeException` ends the call.
public interface EtcdReceiver {
    void onMessage(Message request);

    /// The client will send no more requests.
    default void onHalfClose() {}

    /// The call may have room for more output.
    default void onWritable() {}

    /// The interval of progress notifications has passed.
    default void onProgressDue() {}
}

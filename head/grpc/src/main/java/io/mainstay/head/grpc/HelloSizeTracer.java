package io.mainstay.head.grpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;

/// Detects a first frame above [GrpcLimits#MAX_HELLO_BYTES] while it is still arriving. gRPC buffers
/// a frame until it is complete, and the client is not authenticated before that.
///
/// Confined to the connection's event loop.
final class HelloSizeTracer extends ServerStreamTracer {

    private static final Context.Key<HelloSizeTracer> KEY = Context.key("hello-size");

    static final ServerStreamTracer.Factory FACTORY =
            new ServerStreamTracer.Factory() {
                @Override
                public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                    return new HelloSizeTracer();
                }
            };

    private Runnable onExceeded = () -> {};
    private boolean isFirstFrame = true;
    private long bytes;

    /// Sets the callback of the call that is starting. It may run more than once.
    static void onExceeded(Runnable callback) {
        KEY.get().onExceeded = callback;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    @Override
    public void inboundMessage(int number) {
        isFirstFrame = number == 0;
    }

    @Override
    public void inboundWireSize(long receivedBytes) {
        bytes += receivedBytes;
        if (isFirstFrame && bytes > GrpcLimits.MAX_HELLO_BYTES) {
            onExceeded.run();
        }
    }
}

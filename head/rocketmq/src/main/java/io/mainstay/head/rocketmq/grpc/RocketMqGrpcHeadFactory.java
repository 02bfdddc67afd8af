package io.mainstay.head.rocketmq.grpc;

import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.rpc.GrpcServer;
import io.mainstay.rocketmq.api.Message;

import java.io.IOException;
import java.util.List;

/// Adds the listener for RocketMQ's gRPC clients to a node.
public final class RocketMqGrpcHeadFactory implements HeadFactory {
    /// Off by default, because applications commonly use this port.
    static final HeadPort PORT =
            new HeadPort(
                    "rocketmq-grpc",
                    8081,
                    "gRPC protocol of RocketMQ's 5.x clients",
                    HeadPort.Encryption.OPTIONAL,
                    false);

    private static final GrpcServer.CallLimits LIMITS =
            new GrpcServer.CallLimits(Message.MAX_BODY_BYTES + (256 << 10), 8 << 10, 1_024);

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        MessagingService service = new MessagingService(context);
        GrpcServer server =
                new GrpcServer(
                        context.traffic(PORT.id()),
                        LIMITS,
                        builder -> builder.addService(service.definition()));
        server.listenWithSelfSignedFallback(context, PORT);
        return server;
    }
}

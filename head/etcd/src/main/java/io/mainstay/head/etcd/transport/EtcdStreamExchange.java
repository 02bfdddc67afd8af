package io.mainstay.head.etcd.transport;

import com.google.protobuf.Message;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdMethod;
import io.mainstay.head.etcd.call.EtcdNode;
import io.mainstay.head.rpc.GrpcCallAccount;

/// A streaming gRPC call.
final class EtcdStreamExchange extends EtcdGrpcExchange {

    private final ServerCall<byte[], byte[]> stream;
    private final ResponseScheduler.Permit permit;
    private boolean hasSentHeaders;
    private boolean isHalfClosed;

    private EtcdStreamExchange(
            EtcdNode node,
            EtcdMethod method,
            ServerCall<byte[], byte[]> stream,
            Metadata headers,
            GrpcCallAccount account) {
        super(node, method, stream, headers, account);
        this.stream = stream;
        this.permit = account.newResponsePermit();
    }

    static ServerCall.Listener<byte[]> serve(
            EtcdNode node, EtcdMethod method, ServerCall<byte[], byte[]> stream, Metadata headers) {
        var exchange =
                new EtcdStreamExchange(node, method, stream, headers, GrpcCallAccount.current());
        exchange.start();
        return exchange.new StreamListener();
    }

    @Override
    public void readNext() {
        if (isHalfClosed) {
            ifOpen(call -> call.execute(call::onHalfClose));
        } else {
            stream.request(1);
        }
    }

    @Override
    public void send(Message response) {
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            stream.sendHeaders(new Metadata());
        }
        stream.sendMessage(response.toByteArray());
    }

    @Override
    public void end(Status status) {
        if (!stream.isCancelled()) {
            stream.close(status, new Metadata());
        }
    }

    @Override
    public ResponseScheduler.Permit permit() {
        return permit;
    }

    private final class StreamListener extends ServerCall.Listener<byte[]> {
        @Override
        public void onMessage(byte[] request) {
            receive(request);
        }

        @Override
        public void onHalfClose() {
            isHalfClosed = true;
            ifOpen(EtcdCall::onHalfClose);
        }

        @Override
        public void onReady() {
            ifOpen(call -> call.execute(call::onWritable));
        }

        @Override
        public void onCancel() {
            cancel();
            permit.close();
        }

        @Override
        public void onComplete() {
            cancel();
            permit.close();
        }
    }
}

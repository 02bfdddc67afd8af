package io.mainstay.head.etcd.transport;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.etcd.call.EtcdMethod;
import io.mainstay.head.etcd.call.EtcdNode;
import io.mainstay.head.rpc.UnaryCall;

/// A gRPC call with one request and one response.
final class EtcdUnaryExchange extends EtcdGrpcExchange {

    private final UnaryCall unary;
    private final byte[] request;

    private EtcdUnaryExchange(EtcdNode node, EtcdMethod method, UnaryCall unary, byte[] request) {
        super(node, method, unary.serverCall(), unary.headers(), unary.account());
        this.unary = unary;
        this.request = request;
    }

    static void serve(EtcdNode node, EtcdMethod method, UnaryCall unary, byte[] request) {
        var exchange = new EtcdUnaryExchange(node, method, unary, request);
        unary.onCancel(exchange::cancel);
        exchange.start();
    }

    @Override
    public void readNext() {
        receive(request);
    }

    @Override
    public void send(Message response) {
        unary.send(response.toByteArray());
    }

    @Override
    public void end(Status status) {
        unary.end(status);
    }

    @Override
    public ResponseScheduler.Permit permit() {
        return unary.responsePermit();
    }
}

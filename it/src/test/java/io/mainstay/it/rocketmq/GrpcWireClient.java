package io.mainstay.it.rocketmq;

import apache.rocketmq.v2.MessagingServiceGrpc;

import org.apache.rocketmq.shaded.com.google.protobuf.Message;
import org.apache.rocketmq.shaded.com.google.protobuf.util.JsonFormat;
import org.apache.rocketmq.shaded.grpc.netty.NettyChannelBuilder;
import org.apache.rocketmq.shaded.io.grpc.CallOptions;
import org.apache.rocketmq.shaded.io.grpc.ClientCall;
import org.apache.rocketmq.shaded.io.grpc.ManagedChannel;
import org.apache.rocketmq.shaded.io.grpc.Metadata;
import org.apache.rocketmq.shaded.io.grpc.MethodDescriptor;
import org.apache.rocketmq.shaded.io.grpc.Status;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// Calls RocketMQ's gRPC service with messages in protobuf's JSON form, for what stock clients
/// hide. Requests use `'` for `"`.
final class GrpcWireClient implements AutoCloseable {

    private final ManagedChannel channel;
    private final String clientId;
    private String language = "JAVA";

    GrpcWireClient(String address, String clientId) {
        URI uri = URI.create("http://" + address);
        this.channel =
                NettyChannelBuilder.forAddress(new InetSocketAddress(uri.getHost(), uri.getPort()))
                        .usePlaintext()
                        .maxInboundMessageSize(8 << 20)
                        .flowControlWindow(256 << 10)
                        .build();
        this.clientId = clientId;
    }

    GrpcWireClient in(String clientLanguage) {
        language = clientLanguage;
        return this;
    }

    /// Returns the fields of all responses of a call; a field `message` is a list. For `Telemetry`,
    /// returns the first response and leaves the stream open.
    JsonNode call(String name, String json) throws Exception {
        MethodDescriptor<Message, Message> method = method(name);

        boolean staysOpen = !method.getType().clientSendsOneMessage();
        ClientCall<Message, Message> call =
                channel.newCall(
                        method,
                        staysOpen
                                ? CallOptions.DEFAULT
                                : CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
        List<Message> responses = new CopyOnWriteArrayList<>();
        CompletableFuture<Status> end = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(Message response) {
                        responses.add(response);
                        if (staysOpen) {
                            end.complete(Status.OK);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                headers());
        call.request(staysOpen ? 1 : Integer.MAX_VALUE);
        call.sendMessage(parse(method, json));
        if (!staysOpen) {
            call.halfClose();
        }
        return describe(end.get(2, TimeUnit.MINUTES), responses);
    }

    /// Starts a call whose response stops at the flow control window.
    void callWithoutReading(String name, String json) throws IOException {
        ClientCall<Message, Message> call = channel.newCall(method(name), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, headers());
        call.sendMessage(parse(method(name), json));
        call.halfClose();
    }

    private static Message parse(MethodDescriptor<Message, Message> method, String json)
            throws IOException {
        Message.Builder request = method.parseRequest(InputStream.nullInputStream()).toBuilder();
        JsonFormat.parser().merge(json.replace('\'', '"'), request);
        return request.build();
    }

    private static JsonNode describe(Status status, List<Message> responses) throws IOException {
        ObjectNode result =
                JsonMapper.shared().createObjectNode().put("grpc", status.getCode().name());
        for (Message response : responses) {
            var fields =
                    (ObjectNode) JsonMapper.shared().readTree(JsonFormat.printer().print(response));
            if (fields.has("message")) {
                result.withArrayProperty("message").add(fields.remove("message"));
            }
            result.setAll(fields);
        }
        return result;
    }

    private Metadata headers() {
        Metadata headers = new Metadata();
        Map.of(
                        "client-id",
                        clientId,
                        "language",
                        language,
                        "client-version",
                        "5.2.2",
                        "protocol",
                        "v2")
                .forEach(
                        (name, value) ->
                                headers.put(
                                        Metadata.Key.of(
                                                "x-mq-" + name, Metadata.ASCII_STRING_MARSHALLER),
                                        value));
        return headers;
    }

    @SuppressWarnings("unchecked")
    private static MethodDescriptor<Message, Message> method(String name) {
        return (MethodDescriptor<Message, Message>)
                MessagingServiceGrpc.getServiceDescriptor().getMethods().stream()
                        .filter(method -> name.equals(method.getBareMethodName()))
                        .findFirst()
                        .orElseThrow();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}

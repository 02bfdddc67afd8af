package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.ChangeInvisibleDurationRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.ForwardMessageToDeadLetterQueueRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.MessagingServiceGrpc.MessagingServiceBlockingStub;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TransactionResolution;

import io.mainstay.it.access.AccessProbes.Probe;
import io.mainstay.it.rocketmq.GrpcClients;

import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.java.misc.ClientId;
import org.apache.rocketmq.client.java.rpc.Signature;
import org.apache.rocketmq.shaded.com.google.protobuf.Duration;
import org.apache.rocketmq.shaded.com.google.protobuf.Timestamp;
import org.apache.rocketmq.shaded.io.grpc.ManagedChannel;
import org.apache.rocketmq.shaded.io.grpc.ManagedChannelBuilder;
import org.apache.rocketmq.shaded.io.grpc.stub.MetadataUtils;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The rows of [AccessProbes] for RocketMQ's gRPC port.
record RocketMqGrpcProbes(SecuredNode node) {

    private static final Resource TOPIC = resource("remoting");
    private static final Resource OTHERS = resource("remoting");

    /// Well-formed, and of no delivery.
    private static final String HANDLE = "s-0-0-1-1";

    private interface Call<T> {
        T send(MessagingServiceBlockingStub stub, String user) throws Exception;
    }

    /// Needs the topic and the group of [RemotingProbes].
    List<Probe> all() {
        var endpoints =
                Endpoints.newBuilder()
                        .addAddresses(
                                Address.newBuilder()
                                        .setHost("127.0.0.1")
                                        .setPort(node.port("rocketmq-grpc")));
        var route = QueryRouteRequest.newBuilder().setTopic(TOPIC).setEndpoints(endpoints).build();
        var assignment =
                QueryAssignmentRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setGroup(OTHERS)
                        .setEndpoints(endpoints)
                        .build();
        var ack =
                AckMessageRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setGroup(OTHERS)
                        .addEntries(AckMessageEntry.newBuilder().setReceiptHandle(HANDLE))
                        .build();
        var hide =
                ChangeInvisibleDurationRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setGroup(OTHERS)
                        .setReceiptHandle(HANDLE)
                        .build();
        var deadLetter =
                ForwardMessageToDeadLetterQueueRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setGroup(OTHERS)
                        .setReceiptHandle(HANDLE)
                        .build();
        return List.of(
                probe("send", (stub, _) -> send(stub, SystemProperties.newBuilder()).getStatus()),
                probe("end a transaction", (stub, _) -> rollBack(stub)),
                probe("recall a message", (stub, _) -> recall(stub)),
                probe("get a route", (stub, _) -> stub.queryRoute(route).getStatus()),
                probe("get assignments", (stub, _) -> stub.queryAssignment(assignment).getStatus()),
                probe(
                        "receive in a new group",
                        (stub, user) -> receive(stub, resource("grpc-" + user))),
                probe("receive in a group of others", (stub, _) -> receive(stub, OTHERS)),
                probe("ack in a group of others", (stub, _) -> stub.ackMessage(ack).getStatus()),
                probe(
                        "change invisibility in a group of others",
                        (stub, _) -> stub.changeInvisibleDuration(hide).getStatus()),
                probe(
                        "dead-letter in a group of others",
                        (stub, _) -> stub.forwardMessageToDeadLetterQueue(deadLetter).getStatus()));
    }

    private static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    private static SendMessageResponse send(
            MessagingServiceBlockingStub stub, SystemProperties.Builder properties) {
        var message =
                Message.newBuilder()
                        .setTopic(TOPIC)
                        .setSystemProperties(properties.setMessageId("id"));
        return stub.sendMessage(SendMessageRequest.newBuilder().addMessages(message).build());
    }

    private Status rollBack(MessagingServiceBlockingStub stub) throws Exception {
        var half = SystemProperties.newBuilder().setMessageType(MessageType.TRANSACTION);
        String id =
                callAs(SecuredNode.ROOT, (root, _) -> send(root, half))
                        .getEntries(0)
                        .getTransactionId();
        var request =
                EndTransactionRequest.newBuilder()
                        .setMessageId("id")
                        .setTransactionId(id)
                        .setResolution(TransactionResolution.ROLLBACK);
        return stub.endTransaction(request.build()).getStatus();
    }

    private Status recall(MessagingServiceBlockingStub stub) throws Exception {
        var delayed =
                SystemProperties.newBuilder()
                        .setDeliveryTimestamp(Timestamp.newBuilder().setSeconds(1L << 33));
        String handle =
                callAs(SecuredNode.ROOT, (root, _) -> send(root, delayed))
                        .getEntries(0)
                        .getRecallHandle();
        var request = RecallMessageRequest.newBuilder().setTopic(TOPIC).setRecallHandle(handle);
        return stub.recallMessage(request.build()).getStatus();
    }

    private static Status receive(MessagingServiceBlockingStub stub, Resource group) {
        return receive(stub, group, TOPIC, 1).getLast().getStatus();
    }

    /// Returns the responses to a consumer in the user's own group.
    String receive(String user, String topic) throws Exception {
        return callAs(
                        user,
                        (stub, _) ->
                                receive(stub, resource("grpc-" + user), resource(topic), 3_600))
                .toString();
    }

    private static List<ReceiveMessageResponse> receive(
            MessagingServiceBlockingStub stub,
            Resource group,
            Resource topic,
            int invisibleSeconds) {
        var request =
                ReceiveMessageRequest.newBuilder()
                        .setGroup(group)
                        .setMessageQueue(MessageQueue.newBuilder().setTopic(topic))
                        .setBatchSize(1)
                        .setInvisibleDuration(Duration.newBuilder().setSeconds(invisibleSeconds));
        List<ReceiveMessageResponse> responses = new ArrayList<>();
        stub.receiveMessage(request.build()).forEachRemaining(responses::add);
        return responses;
    }

    private <T> T callAs(String user, Call<T> call) throws Exception {
        int port = node.port("rocketmq-grpc");
        ManagedChannel channel =
                ManagedChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().build();
        try (var clients = new GrpcClients("127.0.0.1:" + port)) {
            var key =
                    new StaticSessionCredentialsProvider(
                            RemotingProbes.createKey(node, user), SecuredNode.PASSWORD);
            var headers =
                    Signature.sign(
                            clients.configuration().setCredentialProvider(key).build(),
                            new ClientId());
            return call.send(
                    MessagingServiceGrpc.newBlockingStub(channel)
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers)),
                    user);
        } finally {
            channel.shutdownNow();
        }
    }

    private Probe probe(String action, Call<Status> call) {
        return new Probe(
                "RocketMQ over gRPC",
                action,
                user -> {
                    Status status = callAs(user, call);
                    if (status.getCode() == Code.FORBIDDEN) {
                        throw new AccessProbes.DeniedException();
                    }
                    assertThat(status.getCode())
                            .as("%s: %s", action, status.getMessage())
                            .isIn(Code.OK, Code.INVALID_RECEIPT_HANDLE);
                });
    }
}

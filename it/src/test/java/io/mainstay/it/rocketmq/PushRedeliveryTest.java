package io.mainstay.it.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;

import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.java.misc.ClientId;
import org.apache.rocketmq.client.java.rpc.Signature;
import org.apache.rocketmq.shaded.io.grpc.ManagedChannelBuilder;
import org.apache.rocketmq.shaded.io.grpc.stub.MetadataUtils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;

/// Tests the return of messages that a connected gRPC push consumer never acks.
@LongTest
@Timeout(180)
class PushRedeliveryTest {
    @TempDir static Path home;
    @AutoClose private static EmbeddedNode node;
    @AutoClose private final GrpcClients clients = new GrpcClients(node.rocketMqGrpcAddress());

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(home, GrpcClients.ENABLED);
    }

    @Test
    void loweredTimeoutRedeliversAnUnackedMessage() throws Exception {
        clients.producer("hung").send(GrpcClients.message("hung", "a").build());
        CompletableFuture<Boolean> first = new CompletableFuture<>();
        CompletableFuture<Integer> second = new CompletableFuture<>();
        clients.push(
                "hung",
                List.of("hung"),
                message -> {
                    if (first.complete(true)) {
                        second.join();
                    }
                    second.complete(message.getDeliveryAttempt());
                    return ConsumeResult.SUCCESS;
                });
        first.get();
        try (var admin = new GrpcGroupAdmin(node)) {
            admin.set("hung", new ConfigEntry("rocketmq.push.timeout.ms", "1000"));
            assertThat(second.get()).isEqualTo(2);
            admin.awaitCommitted("hung", "hung", 1);
        }
    }

    @Test
    void repeatedAttemptReplacesAWaitingRequestAndALostResponse() throws Exception {
        var producer = clients.producer("lost");
        var name = Resource.newBuilder().setName("lost");
        var request =
                ReceiveMessageRequest.newBuilder()
                        .setGroup(name)
                        .setMessageQueue(MessageQueue.newBuilder().setTopic(name))
                        .setBatchSize(1)
                        .setAutoRenew(true)
                        .setAttemptId("same");
        request.getLongPollingTimeoutBuilder().setSeconds(60);
        ReceiveMessageRequest repeated = request.build();
        var channel =
                ManagedChannelBuilder.forTarget(node.rocketMqGrpcAddress()).usePlaintext().build();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var headers = Signature.sign(clients.configuration().build(), new ClientId());
            var stub =
                    MessagingServiceGrpc.newBlockingStub(channel)
                            .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
            // Returns the delivery attempt, or 0 without a message.
            Callable<Integer> receive =
                    () -> {
                        for (var parts = stub.receiveMessage(repeated); parts.hasNext(); ) {
                            var part = parts.next();
                            if (part.hasMessage()) {
                                return part.getMessage().getSystemProperties().getDeliveryAttempt();
                            }
                        }
                        return 0;
                    };
            var results = new ExecutorCompletionService<Integer>(threads);
            var _ = results.submit(receive);
            var _ = results.submit(receive);
            assertThat(results.take().get()).isZero();
            producer.send(GrpcClients.message("lost", "a").build());
            assertThat(results.take().get()).isOne();
            assertThat(receive.call()).isOne();
        } finally {
            channel.shutdownNow();
        }
    }
}

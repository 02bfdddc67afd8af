package io.mainstay.head.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.v1.Cancel;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.Leave;
import io.mainstay.registry.v1.ServerFrame;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

class SessionChangesTest {
    private static final InstanceKey KEY = new InstanceKey("default", "ORDERS", "a");

    @TempDir private Path directory;

    @Test
    void aChangeThatIsUndoneAtOnceDoesNotStay() throws Exception {
        try (GrpcFixture node = new GrpcFixture(directory);
                var client = new GrpcRegistryTestClient(node.port())) {
            client.hello("owner");
            client.register("orders", "a");
            for (int round = 0; round < 20; round++) {
                client.send(
                        GrpcRegistryTestClient.registration("orders", "a", "other", Map.of(), 100));
                client.register("orders", "a");
                client.next(ServerFrame::hasResult, ServerFrame::getResult);

                assertThat(node.registry.instance(KEY).orElseThrow().zone()).isEmpty();
            }
        }
    }

    @Test
    void anInstanceThatIsCancelledAndRegisteredAtOnceStays() throws Exception {
        try (GrpcFixture node = new GrpcFixture(directory);
                var client = new GrpcRegistryTestClient(node.port())) {
            client.hello("owner");
            client.register("orders", "a");
            for (int round = 0; round < 20; round++) {
                client.send(
                        ClientFrame.newBuilder()
                                .setCancel(
                                        Cancel.newBuilder()
                                                .setRequestId(100)
                                                .setService("orders")
                                                .setInstanceId("a")));
                client.register("orders", "a");
                client.next(ServerFrame::hasResult, ServerFrame::getResult);

                assertThat(node.registry.instance(KEY)).isPresent();
            }
        }
    }

    @Test
    void leavingEndsTheSessionAndKeepsItsInstances() throws Exception {
        try (GrpcFixture node = new GrpcFixture(directory);
                var client = new GrpcRegistryTestClient(node.port());
                var other = new GrpcRegistryTestClient(node.port())) {
            client.hello(Hello.newBuilder().setClientId("owner").setGraceMs(0));
            client.register("orders", "a");

            client.send(ClientFrame.newBuilder().setLeave(Leave.getDefaultInstance()));

            assertThat(client.status().isOk()).isTrue();
            assertThat(node.sessions.count()).isZero();
            // An eviction would precede this write in the log.
            other.hello("other");
            other.register("orders", "b");
            assertThat(node.registry.instance(KEY)).isPresent();
        }
    }
}

package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.RemotingWireClient.lockBody;
import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;
import static io.mainstay.it.rocketmq.RemotingWireClient.sendFields;
import static io.mainstay.it.rocketmq.RemotingWireClient.text;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.platform.sim.LongTest;

import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.route.BrokerData;
import org.apache.rocketmq.remoting.protocol.route.TopicRouteData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Tests clients that each reach only one node of five, so that some nodes lack the replicas that they need.
@LongTest
@Timeout(600)
class RemotingClusterTest {
    private static final int NODES = 5;

    private final List<RemotingWireClient> clients = new ArrayList<>();

    @Test
    void everyNodeServesEveryClient(@TempDir Path home) throws Exception {
        try (var cluster =
                TestCluster.embedded(
                        home,
                        NODES,
                        "rocketmq.transaction-timeout-ms=100",
                        "rocketmq.transaction-check-interval-ms=500")) {
            cluster.awaitBalanced();
            for (EmbeddedNode node : cluster.nodes()) {
                clients.add(new RemotingWireClient(node.rocketMqAddress()));
            }
            for (int i = 0; i < NODES; i++) {
                assertNodesShareState(i, clients.get(i), clients.get((i + 1) % NODES));
                assertBrokerReachesClient(i, clients.get(i), clients.get((i + 1) % NODES));
            }
            String nameServer = cluster.node(1).rocketMqAddress();
            Set<String> consumedFrom = new HashSet<>();
            for (int i = 0; i < 200; i++) {
                consumedFrom.add(route(nameServer).get("mainstay"));
            }
            assertThat(consumedFrom).hasSize(NODES).hasSameElementsAs(route(nameServer).values());

            RemotingWireClient last = clients.getLast();
            last.write(last.request(11, queueFields("g", "orders") + "&sysFlag=6&queueId=1", null));
            last.call(38, "consumerGroup=g");
            cluster.stop(NODES);
            assertThat(last.nextResponse().getCode()).isEqualTo(19);
            StockClients.await()
                    .ignoreExceptions()
                    .until(() -> route(nameServer).size() == NODES - 1);
        } finally {
            for (RemotingWireClient client : clients) {
                client.close();
            }
        }
    }

    private static void assertNodesShareState(
            int round, RemotingWireClient here, RemotingWireClient there) throws Exception {
        String queue = queueFields("g", "orders");
        assertThat(here.call(310, sendFields("orders", ""), new byte[2 << 20]).getCode()).isZero();
        assertThat(RemotingWireClient.messages(there.call(11, queue + "&queueOffset=" + round)))
                .hasSize(1);
        assertThat(here.call(15, queue + "&commitOffset=" + (round + 1)).getCode()).isZero();
        assertThat(there.call(14, queue).getExtFields())
                .containsEntry("offset", Integer.toString(round + 1));
        assertThat(text(here.call(41, "", lockBody("c" + round, "g", "orders"))))
                .contains("orders");
        assertThat(text(there.call(41, "", lockBody("other", "g", "orders"))))
                .doesNotContain("orders");
        here.call(42, "", lockBody("c" + round, "g", "orders"));
        here.heartbeat("c" + round, "g", "orders");
        StockClients.await()
                .until(() -> text(there.call(38, "consumerGroup=g")).contains("c" + round));
    }

    private static void assertBrokerReachesClient(
            int round, RemotingWireClient here, RemotingWireClient there) throws Exception {
        there.write(
                there.request(
                        325,
                        sendFields("reply", "REPLY_TO_CLIENT:c" + round),
                        "pong".getBytes(UTF_8)));
        RemotingCommand reply = here.awaitRequest(326);
        assertThat(text(reply)).isEqualTo("pong");
        RemotingCommand ack = RemotingCommand.createResponseCommand(0, "");
        ack.setOpaque(reply.getOpaque());
        here.write(ack);
        assertThat(there.nextResponse().getCode()).isZero();

        here.heartbeat("c" + round, "tx" + round, "orders");
        // The unique key selects queue 0.
        here.send("halves", "TRAN_MSG:true,UNIQ_KEY:h,PGROUP:tx" + round, "half");
        String id = here.awaitRequest(39).getExtFields().get("commitLogOffset");
        assertThat(there.call(37, "commitOrRollback=8&msgId=h&commitLogOffset=" + id).getCode())
                .isZero();
        assertThat(there.poll("halves", round)).hasSize(1);
    }

    private static Map<String, String> route(String nameServer) throws Exception {
        try (RemotingWireClient client = new RemotingWireClient(nameServer)) {
            return TopicRouteData.decode(
                            client.call(105, "topic=orders").getBody(), TopicRouteData.class)
                    .getBrokerDatas()
                    .stream()
                    .collect(
                            Collectors.toMap(
                                    BrokerData::getBrokerName, BrokerData::selectBrokerAddr));
        }
    }
}

package io.mainstay.it.access;

import static io.mainstay.it.rocketmq.RemotingWireClient.idOf;
import static io.mainstay.it.rocketmq.RemotingWireClient.lockBody;
import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;
import static io.mainstay.it.rocketmq.RemotingWireClient.sendFields;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.rocketmq.RemotingWireClient;
import io.mainstay.it.rocketmq.stock.StockClients;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// Tests logins, ACLs and namespaces for the requests of remoting producers and consumers.
@Timeout(180)
class RocketMqPermissionsTest {
    @AutoClose private static SecuredNode node;
    @AutoClose private static RemotingWireClient root;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new SecuredNode(directory, Map.of());
        root = RemotingProbes.connect(node, SecuredNode.ROOT);
    }

    @Test
    void aclsGuardEveryRequestOnATopicOrGroup() throws Exception {
        long queued = idOf(root.send("guarded", "", "a"));
        long open = idOf(root.send("open", "", "a"));
        long half = idOf(root.send("guarded", "TRAN_MSG:true,UNIQ_KEY:u", "a"));
        String handle = root.send("guarded", "DELAY:18", "a").getExtFields().get("recallHandle");
        node.createUser("app", "SERVICE");
        try (Admin admin = node.kafkaAdmin(SecuredNode.ROOT);
                RemotingWireClient app = RemotingProbes.connect(node, "app")) {
            admin.createAcls(
                            List.of(
                                    AccessProbes.allowRead("other", ResourceType.TOPIC, "guarded"),
                                    AccessProbes.allowRead("other", ResourceType.GROUP, "closed")))
                    .all()
                    .get();
            List<RemotingCommand> responses = new ArrayList<>();
            for (int code : List.of(105, 11, 361, 14, 15, 29, 30, 31)) {
                responses.add(app.call(code, queueFields("g", "guarded") + "&timestamp=0"));
            }
            for (int code : List.of(11, 14, 15, 38)) {
                responses.add(app.call(code, queueFields("closed", "open")));
            }
            Collections.addAll(
                    responses,
                    app.send("guarded", "", "a"),
                    app.send("%RETRY%closed", "", "a"),
                    app.send("__consumer_offsets", "", "a"),
                    app.call(11, queueFields("g", "%DLQ%closed")),
                    app.heartbeat("c", "g", "guarded"),
                    app.heartbeat("c", "closed", "open"),
                    app.call(41, "", lockBody("c", "g", "guarded")),
                    app.call(42, "", lockBody("c", "closed", "open")),
                    app.call(36, "group=g&offset=" + queued),
                    app.call(36, "group=closed&offset=" + open),
                    app.call(37, "commitOrRollback=8&msgId=u&commitLogOffset=" + half),
                    app.call(370, "topic=open&recallHandle=" + handle));

            assertThat(responses).extracting(RemotingCommand::getCode).containsOnly(16);
            assertThat(app.poll("open", 0)).hasSize(1);
        }
    }

    @Test
    void namespacesShareNoMessagesOffsetsOrClients() throws Exception {
        node.asRoot("http", "PUT", "/api/v1/namespaces/team-a", "{}");
        node.createTeamUser("ann", "SERVICE", "team-a");
        long id = idOf(root.send("orders", "", "of default"));
        root.heartbeat("c", "shop", "orders");
        root.call(15, queueFields("shop", "orders") + "&commitOffset=1");
        try (RemotingWireClient ann = RemotingProbes.connect(node, "ann")) {
            assertThat(ann.call(105, "topic=orders").getCode()).isEqualTo(17);
            ann.send("orders", "", "of team-a");

            assertThat(StockClients.bodies(ann.poll("orders", 0))).containsExactly("of team-a");
            assertThat(ann.call(14, queueFields("shop", "orders")).getExtFields())
                    .containsEntry("offset", "0");
            assertThat(ann.call(36, "group=shop&offset=" + id).getCode()).isEqualTo(1);
            assertThat(ann.call(38, "consumerGroup=shop").getCode()).isEqualTo(1);
            assertThat(ann.call(325, sendFields("reply", "REPLY_TO_CLIENT:c")).getRemark())
                    .contains("not connected");

            node.deleteUser("ann");
            assertThat(ann.send("orders", "", "a").getCode()).isEqualTo(16);
        }
    }

    @Test
    void largeFirstRequestNeedsAValidSignature() throws Exception {
        byte[] body = new byte[4 << 20];
        // More rounds than connections may send such a request at once.
        for (int i = 0; i < 5; i++) {
            try (RemotingWireClient valid = RemotingProbes.connect(node, SecuredNode.ROOT)) {
                assertThat(valid.call(310, sendFields("large", ""), body).getCode()).isZero();
            }
        }
        try (RemotingWireClient forged =
                RemotingProbes.connect(node, SecuredNode.ROOT)
                        .signedWith("key-of-root", "another secret")) {
            assertThat(forged.call(310, sendFields("large", ""), body).getCode()).isEqualTo(16);
            assertThatThrownBy(() -> forged.call(105, "topic=large"))
                    .isInstanceOf(IOException.class);
        }
    }
}

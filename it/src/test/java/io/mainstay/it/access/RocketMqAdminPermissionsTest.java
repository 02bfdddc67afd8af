package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.rocketmq.RemotingWireClient;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Tests access keys, and the roles, ACLs and namespaces of RocketMQ's administrative requests.
class RocketMqAdminPermissionsTest {

    private static final int NO_PERMISSION = 16;

    @AutoClose private static SecuredNode node;

    /// The fields of all requests, on a topic and a group whose ACLs allow only another user.
    private static String fields;

    private static String id;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new SecuredNode(directory, Map.of());
        try (RemotingWireClient root = RemotingProbes.connect(node, SecuredNode.ROOT);
                Admin admin = node.kafkaAdmin(SecuredNode.ROOT)) {
            long offset = RemotingWireClient.idOf(root.send("guarded", "KEYS:k", "a"));
            root.send("open", "", "a");
            root.call(200, "", "{'groupName':'guarded'}");
            id = "%016X".formatted(offset);
            fields =
                    "topic=guarded&group=guarded&consumerGroup=guarded&groupName=guarded&statsKey=guarded&statsName=TOPIC_PUT_NUMS&clientId=c&key=k&maxNum=1&beginTimestamp=0&endTimestamp=1&timestamp=0&readQueueNums=9&writeQueueNums=9&perm=6&offset="
                            + offset
                            + "&msgId="
                            + id;
            admin.createAcls(
                            List.of(
                                    AccessProbes.allowRead("other", ResourceType.TOPIC, "guarded"),
                                    AccessProbes.allowRead("other", ResourceType.GROUP, "guarded")))
                    .all()
                    .get();
        }
    }

    @Test
    void aclsGuardEveryRequestAndListing() throws Exception {
        node.createUser("bound", "OPERATOR", "default");
        try (RemotingWireClient client = RemotingProbes.connect(node, "bound")) {
            for (int code :
                    List.of(
                            12, 17, 33, 200, 202, 203, 207, 208, 215, 216, 222, 300, 307, 309, 315,
                            343, 351, 352)) {
                assertThat(client.call(code, fields, "{'groupName':'guarded'}").getCode())
                        .as("request %d", code)
                        .isEqualTo(NO_PERMISSION);
            }
            for (int code : List.of(21, 201, 206)) {
                assertThat(client.call(code, fields).getBody())
                        .asString()
                        .doesNotContain("guarded");
            }
        }
        node.createUser("unbound", "OPERATOR");
        for (String request :
                List.of(
                        "GET /rocketmq/topics/guarded/messages?key=k",
                        "GET /rocketmq/topics/guarded/pending",
                        "GET /rocketmq/groups/guarded/dead-letters",
                        "DELETE /rocketmq/groups/guarded/dead-letters")) {
            node.api("bound", request, "", 403);
            node.api("unbound", request, "", 403);
            node.api(SecuredNode.ROOT, request, "", 200);
        }
    }

    @Test
    void viewerChangesNothing() throws Exception {
        node.createUser("viewer", "VIEWER");
        try (RemotingWireClient client = RemotingProbes.connect(node, "viewer")) {
            for (int code : List.of(17, 200, 207, 215, 222, 307)) {
                assertThat(
                                client.call(
                                                code,
                                                fields.replace("guarded", "open"),
                                                "{'groupName':'open'}")
                                        .getCode())
                        .as("request %d", code)
                        .isEqualTo(NO_PERMISSION);
            }
        }
        assertThat(node.api("viewer", "GET /rocketmq/topics", "", 200)).contains("open");
        node.api("viewer", "GET /rocketmq/topics/open/messages?key=k", "", 403);
    }

    @Test
    void idDoesNotResolveInAnotherNamespace() throws Exception {
        node.createTeamUser("ann", "OPERATOR", "team-a");
        try (RemotingWireClient client = RemotingProbes.connect(node, "ann")) {
            client.send("guarded", "", "b");
            assertThat(client.call(33, fields).getCode()).isEqualTo(1);
        }
        node.api("ann", "GET /rocketmq/topics/guarded/messages/" + id + "/trace", "", 404);
        node.api("ann", "GET /rocketmq/groups?namespace=default", "", 403);
    }

    private static String keyCommand(String line) throws Exception {
        CliRunner.Result result =
                new InProcessCli(Map.of())
                        .run(
                                ("user key "
                                                + line
                                                + " --token="
                                                + node.newToken(SecuredNode.ROOT)
                                                + " -o json --server "
                                                + node.url("http", ""))
                                        .split(" "));
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    @Test
    void replacedAndRevokedSecretsFailOnOpenConnections(@TempDir Path directory) throws Exception {
        String secret = "12345678";
        Path file = Files.writeString(directory.resolve("secret"), secret + "\n");
        for (String line :
                List.of("create root RocketMQ --secret-file " + file, "list", "show RocketMQ")) {
            assertThat(keyCommand(line)).contains("RocketMQ").doesNotContain(secret);
        }
        for (String change : List.of("update RocketMQ", "delete RocketMQ --yes")) {
            try (var client =
                    new RemotingWireClient("127.0.0.1:" + node.port("rocketmq"))
                            .signedWith("RocketMQ", secret)) {
                assertThat(client.call(206, fields).getCode()).isZero();
                secret = (String) CliJson.member(CliJson.parse(keyCommand(change)), "secret");
                assertThat(client.call(206, fields).getCode()).isEqualTo(NO_PERMISSION);
            }
        }
    }
}

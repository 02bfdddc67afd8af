package io.mainstay.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.stomp.RawStompClient;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Tests permissions over STOMP, the isolation of teams, and the end of access.
class StompLoginTest {
    private static SecuredNode node;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        node = new SecuredNode(home, Map.of());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String login(String user) {
        return "|login:" + user + "|passcode:" + SecuredNode.PASSWORD;
    }

    private static RawStompClient connect(String user) throws IOException {
        return new RawStompClient(node.port("stomp")).connect(login(user));
    }

    private static void permit(String vhost, String user, String pattern) throws Exception {
        node.asRoot(
                "rabbitmq",
                "PUT",
                "/api/permissions/" + vhost + "/" + user,
                "{'configure':'P','write':'P','read':'P'}".replace("P", pattern));
    }

    @Test
    void teamUserReachesOnlyItsOwnVirtualHost() throws Exception {
        node.asRoot("http", "PUT", "/api/v1/namespaces/shop", "{}");
        node.asRoot("rabbitmq", "PUT", "/api/vhosts/shop", "{}");
        node.createTeamUser("till", "SERVICE", "shop");
        permit("shop", "till", ".*");
        for (String headers :
                List.of("", "|login:till|passcode:wrong", login("till") + "|host:/")) {
            try (RawStompClient client = new RawStompClient(node.port("stomp"))) {
                assertThat(client.tryConnect(headers).command()).isEqualTo("ERROR");
            }
        }
        try (RawStompClient till = connect("till");
                RawStompClient root = connect(SecuredNode.ROOT)) {
            till.call("SUBSCRIBE|id:1|destination:/topic/#");
            root.call("SEND|destination:/topic/a", "foreign");
            till.call("SEND|destination:/topic/a", "own");
            assertThat(till.message().body()).isEqualTo("own");
            node.deleteUser("till");
            assertThat(till.error().header("message")).isEqualTo("connection_forced");
        }
    }

    @Test
    void permissionsAreCheckedAndRevoked() throws Exception {
        node.createUser("ann", "CLIENT");
        node.permit("ann");
        try (RawStompClient queue = connect("ann");
                RawStompClient topic = connect("ann")) {
            queue.call("SUBSCRIBE|id:1|destination:/queue/q");
            topic.call("SUBSCRIBE|id:1|destination:/topic/secret");
            node.asRoot(
                    "rabbitmq",
                    "PUT",
                    "/api/topic-permissions/%2F/ann",
                    "{'exchange':'amq.topic','write':'^open$','read':'^open$'}");
            assertThat(topic.error().header("message")).isEqualTo("access_refused");
            assertRefused(
                    "SEND|destination:/topic/secret",
                    "SEND|destination:/topic/secret|AMQ_SCHEDULED_DELAY:1",
                    "SUBSCRIBE|destination:/topic/>");
            permit("%2F", "ann", "^none$");
            assertThat(queue.error().header("message")).isEqualTo("access_refused");
        }
        assertRefused(
                "SEND|destination:/queue/q",
                "SEND|destination:/topic/open",
                "SUBSCRIBE|destination:/queue/q",
                "SUBSCRIBE|destination:/queue/q|browser:true",
                "SUBSCRIBE|destination:/queue/new",
                "SUBSCRIBE|destination:/topic/open",
                "SUBSCRIBE|destination:/temp-queue/t");
    }

    private static void assertRefused(String... frames) throws IOException {
        for (String frame : frames) {
            try (RawStompClient client = connect("ann")) {
                assertThat(client.fail(frame).header("message"))
                        .as(frame)
                        .isEqualTo("access_refused");
            }
        }
    }

    @Test
    void webPageLogsInWithAPassword() throws Exception {
        try (RawStompClient page = new RawStompClient(node.port("stomp-ws"))) {
            assertThat(
                            page.tryWebSocketConnect(
                                    "|Origin: http://localhost:3000", login(SecuredNode.ROOT)))
                    .isEqualTo("CONNECTED");
        }
    }
}

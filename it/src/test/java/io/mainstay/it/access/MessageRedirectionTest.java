package io.mainstay.it.access;

import static io.mainstay.it.access.SecuredNode.ROOT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Connection;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Tests that an unbound operator cannot redirect messages that it may not read. `outsider` has no permissions in the virtual host,
/// `partial` reads only the names that begin with `mine`, and `full` has all permissions.
class MessageRedirectionTest {

    private record Change(String listener, String method, String path, String json) {}

    private static final String STREAM =
            "{'durable':true,'arguments':{'x-queue-type':'stream','x-topic':'%s'}}";
    private static final String DEAD_LETTERS =
            "{'durable':true,'arguments':{'x-dead-letter-exchange':'mine'}}";
    private static final String ALTERNATE =
            "{'type':'direct','arguments':{'alternate-exchange':'mine'}}";
    private static final String POLICY =
            "{'pattern':'^secret','definition':{'dead-letter-exchange':'mine'}}";

    /// In an order in which each succeeds for `full`.
    private static final List<Change> REDIRECTIONS =
            List.of(
                    admin("POST", "bindings", "{'source':'secret','destination':'mine'}"),
                    admin(
                            "POST",
                            "bindings",
                            "{'source':'secret','destination':'mine','toExchange':true}"),
                    admin("POST", "bindings/remove", "{'source':'secret','destination':'mine'}"),
                    admin("PUT", "queues/secret-a", DEAD_LETTERS),
                    admin("PUT", "queues/secret-b", STREAM.formatted("secret-b")),
                    admin("PUT", "exchanges/secret-a", ALTERNATE),
                    admin("PUT", "policies/a", POLICY),
                    admin("DELETE", "policies/a", ""),
                    admin(
                            "PUT",
                            "policies/b",
                            "{'pattern':'^secret','definition':{'message-ttl':0},'operator':true}"),
                    admin("DELETE", "policies/b?operator=true", ""),
                    admin("POST", "queues/secret/move", "{'target':'mine'}"),
                    management("POST", "bindings/%2F/e/secret/q/mine", "{}"),
                    management("POST", "bindings/%2F/e/secret/e/mine", "{}"),
                    management("DELETE", "bindings/%2F/e/secret/q/mine/~", ""),
                    management("PUT", "queues/%2F/secret-c", DEAD_LETTERS),
                    management("PUT", "queues/%2F/secret-d", STREAM.formatted("secret-d")),
                    management("PUT", "exchanges/%2F/secret-b", ALTERNATE),
                    management("PUT", "policies/%2F/c", POLICY),
                    management("DELETE", "policies/%2F/c", ""));

    @AutoClose private static SecuredNode node;

    private static Change admin(String method, String path, String json) {
        return new Change("http", method, "/api/v1/messaging/" + path, json);
    }

    private static Change management(String method, String path, String json) {
        return new Change("rabbitmq", method, "/api/" + path, json);
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new SecuredNode(directory, Map.of());
        for (String user : List.of("outsider", "partial", "full")) {
            node.createUser(user, "OPERATOR");
        }
        node.permit("full");
        node.api(
                ROOT,
                "PUT /messaging/permissions/partial",
                "{'configure':'.*','write':'.*','read':'^mine'}",
                200);
        for (String name : List.of("secret", "mine")) {
            node.api(ROOT, "PUT /messaging/queues/" + name, "{}", 200);
            node.api(ROOT, "PUT /messaging/exchanges/" + name, "{'type':'fanout'}", 200);
        }
    }

    private static int status(String user, Change change) throws Exception {
        return node.http(user, change.listener(), change.method(), change.path(), change.json())
                .status();
    }

    private static void assertDenied(String user, Change change) throws Exception {
        assertThat(status(user, change))
                .as("%s as %s", change, user)
                .isEqualTo(change.listener().equals("http") ? 403 : 401);
    }

    @Test
    void redirectingNeedsThePermissionToRead() throws Exception {
        for (Change change : REDIRECTIONS) {
            assertDenied("outsider", change);
            assertDenied("partial", change);
            assertThat(status("full", change)).as("%s", change).isBetween(200, 204);
        }
    }

    /// Without its queue, an exchange passes messages to its alternate exchange.
    @Test
    void removingNeedsThePermissionToConfigure() throws Exception {
        for (String kind : List.of("queues", "exchanges")) {
            assertDenied("outsider", admin("DELETE", kind + "/secret", ""));
            assertDenied("outsider", management("DELETE", kind + "/%2F/secret", ""));
        }
    }

    @Test
    void importsAndPermissionsNeedAnAdminAndShovelsDoNotExist() throws Exception {
        String all = "{'configure':'.*','write':'.*','read':'.*'}";
        assertDenied("full", admin("POST", "definitions", "{}"));
        assertDenied("full", management("POST", "definitions/%2F", "{}"));
        assertDenied("full", management("PUT", "operator-policies/%2F/a", POLICY));
        assertDenied("outsider", admin("PUT", "permissions/outsider", all));
        assertDenied("outsider", management("PUT", "permissions/%2F/outsider", all));
        assertThat(status("full", management("PUT", "parameters/shovel/%2F/a", "{}")))
                .isEqualTo(400);
    }

    @Test
    void changesThatRedirectNothingNeedOnlyTheRole() throws Exception {
        node.api("outsider", "PUT /messaging/vhosts/new", "{}", 200);
        node.api("outsider", "DELETE /messaging/vhosts/new", "", 200);
        node.api("outsider", "POST /messaging/publish", "{'routingKey':'mine','payload':'a'}", 200);
        node.api("outsider", "POST /messaging/queues/mine/purge", "", 200);
    }

    @Test
    void amqpClientExposesAsATopicOnlyAQueueThatItMayRead() throws Exception {
        Map<String, Object> arguments = Map.of("x-queue-type", "stream", "x-topic", "events");
        try (Connection connection = node.amqp("partial", "/")) {
            assertThatThrownBy(
                            () ->
                                    connection
                                            .createChannel()
                                            .queueDeclare("events", true, false, false, arguments))
                    .rootCause()
                    .hasMessageContaining("ACCESS_REFUSED");

            node.api(ROOT, "PUT /messaging/queues/events", STREAM.formatted("events"), 200);

            connection.createChannel().queueDeclare("events", true, false, false, arguments);
        }
    }
}

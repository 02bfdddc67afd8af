package io.mainstay.head.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.UserSecret;
import io.mainstay.common.Result;
import io.mainstay.head.http.AdminFixture;
import io.mainstay.head.http.AdminFixture.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Tests which admin routes require authentication once messaging users exist, and closing ports by
/// name.
class AccessCallsTest {

    private static final String REGISTRATION = "{\"host\":\"127.0.0.1\",\"port\":8080}";

    @TempDir Path directory;

    private AdminFixture api;

    @BeforeEach
    void open() throws Exception {
        api = new AdminFixture(directory);
    }

    @AfterEach
    void close() throws Exception {
        api.close();
    }

    /// Creates a user as RabbitMQ's management API and definitions import do.
    private CompletableFuture<Result<Long>> messagingUser(String name, String... tags) {
        CompletableFuture<Result<Long>> made = new CompletableFuture<>();
        api.access.putTaggedUser(
                name,
                List.of(tags),
                new UserSecret.Password(AdminFixture.ROOT_PASSWORD),
                made::complete);
        return made.orTimeout(60, TimeUnit.SECONDS);
    }

    @Test
    void messagingUsersCloseOnlyMessagingAndUserRoutes() throws Exception {
        assertThat(api.get("/messaging/queues").status()).isEqualTo(200);
        assertThat(messagingUser("rabbit", "administrator").get())
                .isInstanceOf(Result.Applied.class);

        assertThat(api.get("/registry/services").status()).isEqualTo(200);
        assertThat(api.get("/overview").json().path("access").path("http").asString(""))
                .isEqualTo("everybody on this machine");
        assertThat(api.get("//metrics").status()).isEqualTo(200);
        assertThat(api.get("/history").json().path("series").toString())
                .isEqualTo("{\"beatsPerSecond\":[2]}");
        assertThat(api.get("/history", AdminFixture.as("rabbit")).json().path("series").size())
                .isEqualTo(2);
        for (String closed :
                List.of(
                        "/messaging/queues",
                        "/messaging/vhosts",
                        "/messaging/definitions",
                        "/messaging/connections",
                        "/users")) {
            Response refused = api.get(closed);
            assertThat(refused.status()).as(closed).isEqualTo(401);
            assertThat(refused.header("WWW-Authenticate")).contains("Basic realm");
            assertThat(api.get(closed, AdminFixture.as("rabbit")).status())
                    .as(closed)
                    .isEqualTo(200);
        }
        // An unauthenticated client cannot become an admin or obtain an admin's password.
        assertThat(api.put("/users/me", "{\"role\":\"ADMIN\"}").status()).isEqualTo(401);
        assertThat(api.put("/users/rabbit/password", "{}").status()).isEqualTo(401);
        assertThat(api.put("/users/rabbit/tokens/x", "{}").status()).isEqualTo(401);
        assertThat(api.put("/access", "{\"close\":[\"eureka\"]}").status()).isEqualTo(401);
        assertThat(api.get("/overview", AdminFixture.basic("rabbit", "wrong")).status())
                .isEqualTo(401);
    }

    @Test
    void importOfFirstUsersReportsClosedProtocols() throws Exception {
        api.definitions.onLoad = () -> messagingUser("rabbit", "administrator");

        assertThat(api.post("/messaging/definitions", "{}").json().path("closed").toString())
                .startsWith("[\"messaging\"");
        Response again = api.post("/messaging/definitions", "{}", AdminFixture.as("rabbit"));
        assertThat(again.json().has("closed")).isFalse();
    }

    @Test
    void portsAreClosedAndOpenedByNameAndUnauthenticatedClientsAreListed() throws Exception {
        assertThat(api.put("/access", "{\"close\":[\"eureka\"]}").message())
                .contains("cannot require credentials while there are no users");
        assertThat(messagingUser("rabbit", "administrator").get())
                .isInstanceOf(Result.Applied.class);
        String[] rabbit = AdminFixture.as("rabbit");
        assertThat(api.put("/registry/instances/CART/one", REGISTRATION).status()).isEqualTo(200);
        assertThat(api.get("/access").json().path("clients").toString())
                .contains("\"port\":\"eureka\"", "\"name\":\"CART\"", "\"count\":1");

        Response closed = api.put("/access", "{\"close\":[\"eureka\",\"http\"]}", rabbit);
        assertThat(closed.status()).isEqualTo(200);
        assertThat(api.get("/registry/services").status()).isEqualTo(401);
        Response access = api.get("/access", rabbit);
        assertThat(access.json().path("openTo").toString())
                .isEqualTo(
                        "{\"eureka\":\"users\",\"grpc\":\"everybody on this machine\",\"http\":\"users\",\"zookeeper\":\"everybody on this machine\",\"messaging\":\"users\"}");
        assertThat(access.json().path("clients").size()).isZero();

        assertThat(api.put("/access", "{\"open\":[\"http\"]}", rabbit).status()).isEqualTo(200);
        Response made = api.put("/users/ann", "{\"role\":\"VIEWER\"}", rabbit);
        assertThat(made.json().path("closed").toString()).isEqualTo("[\"grpc\",\"zookeeper\"]");
        assertThat(api.get("/registry/services").status()).isEqualTo(200);
    }

    @Test
    void unknownPortIsRejectedWithValidNames() throws Exception {
        Response unknown = api.put("/access", "{\"open\":[\"amqp\"]}");
        assertThat(unknown.status()).isEqualTo(400);
        assertThat(unknown.text("allowed")).isEqualTo("eureka, grpc, http, zookeeper");
        for (String body :
                List.of("{}", "{\"open\":[]}", "{\"open\":[\"http\"],\"close\":[\"grpc\"]}")) {
            assertThat(api.put("/access", body).status()).as(body).isEqualTo(400);
        }
    }
}

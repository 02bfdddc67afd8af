package io.mainstay.head.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Role;
import io.mainstay.head.http.router.AdminRoute;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// Sends invalid requests to every route, and checks that a caller without permission is denied
/// before anything is validated or looked up.
class AuthorizationOrderTest {

    private static final String INVALID_BODY = "{\"unknown\":";
    private static final List<String> INVALID_QUERIES =
            List.of("unknown=1", "page=0&pageSize=x&value=x&ifRevision=x", "name=%zz");

    /// The routes that a bound operator may call whichever namespace and virtual host it names. They
    /// concern the whole node, or find only what the caller may see.
    private static final Set<String> NOT_IN_A_NAMESPACE =
            Set.of(
                    "DELETE /api/v1/messaging/connections/{connection}",
                    "DELETE /api/v1/messaging/connections/{connection}/channels/{channel}",
                    "GET /api/v1/access",
                    "GET /api/v1/cluster",
                    "GET /api/v1/cluster/copies",
                    "GET /api/v1/cluster/nodes/{node}/may-stop",
                    "GET /api/v1/cluster/nodes/{node}/removal",
                    "GET /api/v1/cluster/nodes/{node}/replacement",
                    "GET /api/v1/document-namespaces",
                    "GET /api/v1/gateway/versions",
                    "GET /api/v1/gateway/versions/{revision}/diff",
                    "GET /api/v1/history",
                    "GET /api/v1/messaging/channels",
                    "GET /api/v1/messaging/connections",
                    "GET /api/v1/messaging/connections/{connection}",
                    "GET /api/v1/messaging/consumers",
                    "GET /api/v1/messaging/topic-settings",
                    "GET /api/v1/messaging/vhost-limits",
                    "GET /api/v1/messaging/vhosts",
                    "GET /api/v1/namespaces",
                    "GET /api/v1/openapi.yaml",
                    "GET /api/v1/overview",
                    "GET /api/v1/registry/namespaces",
                    "GET /api/v1/registry/protection",
                    "GET /api/v1/session",
                    "GET /api/v1/traffic/connections",
                    "GET /api/v1/traffic/protocols",
                    "GET /commands",
                    "GET /metrics",
                    "POST /api/v1/gateway/explain",
                    "PUT /api/v1/registry/protection");

    private static AdminFixture api;

    @BeforeAll
    static void open(@TempDir Path directory) throws Exception {
        api = new AdminFixture(directory);
        api.createUsers();
        createUser("client", "\"role\":\"CLIENT\"");
        createUser("monitor", "\"role\":\"MONITOR\"");
        createUser("bound", "\"role\":\"OPERATOR\",\"namespaces\":[\"own\"],\"home\":\"own\"");
        putAsRoot("/namespaces/other", "{}");
        putAsRoot("/messaging/vhosts/other", "{}");
        putAsRoot("/messaging/vhosts/shared", "{}");
        putAsRoot("/messaging/permissions/bound?vhost=shared", "{\"read\":\"^readable$\"}");
    }

    private static void createUser(String name, String fields) throws Exception {
        putAsRoot(
                "/users/" + name,
                "{%s,\"password\":\"%s\"}".formatted(fields, AdminFixture.ROOT_PASSWORD));
    }

    private static void putAsRoot(String path, String body) throws Exception {
        assertThat(api.put(path, body, AdminFixture.root()).status()).isBetween(200, 201);
    }

    @AfterAll
    static void close() throws Exception {
        api.close();
    }

    /// Sends the request unchanged, because an HTTP client rejects an invalid query.
    private static int status(AdminRoute route, String name, String query, String user)
            throws IOException {
        String path = route.path().replaceAll("\\{[^}]+}", name);
        String credentials =
                user.isEmpty() ? "" : String.join(": ", AdminFixture.as(user)) + "\r\n";
        String request =
                "%s %s?%s HTTP/1.1\r\nHost: localhost\r\nIf-Match: x\r\n%sContent-Length: %d\r\n\r\n%s"
                        .formatted(
                                route.method(),
                                path,
                                query,
                                credentials,
                                INVALID_BODY.length(),
                                INVALID_BODY);
        return Integer.parseInt(api.raw(request).substring(9, 12));
    }

    @Test
    void callerWithoutTheRoleIsDenied() throws Exception {
        List<String> queries = new ArrayList<>(INVALID_QUERIES);
        queries.addAll(
                List.of("namespace=&vhost=", "namespace=missing&vhost=missing", "namespace=a+b"));
        for (AdminRoute route : api.routes()) {
            Action action = route.permission().action();
            if (action == null) {
                continue;
            }
            for (String query : queries) {
                String call = route.method() + " " + route.path() + "?" + query;
                assertThat(status(route, "missing", query, "")).as(call).isEqualTo(401);
                for (Role role : Role.values()) {
                    if (!Authorizer.rolesFor(action).contains(role)) {
                        String user = role.name().toLowerCase(Locale.ROOT);
                        assertThat(status(route, "missing", query, user))
                                .as("%s as %s", call, user)
                                .isEqualTo(403);
                    }
                }
            }
        }
    }

    @Test
    void callerBoundToAnotherNamespaceIsDenied() throws Exception {
        Set<String> notDenied = new TreeSet<>();
        for (AdminRoute route : api.routes()) {
            String call = route.method() + " " + route.path();
            if (route.permission().isOpen() || NOT_IN_A_NAMESPACE.contains(call)) {
                continue;
            }
            for (String name : List.of("other", "missing", "a%20b")) {
                for (String invalid : INVALID_QUERIES) {
                    String query = "namespace=" + name + "&vhost=" + name + "&" + invalid;
                    if (status(route, name, query, "bound") != 403) {
                        notDenied.add(call);
                    }
                }
            }
        }
        // The handler of a rollback denies it, but the fixture has no gateway and responds with
        // 503.
        assertThat(notDenied).containsExactly("POST /api/v1/gateway/versions/{revision}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "PUT | vhosts/shared | [",
                "PUT | policies/p | [",
                "PUT | exchanges/e | [",
                "PUT | queues/q | [",
                "PUT | queues/amq.reserved | {}",
                "DELETE | queues/missing | {}",
                "POST | queues/readable/move | [",
                "POST | bindings | {\"source\":\"s\",\"destination\":\"d\",\"unknown\":1}",
                "POST | publish/batch | {\"messages\":[{\"exchange\":\"missing\"}]}",
                "POST | publish | {\"exchange\":\"missing\"}"
            })
    void callerWithoutPermissionsInAVisibleVhostIsDenied(String method, String path, String body)
            throws Exception {
        AdminFixture.Response response =
                api.send(
                        method,
                        "/messaging/" + path + "?vhost=shared",
                        body,
                        AdminFixture.as("bound"));

        assertThat(response.status()).as(response.message()).isEqualTo(403);
    }
}

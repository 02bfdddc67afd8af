package io.mainstay.head.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.Action;
import io.mainstay.head.http.router.AdminRoute;
import io.vertx.core.http.HttpMethod;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/// Checks which routes each role can call, and the status when it cannot. All cases share one node,
/// because password hashing is deliberately slow.
class AdminRolePermissionsTest {

    private static AdminFixture api;

    @BeforeAll
    static void open(@TempDir Path directory) throws Exception {
        api = new AdminFixture(directory);
        api.createUsers();
    }

    @AfterAll
    static void close() throws Exception {
        api.close();
    }

    @Test
    void everyRouteDeclaresAnActionExceptProbesAndSignIn() {
        assertThat(routes(route -> route.permission().action() == null))
                .containsExactlyInAnyOrder(
                        "GET /livez",
                        "GET /readyz",
                        "GET /may-stop",
                        "POST /api/v1/session",
                        "DELETE /api/v1/session",
                        "GET /api/v1/session/methods",
                        "POST /api/v1/session/authorization",
                        "POST /api/v1/session/code",
                        "POST /api/v1/session/device",
                        "POST /api/v1/session/device/token");
    }

    @Test
    void routesThatAViewerMayCallChangeOnlyItsOwnPassword() {
        assertThat(
                        routes(
                                route ->
                                        (route.permission().action() == Action.MONITOR
                                                        || route.permission().action()
                                                                == Action.INSPECT)
                                                && !route.method().equals(HttpMethod.GET)))
                .containsExactlyInAnyOrder(
                        "PUT /api/v1/users/{user}/password",
                        "POST /api/v1/coordination/znodes/export",
                        "POST /api/v1/gateway/explain");
    }

    private static List<String> routes(Predicate<AdminRoute> filter) {
        return api.routes().stream()
                .filter(filter)
                .map(route -> route.method() + " " + route.path())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /overview, 403, 200, 200",
        "GET, /history, 403, 200, 200",
        "GET, /history?lastMs=86400001, 403, 400, 400",
        "GET, /history?stepMs=1000, 403, 400, 400",
        "GET, //metrics, 403, 200, 200",
        "GET, /openapi.yaml, 403, 200, 200",
        "GET, /session, 403, 200, 200",
        "GET, /registry/services, 403, 200, 200",
        "GET, /registry/services?namespace=, 403, 400, 400",
        "GET, /registry/services/A, 403, 404, 404",
        "GET, /registry/instances/A/a, 403, 404, 404",
        "GET, /registry/protection, 403, 200, 200",
        "GET, /registry/subscribers, 403, 200, 200",
        "PUT, /registry/protection?enabled=true, 403, 403, 200",
        "PUT, /registry/instances/A/a, 403, 403, 400",
        "DELETE, /registry/instances/A/a, 403, 403, 404",
        "PUT, /registry/instances/A/a/status?value=DOWN, 403, 403, 404",
        "DELETE, /registry/instances/A/a/status, 403, 403, 404",
        "GET, /cluster, 403, 503, 503",
        "GET, /cluster/nodes/1/may-stop, 403, 503, 503",
        "GET, /cluster/nodes/1/removal, 403, 503, 503",
        "POST, /cluster/invitations, 403, 403, 403",
        "POST, /cluster/finalize, 403, 403, 403",
        "POST, /cluster/authority, 403, 403, 403",
        "POST, /cluster/confirm-time, 403, 403, 403",
        "POST, /cluster/settings, 403, 403, 403",
        "POST, /cluster/groups/1/accept-damage, 403, 403, 403",
        "DELETE, /cluster/nodes/1, 403, 403, 403",
        "GET, /users, 403, 403, 403",
        "GET, /users/root, 403, 403, 403",
        "PUT, /users/eve, 403, 403, 403",
        "DELETE, /users/root, 403, 403, 403",
        "PUT, /users/root/password, 403, 403, 403",
        "PUT, /users/root/tokens/t, 403, 403, 403",
        "DELETE, /users/root/tokens/t, 403, 403, 403"
    })
    void eachRoleHasItsPermissions(
            String method, String path, int service, int viewer, int operator) throws Exception {
        assertThat(api.send(method, path, "").status()).isEqualTo(401);
        assertThat(api.send(method, path, "", AdminFixture.as("service")).status())
                .isEqualTo(service);
        assertThat(api.send(method, path, "", AdminFixture.as("viewer")).status())
                .isEqualTo(viewer);
        assertThat(api.send(method, path, "", AdminFixture.as("operator")).status())
                .isEqualTo(operator);
    }
}

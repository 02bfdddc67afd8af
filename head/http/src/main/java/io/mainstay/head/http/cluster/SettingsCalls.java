package io.mainstay.head.http.cluster;

import io.mainstay.head.base.SettingsAdmin;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// The route that stores settings on all nodes.
///
/// @param settings `null` if this node knows of no cluster
record SettingsCalls(@Nullable SettingsAdmin settings) {
    private static final int MAX_BODY_BYTES = 64 << 10;

    record SettingsBody(Map<String, String> settings) {}

    record OutcomeJson(String node, String key, String state, String detail) {
        static OutcomeJson of(SettingsAdmin.Outcome outcome) {
            return new OutcomeJson(
                    outcome.node(), outcome.key(), outcome.state().name(), outcome.detail());
        }
    }

    record OutcomesJson(List<OutcomeJson> items) {}

    AdminRoute route() {
        return new AdminRoute(
                HttpMethod.POST,
                "/api/v1/cluster/settings",
                AdminPermission.ADMINISTER,
                ResponseType.of(OutcomesJson.class),
                request -> {
                    boolean overwrite = request.queryFlag("overwrite");
                    request.readBody(
                            MAX_BODY_BYTES,
                            SettingsBody.class,
                            body ->
                                    store(
                                            request,
                                            new SettingsAdmin.Change(body.settings(), overwrite)));
                });
    }

    private void store(AdminRequest request, SettingsAdmin.Change change) {
        if (settings == null) {
            request.respondError(
                    503, "cluster", "cluster management is not available on this node", "");
            return;
        }
        SettingsAdmin admin = settings;
        ClusterCalls.respondAudited(
                request,
                "change of the settings " + change.settings().keySet(),
                () ->
                        admin.store(change)
                                .thenApply(
                                        outcomes ->
                                                new OutcomesJson(
                                                        outcomes.stream()
                                                                .map(OutcomeJson::of)
                                                                .toList())));
    }
}

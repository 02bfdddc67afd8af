package io.mainstay.head.rabbitmq;

import io.mainstay.access.api.AuditLog;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.VhostView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Handles `/api/policies` (tag `policymaker`) and `/api/operator-policies` (administrators).
final class RabbitPolicyCalls {

    private static final int BODY_BYTES = 64 << 10;

    private RabbitPolicyCalls() {}

    static List<ManagementRoute> routes() {
        List<ManagementRoute> routes = new ArrayList<>();
        for (boolean operator : new boolean[] {false, true}) {
            String policies = operator ? "/api/operator-policies" : "/api/policies";
            String vhostPath = policies + "/{vhost}";
            String one = vhostPath + "/{policy}";
            RequiredUserTag writeTag =
                    operator ? RequiredUserTag.ADMINISTRATOR : RequiredUserTag.POLICYMAKER;
            routes.add(
                    ManagementRoute.get(
                            policies, RequiredUserTag.MANAGEMENT, r -> list(r, operator)));
            routes.add(
                    ManagementRoute.get(
                            vhostPath, RequiredUserTag.MANAGEMENT, r -> list(r, operator)));
            routes.add(
                    ManagementRoute.get(
                            one,
                            RequiredUserTag.MANAGEMENT,
                            r ->
                                    r.respondItem(
                                            RabbitJsonViews.policy(requirePolicy(r, operator)))));
            routes.add(ManagementRoute.put(one, writeTag, r -> put(r, operator)));
            routes.add(ManagementRoute.delete(one, writeTag, r -> delete(r, operator)));
        }
        return routes;
    }

    private static void list(RabbitRequest request, boolean operator)
            throws ManagementApiException {
        List<Map<String, @Nullable Object>> items = new ArrayList<>();
        for (VhostView vhost : request.requestedVhosts()) {
            for (PolicyView policy : vhost.policies()) {
                if (policy.operator() == operator) {
                    items.add(RabbitJsonViews.policy(policy));
                }
            }
        }
        request.respondList(items);
    }

    private static @Nullable PolicyView findPolicy(RabbitRequest request, boolean operator)
            throws ManagementApiException {
        for (PolicyView policy : request.vhost().policies()) {
            if (policy.operator() == operator
                    && policy.name().equals(request.pathParam("policy"))) {
                return policy;
            }
        }
        return null;
    }

    private static PolicyView requirePolicy(RabbitRequest request, boolean operator)
            throws ManagementApiException {
        PolicyView policy = findPolicy(request, operator);
        if (policy == null) {
            throw ManagementApiException.notFound();
        }
        return policy;
    }

    private static void put(RabbitRequest request, boolean operator) throws ManagementApiException {
        request.caller()
                .checkPolicyChange(request.view(), request.pathParam(ManagementRoute.VHOST));
        request.readBody(
                BODY_BYTES,
                body -> {
                    boolean isNew = findPolicy(request, operator) == null;
                    request.changeTopology(
                            parseChange(
                                    request.pathParam(ManagementRoute.VHOST),
                                    request.pathParam("policy"),
                                    body,
                                    operator),
                            done -> {
                                AuditLog.log(
                                        request.caller().name(),
                                        "policy "
                                                + request.pathParam("policy")
                                                + " of "
                                                + request.pathParam(ManagementRoute.VHOST),
                                        "done");
                                request.respondEmpty(isNew ? 201 : 204);
                            });
                });
    }

    static TopologyChange parseChange(
            String vhost, String name, RabbitJsonBody body, boolean operator)
            throws ManagementApiException {
        String pattern = body.requiredString("pattern");
        if (body.node("definition") == null) {
            throw ManagementApiException.badRequest("key_missing: definition");
        }
        return new TopologyChange.PutPolicy(
                vhost,
                name,
                pattern,
                body.string("apply-to", operator ? "queues" : "all"),
                (int) body.number("priority", Integer.MIN_VALUE, Integer.MAX_VALUE, 0),
                body.table("definition"),
                operator);
    }

    private static void delete(RabbitRequest request, boolean operator)
            throws ManagementApiException {
        request.caller()
                .checkPolicyChange(request.view(), request.pathParam(ManagementRoute.VHOST));
        PolicyView policy = requirePolicy(request, operator);
        request.changeTopology(
                new TopologyChange.DeletePolicy(policy.vhost(), policy.name(), operator),
                done -> {
                    AuditLog.log(
                            request.caller().name(),
                            "removal of policy " + policy.name() + " of " + policy.vhost(),
                            "done");
                    request.respondEmpty(204);
                });
    }
}

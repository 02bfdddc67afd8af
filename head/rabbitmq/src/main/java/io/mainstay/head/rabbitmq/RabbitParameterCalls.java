package io.mainstay.head.rabbitmq;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Handles `/api/parameters` and `/api/global-parameters`, where RabbitMQ plugins store their
/// settings. Mainstay has no plugins, so the lists contain only operator policies, virtual host
/// limits and the cluster name, and are read-only.
final class RabbitParameterCalls {

    static final String OPERATOR_POLICY = "operator_policy";
    static final String VHOST_LIMITS = "vhost-limits";
    private static final String CLUSTER_NAME = "cluster_name";

    private RabbitParameterCalls() {}

    static List<ManagementRoute> routes() {
        String parameters = "/api/parameters";
        String component = parameters + "/{component}";
        String vhostPath = component + "/{vhost}";
        String one = vhostPath + "/{name}";
        String global = "/api/global-parameters";
        String oneGlobal = global + "/{name}";
        return List.of(
                ManagementRoute.get(
                        parameters, RequiredUserTag.POLICYMAKER, RabbitParameterCalls::list),
                ManagementRoute.get(
                        component, RequiredUserTag.POLICYMAKER, RabbitParameterCalls::list),
                ManagementRoute.get(
                        vhostPath, RequiredUserTag.POLICYMAKER, RabbitParameterCalls::list),
                ManagementRoute.get(one, RequiredUserTag.POLICYMAKER, RabbitParameterCalls::show),
                ManagementRoute.put(one, RequiredUserTag.POLICYMAKER, RabbitParameterCalls::put),
                ManagementRoute.delete(
                        one, RequiredUserTag.POLICYMAKER, RabbitParameterCalls::notFound),
                ManagementRoute.get(
                        global, RequiredUserTag.POLICYMAKER, RabbitParameterCalls::listGlobal),
                ManagementRoute.get(
                        oneGlobal, RequiredUserTag.POLICYMAKER, RabbitParameterCalls::showGlobal),
                ManagementRoute.put(
                        oneGlobal, RequiredUserTag.ADMINISTRATOR, RabbitParameterCalls::putGlobal),
                ManagementRoute.delete(
                        oneGlobal, RequiredUserTag.ADMINISTRATOR, RabbitParameterCalls::notFound));
    }

    /// Returns operator policies and virtual host limits as parameters.
    private static List<Map<String, @Nullable Object>> parameters(RabbitRequest request)
            throws ManagementApiException {
        String component = request.pathParams().get("component");
        return DefinitionsExport.parameters(request.requestedVhosts()).stream()
                .filter(it -> component == null || component.equals(it.get("component")))
                .toList();
    }

    private static void list(RabbitRequest request) throws ManagementApiException {
        request.respondList(parameters(request));
    }

    private static void show(RabbitRequest request) throws ManagementApiException {
        for (Map<String, @Nullable Object> parameter : parameters(request)) {
            if (request.pathParam("name").equals(parameter.get("name"))) {
                request.respondItem(parameter);
                return;
            }
        }
        throw ManagementApiException.notFound();
    }

    private static void put(RabbitRequest request) throws ManagementApiException {
        String component = request.pathParam("component");
        throw ManagementApiException.badRequest(
                switch (component) {
                    case OPERATOR_POLICY -> "Set operator policies with PUT /api/operator-policies";
                    case VHOST_LIMITS ->
                            "Set virtual host limits individually with PUT /api/vhost-limits";
                    default ->
                            "Validation failed: component %s not found; shovels, federation and other plugins are not supported"
                                    .formatted(component);
                });
    }

    private static void notFound(RabbitRequest request) throws ManagementApiException {
        throw ManagementApiException.notFound();
    }

    static List<Map<String, @Nullable Object>> globals(ManagementServices services) {
        List<Map<String, @Nullable Object>> globals = new ArrayList<>();
        Map<String, @Nullable Object> name = new LinkedHashMap<>();
        name.put("name", CLUSTER_NAME);
        name.put("value", services.config().cluster());
        globals.add(name);
        return globals;
    }

    private static void listGlobal(RabbitRequest request) throws ManagementApiException {
        request.respondList(globals(request.services()));
    }

    private static void showGlobal(RabbitRequest request) throws ManagementApiException {
        if (!request.pathParam("name").equals(CLUSTER_NAME)) {
            throw ManagementApiException.notFound();
        }
        request.respondItem(globals(request.services()).getFirst());
    }

    private static void putGlobal(RabbitRequest request) throws ManagementApiException {
        throw ManagementApiException.badRequest(
                "Global parameters are not supported; the cluster name is set in the node configuration");
    }
}

package io.mainstay.head.consul.catalog;

import io.mainstay.head.consul.http.ConsulCall;
import io.mainstay.head.consul.http.ConsulRouter;
import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.head.consul.wire.RequestFields;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;
import io.mainstay.registry.api.ConsulNode;
import io.mainstay.registry.api.ConsulService;
import io.mainstay.registry.consul.CatalogNodeEditor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The writes below `/v1/agent` and `/v1/catalog`.
public final class RegistrationRoutes {
    private final String datacenter;
    private final AgentLocator agents;
    private final CheckDefinitions checks;
    private final Function<String, CompletableFuture<?>> invalidateSessions;

    /// @param invalidateSessions ends the sessions of a namespace whose checks have failed
    public RegistrationRoutes(
            String datacenter,
            AgentLocator agents,
            long minDeregisterMs,
            Function<String, CompletableFuture<?>> invalidateSessions) {
        this.datacenter = datacenter;
        this.agents = agents;
        this.checks = new CheckDefinitions(minDeregisterMs);
        this.invalidateSessions = invalidateSessions;
    }

    public void addTo(ConsulRouter router) {
        Map.of(
                        "pass",
                        ConsulHealth.PASSING,
                        "warn",
                        ConsulHealth.WARNING,
                        "fail",
                        ConsulHealth.CRITICAL)
                .forEach(
                        (verb, status) ->
                                router.put(
                                        "agent/check/" + verb + "/",
                                        call -> updateTtl(call, status, call.parameter("note"))));
        router.put(
                "agent/check/update/",
                call ->
                        call.readFields(
                                fields ->
                                        updateTtl(
                                                call,
                                                CheckDefinitions.status(fields.string("Status")),
                                                fields.string("Output"))));
        router.put(
                "agent/check/register",
                call -> call.readFields(fields -> registerCheck(call, fields)));
        router.put(
                "agent/check/deregister/",
                call ->
                        finish(
                                call,
                                agents.of(call)
                                        .deregisterCheck(call.requiredArgument("check ID"))));
        router.put(
                "agent/service/register",
                call -> call.readFields(fields -> registerService(call, fields)));
        router.put(
                "agent/service/deregister/",
                call ->
                        finish(
                                call,
                                agents.of(call).deregister(call.requiredArgument("service ID"))));
        router.put(
                "agent/service/maintenance/",
                call -> setMaintenance(call, call.requiredArgument("service ID")));
        router.put("agent/maintenance", call -> setMaintenance(call, ""));
        router.put(
                "catalog/register",
                call -> call.readFields(fields -> registerInCatalog(call, fields)));
        router.put(
                "catalog/deregister",
                call -> call.readFields(fields -> deregisterFromCatalog(call, fields)));
    }

    private void finish(ConsulCall call, CompletableFuture<Boolean> write) {
        afterInvalidation(call, write, () -> call.respondEmpty(200));
    }

    private void afterInvalidation(
            ConsulCall call, CompletableFuture<Boolean> write, Runnable respond) {
        call.after(
                write,
                _ -> call.after(invalidateSessions.apply(call.namespace()), _ -> respond.run()));
    }

    private void updateTtl(ConsulCall call, ConsulHealth status, String output) {
        CompletableFuture<Boolean> write =
                agents.of(call).updateTtl(call.requiredArgument("check ID"), status, output);
        if (status == ConsulHealth.CRITICAL) {
            finish(call, write);
        } else {
            call.after(write, _ -> call.respondEmpty(200));
        }
    }

    private void registerService(ConsulCall call, RequestFields fields) {
        ConsulService service = ServiceDefinitions.service(fields, "Name");
        List<ConsulCheck> defined = checks.ofService(fields, service);
        fields.finish("Token");
        finish(
                call,
                agents.of(call).register(service, defined, call.flag("replace-existing-checks")));
    }

    private void registerCheck(ConsulCall call, RequestFields fields) {
        String name = fields.string("Name");
        if (name.isEmpty()) {
            throw ConsulException.invalid("Missing check name");
        }
        String serviceId = fields.string("ServiceID");
        finish(
                call,
                agents.of(call)
                        .registerCheck(
                                serviceId,
                                checks.managed(
                                        fields,
                                        fields.string("ID", fields.string("CheckID", name)),
                                        name)));
    }

    private void setMaintenance(ConsulCall call, String serviceId) {
        if (call.parameter("enable").isEmpty()) {
            throw ConsulException.invalid("Missing value for enable");
        }
        String reason = call.parameter("reason");
        if (reason.isEmpty()) {
            reason =
                    "Maintenance mode is enabled for this %s, but no reason was provided. This is a default message."
                            .formatted(serviceId.isEmpty() ? "node" : "service");
        }
        finish(
                call,
                agents.of(call).setMaintenance(serviceId, call.flag("enable") ? reason : null));
    }

    private CatalogNodeEditor editor(ConsulCall call, RequestFields fields) {
        ConsulRouter.requireDatacenter(datacenter, fields.string("Datacenter"));
        return agents.catalog().node(call.namespace(), ServiceDefinitions.nodeName(fields));
    }

    private void registerInCatalog(ConsulCall call, RequestFields fields) {
        CatalogNodeEditor editor = editor(call, fields);
        ConsulNode node = ServiceDefinitions.node(fields);
        boolean keepsNode = fields.flag("SkipNodeUpdate");
        if (node.address().isEmpty() && !keepsNode) {
            throw ConsulException.invalid("Must provide address if SkipNodeUpdate is not set");
        }
        RequestFields serviceFields = fields.object("Service");
        ConsulService service =
                fields.has("Service") ? ServiceDefinitions.service(serviceFields, "Service") : null;
        serviceFields.finish("CreateIndex", "ModifyIndex", "ContentHash", "Datacenter");
        Map<String, List<ConsulCheck>> byService = new TreeMap<>();
        for (RequestFields check : CheckDefinitions.listedIn(fields)) {
            if (!check.string("Node", node.name()).equalsIgnoreCase(node.name())) {
                throw ConsulException.invalid(
                        "The node of a check does not match node " + node.name());
            }
            byService
                    .computeIfAbsent(check.string("ServiceID"), _ -> new ArrayList<>())
                    .add(CheckDefinitions.stored(check));
        }
        fields.finish("WriteRequest");
        afterInvalidation(
                call,
                editor.register(node, keepsNode, service, byService),
                () -> call.respond(true));
    }

    private void deregisterFromCatalog(ConsulCall call, RequestFields fields) {
        CatalogNodeEditor editor = editor(call, fields);
        String service = fields.string("ServiceID");
        String check = fields.string("CheckID");
        fields.finish("WriteRequest", "Address");
        afterInvalidation(
                call,
                !service.isEmpty()
                        ? editor.deregisterService(service)
                        : !check.isEmpty() ? editor.deregisterCheck(check) : editor.deregister(),
                () -> call.respond(true));
    }
}

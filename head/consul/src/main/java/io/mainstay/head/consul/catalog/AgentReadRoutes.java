package io.mainstay.head.consul.catalog;

import io.mainstay.head.consul.http.ConsulCall;
import io.mainstay.head.consul.http.ConsulRouter;
import io.mainstay.head.consul.wire.ConsulException;
import io.mainstay.head.consul.wire.KeyedResponse;
import io.mainstay.head.consul.wire.ResponseFields;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;
import io.mainstay.registry.api.ConsulNode;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.consul.CatalogEntry;
import io.mainstay.registry.consul.HostAgent;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The reads below `/v1/agent`, which show the services and checks of the caller's host.
public record AgentReadRoutes(String datacenter, AgentLocator agents) {
    /// The release whose API is served. Clients choose features by it.
    private static final String VERSION = "1.7.3";

    public void addTo(ConsulRouter router) {
        router.get("agent/self", this::self);
        router.get("agent/services", whenCurrent(this::services));
        router.get("agent/checks", whenCurrent(this::checks));
        router.get("agent/service/", whenCurrent(this::service));
        router.get("agent/health/service/id/", whenCurrent(this::healthById));
        router.get("agent/health/service/name/", whenCurrent(this::healthByName));
    }

    private Consumer<ConsulCall> whenCurrent(BiConsumer<ConsulCall, HostAgent> handler) {
        return call ->
                call.after(
                        agents.catalog()
                                .awaitCurrent(
                                        ReadScope.ofNamespace(call.namespace()), Duration.ZERO),
                        _ -> handler.accept(call, agents.of(call)));
    }

    private void self(ConsulCall call) {
        ConsulNode node = agents.of(call).node();
        ResponseFields config =
                new ResponseFields()
                        .with("Datacenter", datacenter)
                        .with("NodeName", node.name())
                        .with("NodeID", CatalogJson.idOf(node))
                        .with("Revision", "mainstay")
                        .with("Server", false)
                        .with("Version", VERSION);
        ResponseFields member =
                new ResponseFields()
                        .with("Name", node.name())
                        .with("Addr", node.address())
                        .with("Port", 0)
                        .with("Tags", Map.of("dc", datacenter, "role", "node"))
                        .with("Status", 1);
        call.respond(
                new ResponseFields()
                        .with("Config", config)
                        .with("DebugConfig", Map.of())
                        .with("Member", member)
                        .with("Stats", Map.of())
                        .with("Meta", Map.of()));
    }

    private CatalogJson json(ConsulCall call, CatalogEntry entry) {
        return new CatalogJson(datacenter, call.redactor(), entry);
    }

    private Stream<CatalogJson> decode(ConsulCall call, List<RegisteredInstance> instances) {
        return instances.stream().map(CatalogEntry::effective).map(entry -> json(call, entry));
    }

    private void services(ConsulCall call, HostAgent agent) {
        List<RegisteredInstance> instances = agent.instances();
        Predicate<ResponseFields> filter = call.filter(CatalogJson.SAMPLE::agentService);
        call.respond(
                200,
                () ->
                        new KeyedResponse(
                                "ID",
                                decode(call, instances)
                                        .filter(each -> !each.instance().isNodeRecord())
                                        .map(CatalogJson::agentService)
                                        .filter(filter)));
    }

    private void checks(ConsulCall call, HostAgent agent) {
        List<RegisteredInstance> instances = agent.instances();
        Predicate<ResponseFields> filter = call.filter(CatalogJson::sampleCheck);
        call.respond(
                200,
                () ->
                        new KeyedResponse(
                                "CheckID",
                                decode(call, instances)
                                        .flatMap(each -> each.ownChecks(_ -> true))
                                        .filter(filter)));
    }

    private void service(ConsulCall call, HostAgent agent) {
        call.respond(
                json(
                                call,
                                agent.service(call.requiredArgument("service ID"))
                                        .orElseThrow(
                                                () ->
                                                        new ConsulException(
                                                                404,
                                                                "unknown service ID: "
                                                                        + call.argument())))
                        .agentService());
    }

    private void healthById(ConsulCall call, HostAgent agent) {
        List<CatalogJson> found =
                agent
                        .service(call.requiredArgument("serviceID"))
                        .map(entry -> json(call, entry))
                        .stream()
                        .toList();
        respondHealth(
                call,
                found,
                found.isEmpty()
                        ? Map.of("AggregatedStatus", "critical")
                        : health(found.getFirst()));
    }

    private void healthByName(ConsulCall call, HostAgent agent) {
        String name = call.requiredArgument("service name");
        List<CatalogJson> found =
                decode(call, agent.instances())
                        .filter(each -> each.instance().service().name().equals(name))
                        .toList();
        respondHealth(call, found, found.stream().map(AgentReadRoutes::health).toList());
    }

    private static ResponseFields health(CatalogJson service) {
        return new ResponseFields()
                .with("AggregatedStatus", aggregate(service.instance().allChecks()))
                .with("Service", service.agentService())
                .with(
                        "Checks",
                        Stream.concat(
                                        service.nodeChecks(
                                                check -> !check.equals(ConsulCheck.AGENT_ALIVE)),
                                        service.ownChecks(_ -> true))
                                .toList());
    }

    private static String aggregate(List<ConsulCheck> checks) {
        return checks.stream().anyMatch(check -> check.type().equals(ConsulCheck.MAINTENANCE))
                ? ConsulCheck.MAINTENANCE
                : ConsulHealth.worstOf(checks).externalName();
    }

    private static void respondHealth(ConsulCall call, List<CatalogJson> services, Object json) {
        List<ConsulCheck> checks =
                services.stream().flatMap(each -> each.instance().allChecks().stream()).toList();
        int status =
                services.isEmpty()
                        ? 404
                        : switch (ConsulHealth.worstOf(checks)) {
                            case PASSING -> 200;
                            case WARNING -> 429;
                            case CRITICAL -> 503;
                        };
        if (call.parameter("format").equals("text")
                || call.header("Accept").startsWith("text/plain")) {
            HttpResponses.text(
                    call.request(),
                    status,
                    services.isEmpty()
                            ? "Service " + call.argument() + " not found"
                            : aggregate(checks));
        } else {
            call.respond(status, () -> json);
        }
    }
}

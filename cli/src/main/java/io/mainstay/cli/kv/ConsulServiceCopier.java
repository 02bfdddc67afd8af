package io.mainstay.cli.kv;

import static io.mainstay.cli.kv.JsonServer.json;
import static io.mainstay.cli.kv.JsonServer.text;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Registers the instances of a Consul server's catalog at Mainstay's Consul listener.
///
/// Consul does not return the definitions of the checks that its agents run. An instance with such a
/// check is skipped, because without it the instance would stay healthy forever.
record ConsulServiceCopier(
        JsonServer source, JsonServer target, @Nullable String namespace, List<String> warnings) {
    private static final String AGENT_CHECK = "serfHealth";

    /// Returns the number of registered instances.
    long copy() {
        if (!text(get(target, "/v1/agent/self"), "Config.Revision").equals("mainstay")) {
            throw new CliException(ExitCode.USAGE, "--services-to is not a listener of Mainstay");
        }
        long count = 0;
        if (get(source, "/v1/catalog/services?consistent") instanceof Map<?, ?> services) {
            services.remove("consul");
            for (Object name : services.keySet()) {
                for (Object instance :
                        CliJson.list(
                                get(
                                        source,
                                        "/v1/health/service/"
                                                + AdminClient.encodeSegment(name.toString())
                                                + "?consistent"),
                                "")) {
                    String problem = register(instance);
                    if (problem.isEmpty()) {
                        count++;
                    } else {
                        warnings.add(
                                "skipped instance '%s' of '%s' on node '%s': %s"
                                        .formatted(
                                                text(instance, "Service.ID"),
                                                name,
                                                text(instance, "Node.Node"),
                                                problem));
                    }
                }
            }
        }
        return count;
    }

    /// Returns why the instance was skipped, or an empty string.
    private String register(Object instance) {
        if (!text(instance, "Service.Kind").isEmpty()
                || text(instance, "Service.Connect.Native").equals("true")) {
            return "the service mesh is not supported";
        }
        List<?> checks = CliJson.list(instance, "Checks");
        Map<String, Object> service =
                select(
                        CliJson.member(instance, "Service"),
                        "ID Tags Address TaggedAddresses Port Meta Weights EnableTagOverride");
        if (checks.stream().noneMatch(check -> text(check, "CheckID").equals(AGENT_CHECK))) {
            Map<String, Object> node =
                    select(CliJson.member(instance, "Node"), "ID Node Address TaggedAddresses");
            node.put(
                    "NodeMeta",
                    Objects.requireNonNullElse(CliJson.at(instance, "Node.Meta"), Map.of()));
            service.put("Service", text(instance, "Service.Service"));
            node.put("Service", service);
            node.put(
                    "Checks",
                    checks.stream()
                            .map(
                                    check ->
                                            select(
                                                    check,
                                                    "CheckID Name Status Notes Output ServiceID Type Definition"))
                            .toList());
            return put("/v1/catalog/register", node, null);
        }
        if (checks.size() > 1 || !text(checks.getFirst(), "Status").equals("passing")) {
            return "it has health checks or a failed agent, so its owner must register it again";
        }
        String agent = text(instance, "Node.Address");
        service.put("Name", text(instance, "Service.Service"));
        if (text(service, "Address").isEmpty()) {
            service.put("Address", agent);
        }
        return put("/v1/agent/service/register", service, agent);
    }

    private String put(String path, Object body, @Nullable String agent) {
        target.setHeader("X-Mainstay-Agent", agent);
        JsonServer.Response response =
                target.send(
                        "PUT",
                        path
                                + (namespace == null
                                        ? ""
                                        : "?ns=" + AdminClient.encodeSegment(namespace)),
                        body);
        if (response.status() == 400) {
            return JsonServer.errorOf(response);
        }
        json(response);
        return "";
    }

    private static @Nullable Object get(JsonServer server, String path) {
        return json(server.send("GET", path, null));
    }

    private static Map<String, Object> select(@Nullable Object object, String fields) {
        Map<String, Object> selected = new HashMap<>();
        for (String field : fields.split(" ", -1)) {
            selected.compute(field, (_, _) -> CliJson.member(object, field));
        }
        return selected;
    }
}

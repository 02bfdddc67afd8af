package io.mainstay.server.migrate.planner;

import io.mainstay.head.base.HeadPort;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Moves the listeners of a node off the ports that applications, services and replaced servers use.
final class HostPortPlanner {
    private HostPortPlanner() {}

    /// @param remaining the Compose services that are not replaced
    static void plan(
            PlanDraft draft, List<SpringApplication> applications, List<ComposeService> remaining) {
        for (SpringApplication application : applications) {
            for (String key :
                    List.of("server.port", "management.server.port", "grpc.server.port")) {
                String port =
                        application.launch().isInContainer()
                                ? ""
                                : application.valueIfResolved(key);
                if (port.matches("[1-9]\\d{0,4}")) {
                    draft.takenHostPorts.put(Integer.parseInt(port), application.name());
                }
            }
        }
        for (ComposeService service : remaining) {
            service.publishedPorts()
                    .keySet()
                    .forEach(port -> draft.takenHostPorts.put(port, "service " + service.name()));
        }
        List<HeadPort> ports = allPorts();
        Set<Integer> used = new HashSet<>(draft.takenHostPorts.keySet());
        ports.forEach(port -> used.addAll(opened(port, draft.port(port.portKey()))));
        for (HeadPort port : ports) {
            if (port.encryption() != HeadPort.Encryption.ALWAYS
                    && (port.enabledByDefault()
                            || draft.settings.containsKey(port.id() + ".enabled"))) {
                opened(port, draft.port(port.portKey())).stream()
                        .filter(draft.takenHostPorts::containsKey)
                        .findFirst()
                        .ifPresent(taken -> move(draft, port, taken, used));
            }
        }
    }

    /// Moves the listeners that the project does not use off the ports of its servers.
    static void moveUnusedListeners(PlanDraft draft) {
        List<HeadPort> ports = allPorts();
        Set<Integer> planned = new HashSet<>();
        Set<Integer> used = new HashSet<>();
        for (HeadPort port : ports) {
            used.addAll(opened(port, draft.port(port.portKey())));
            if (draft.settings.containsKey(port.portKey())) {
                planned.addAll(opened(port, draft.port(port.portKey())));
            }
        }
        for (HeadPort port : ports) {
            int old = draft.port(port.portKey());
            if (port.enabledByDefault()
                    && !draft.settings.containsKey(port.portKey())
                    && opened(port, old).stream().anyMatch(planned::contains)) {
                int free = takeFree(port, old, used);
                draft.settings.put(port.portKey(), "" + free);
                draft.report.add(
                        Section.ADDRESSES,
                        "Listeners whose default port a replaced server has",
                        port.portKey() + "=" + free);
            }
        }
    }

    private static List<HeadPort> allPorts() {
        return SettingsCatalog.mainstay().modules().heads().stream()
                .flatMap(head -> head.ports().stream())
                .toList();
    }

    private static int takeFree(HeadPort port, int first, Set<Integer> used) {
        int free = first;
        while (opened(port, free).stream().anyMatch(used::contains)) {
            free++;
        }
        used.addAll(opened(port, free));
        return free;
    }

    private static List<Integer> opened(HeadPort port, int number) {
        return port.portKey().equals(Middleware.NACOS.portKey())
                ? List.of(number, number + Middleware.NACOS_GRPC_OFFSET)
                : List.of(number);
    }

    private static void move(PlanDraft draft, HeadPort port, int taken, Set<Integer> used) {
        int free = takeFree(port, draft.port(port.portKey()), used);
        draft.movedHostPorts.put(port.portKey(), free);
        boolean hasClients =
                draft.replaced.stream().anyMatch(server -> server.listener.equals(port.id()));
        draft.report.add(
                Section.MANUAL,
                "Port %d belongs to %s: start a node on the same machine with -X %s=%d%s"
                        .formatted(
                                taken,
                                draft.takenHostPorts.get(taken),
                                port.portKey(),
                                free,
                                hasClients || port.id().equals("http")
                                        ? ", and give its clients that port"
                                        : ""));
    }
}

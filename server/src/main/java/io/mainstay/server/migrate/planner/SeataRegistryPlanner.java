package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Makes the node register itself where an application looks for Seata's server.
final class SeataRegistryPlanner {
    private SeataRegistryPlanner() {}

    static String registryOf(SpringApplication application) {
        return application.valueOr("file", "seata.registry.type").toLowerCase(Locale.ROOT);
    }

    static void plan(PlanDraft draft, SpringApplication application) {
        String registry = registryOf(application);
        String source = application.name();
        if (!List.of("nacos", "eureka", "zk").contains(registry)) {
            draft.report.add(
                    Section.MANUAL,
                    "The node cannot register Seata in %s. Set seata.registry.type=file, and seata.service.grouplist to the node, in"
                            .formatted(registry),
                    source);
            return;
        }
        draft.require("seata.registry.types", registry, source);
        draft.require("seata.registry.cluster", cluster(draft, application), source);
        if (registry.equals("nacos")) {
            String prefix = "seata.registry.nacos.";
            draft.require(
                    "seata.registry.nacos-service",
                    application.valueOr("SEATA_GROUP", prefix + "group")
                            + "@@"
                            + application.valueOr("seata-server", prefix + "application"),
                    source);
            draft.require(
                    "seata.registry.nacos-namespace",
                    application.valueOr("public", prefix + "namespace"),
                    source);
        }
    }

    /// Returns the cluster of the application's transaction group. Seata's document overrides its files.
    private static String cluster(PlanDraft draft, SpringApplication application) {
        String group =
                application.valueOr(
                        "default_tx_group",
                        "seata.tx-service-group",
                        "spring.cloud.alibaba.seata.tx-service-group");
        Pattern mapping =
                Pattern.compile(
                        "(?m)^\\h*service\\.vgroupMapping\\.%s\\h*=\\h*(\\S+)"
                                .formatted(Pattern.quote(group)));
        return NacosReferences.ofSeata(application).stream()
                .filter(draft.documents::containsKey)
                .flatMap(key -> mapping.matcher(draft.documents.get(key).content()).results())
                .map(match -> match.group(1))
                .findFirst()
                .orElse(application.valueOr("default", "seata.service.vgroup-mapping." + group));
    }
}

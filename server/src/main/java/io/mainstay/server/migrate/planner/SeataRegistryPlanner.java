package io.mainstay.server.migrate.planner;

import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedDocument;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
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
        String group = NacosReferences.seataGroup(application);
        String key = "service.vgroupMapping." + group;
        Pattern mapping = Pattern.compile("(?m)^\\h*" + Pattern.quote(key) + "\\h*=\\h*(\\S+)");
        for (DocumentKey each : NacosReferences.ofSeata(application)) {
            if (draft.documents.get(each) instanceof PlannedDocument document) {
                Matcher line =
                        mapping.matcher(
                                each.name().equals(key)
                                        ? key + "=" + document.content()
                                        : document.content());
                if (line.find()) {
                    return line.group(1);
                }
            }
        }
        return application.valueOr("default", "seata.service.vgroup-mapping." + group);
    }
}

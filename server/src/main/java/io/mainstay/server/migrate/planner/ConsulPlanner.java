package io.mainstay.server.migrate.planner;

import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Plans the keys that JHipster's `consul-config-loader` writes, and reads them as Spring Cloud Consul does.
final class ConsulPlanner {
    static final String UNREAD_KEYS = "Consul's keys";

    private static final String PREFIX = "spring.cloud.consul";
    private static final String IMPORT = "consul:";
    private static final int MAX_VALUE_BYTES = 512 << 10;
    private static final int DNS_PORT = 8_600;

    private ConsulPlanner() {}

    static boolean isClient(SpringApplication application) {
        return !application.value(PREFIX + ".enabled").equalsIgnoreCase("false")
                && (application.has(PREFIX) || isImporting(application));
    }

    private static boolean isImporting(SpringApplication application) {
        return application.imports().stream().anyMatch(location -> location.startsWith(IMPORT));
    }

    static List<String> importedAddresses(SpringApplication application) {
        return application.imports().stream()
                .filter(location -> location.startsWith(IMPORT))
                .map(
                        location ->
                                location.substring(IMPORT.length())
                                        .replaceFirst("^//", "")
                                        .replaceFirst("/.*", ""))
                .filter(address -> !address.isEmpty())
                .toList();
    }

    static boolean isLoader(ComposeService service) {
        return service.image().endsWith("consul-config-loader");
    }

    static void plan(
            PlanDraft draft, ComposeProject compose, List<SpringApplication> applications) {
        for (ComposeService service : compose.services()) {
            if (isLoader(service) && !"git".equals(service.environment().get("CONFIG_MODE"))) {
                service.mounts()
                        .forEach(
                                (directory, target) -> {
                                    if (target.matches("/config/?")) {
                                        addKeys(draft, directory);
                                    }
                                });
            }
            if (service.image().contains("consul")
                    && (service.publishedPorts().containsValue(DNS_PORT)
                            || service.otherPorts().stream()
                                    .anyMatch(port -> port.endsWith(DNS_PORT + "/udp")))) {
                draft.report.add(
                        Section.MANUAL,
                        "Set dns.enabled and dns.namespaces if clients use Consul's DNS at",
                        service.name());
            }
        }
        applications.stream()
                .filter(ConsulPlanner::isClient)
                .forEach(application -> loadInto(draft, application));
    }

    private static void addKeys(PlanDraft draft, Path directory) {
        for (Path file : draft.files.below(directory)) {
            String name = directory.relativize(file).toString();
            if (!name.matches("[^/]+\\.yml")) {
                continue;
            }
            String key = "config/" + name.replaceFirst("\\.yml$", "") + "/data";
            String value = draft.files.text(file);
            if (value.getBytes(StandardCharsets.UTF_8).length > MAX_VALUE_BYTES) {
                throw draft.files.invalid(
                        file, 0, "a value of Consul has at most " + MAX_VALUE_BYTES + " bytes");
            }
            if (draft.claim(key, value, draft.files.name(file))) {
                draft.consulKeys.put(key, value);
                draft.report.add(
                        Section.MOVES, "Consul keys of " + draft.files.name(directory), key);
            }
        }
    }

    private static void loadInto(PlanDraft draft, SpringApplication application) {
        String config = PREFIX + ".config";
        if (application.value(config + ".enabled").equalsIgnoreCase("false")
                || !(application.has(config) || isImporting(application))) {
            return;
        }
        String separator = application.valueOr(",", config + ".profile-separator");
        List<String> suffixes = new ArrayList<>(List.of(""));
        application.profiles().forEach(profile -> suffixes.add(separator + profile));
        boolean isFound = false;
        for (String context :
                List.of(
                        application.valueOr("application", config + ".default-context"),
                        application.valueOr(application.name(), config + ".name"))) {
            for (String suffix : suffixes) {
                String key =
                        String.join(
                                "/",
                                application.valueOr(
                                        "config", config + ".prefixes", config + ".prefix"),
                                context + suffix,
                                application.valueOr("data", config + ".data-key"));
                if (application.value(config + ".format").equalsIgnoreCase("yaml")
                        && draft.consulKeys.get(key) instanceof String yaml) {
                    load(draft, application, key, yaml, !suffix.isEmpty());
                    isFound = true;
                }
            }
        }
        if (!isFound) {
            application.addUnreadSource(UNREAD_KEYS);
        }
    }

    private static void load(
            PlanDraft draft,
            SpringApplication application,
            String key,
            String yaml,
            boolean isProfileSpecific) {
        try {
            application.add(IMPORT, key, yaml, false, isProfileSpecific);
        } catch (PropertyFileException e) {
            application.addUnreadSource(key);
            draft.report.add(
                    Section.QUESTIONS,
                    "Correct line %d of Consul key %s: %s"
                            .formatted(e.line(), key, e.getMessage()));
        }
    }
}

package io.mainstay.server.migrate.planner;

import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Determines the Nacos documents that an application reads, as Spring Cloud Alibaba does.
final class NacosReferences {
    private static final String PREFIX = "spring.cloud.nacos.";

    private NacosReferences() {}

    /// @param part `config` or `discovery`
    static boolean isUsed(SpringApplication application, String part) {
        boolean isImported =
                part.equals("config")
                        && application.imports().stream()
                                .anyMatch(each -> each.startsWith("nacos:"));
        return (isImported
                        || application.has(PREFIX + part)
                        || application.has(PREFIX + "server-addr"))
                && !application.value(PREFIX + part + ".enabled").equalsIgnoreCase("false");
    }

    static String value(SpringApplication application, String part, String key) {
        return application.value(PREFIX + part + "." + key, PREFIX + key);
    }

    /// Returns the namespace that stores a Nacos namespace.
    static String namespace(String id) {
        return switch (id) {
            case "", "public" -> NamespaceName.DEFAULT;
            case NamespaceName.DEFAULT -> NamespaceName.NACOS_DEFAULT;
            default -> id;
        };
    }

    /// Returns the key of a document in the application's own namespace and group.
    static DocumentKey key(SpringApplication application, String name) {
        return new DocumentKey(
                namespace(value(application, "config", "namespace")),
                application.valueOr(DocumentKey.DEFAULT_GROUP, PREFIX + "config.group"),
                name);
    }

    static String baseName(SpringApplication application) {
        return application.valueOr(
                application.name(), PREFIX + "config.prefix", PREFIX + "config.name");
    }

    static String extension(SpringApplication application) {
        return application.valueOr("properties", PREFIX + "config.file-extension");
    }

    /// Returns the documents that the configuration names, in ascending precedence.
    static List<DocumentKey> declared(SpringApplication application) {
        DocumentKey own = key(application, "");
        List<DocumentKey> keys = new ArrayList<>();
        for (String list :
                List.of("shared-dataids", "shared-configs", "ext-config", "extension-configs")) {
            List<String> elements = application.environment().children(PREFIX + "config." + list);
            for (String element :
                    elements.isEmpty() ? List.of(PREFIX + "config." + list) : elements) {
                for (String name :
                        application.value(element + ".data-id", element).split(",", -1)) {
                    keys.add(
                            new DocumentKey(
                                    own.namespace(),
                                    application.valueOr(
                                            DocumentKey.DEFAULT_GROUP, element + ".group"),
                                    name.strip()));
                }
            }
        }
        for (String location : application.imports()) {
            if (location.startsWith("nacos:")) {
                keys.add(
                        new DocumentKey(
                                own.namespace(),
                                parameter(location, "group", own.group()),
                                location.replaceAll("^nacos:|\\?.*", "").strip()));
            }
        }
        keys.removeIf(key -> key.name().isEmpty());
        return keys;
    }

    /// Returns the documents that an application without imports looks up by its name.
    static List<DocumentKey> implied(SpringApplication application) {
        if (application.imports().stream().anyMatch(each -> each.startsWith("nacos:"))) {
            return List.of();
        }
        String base = baseName(application);
        String suffix = "." + extension(application);
        return Stream.concat(
                        Stream.of(base, base + suffix),
                        application.profiles().stream()
                                .map(profile -> base + "-" + profile + suffix))
                .map(name -> key(application, name))
                .toList();
    }

    /// Returns the documents with Sentinel's rules.
    static List<DocumentKey> rules(SpringApplication application) {
        return application.environment().children("spring.cloud.sentinel.datasource").stream()
                .map(
                        source ->
                                new DocumentKey(
                                        namespace(application.value(source + ".nacos.namespace")),
                                        application.valueOr(
                                                DocumentKey.DEFAULT_GROUP,
                                                source + ".nacos.group-id"),
                                        application.value(source + ".nacos.data-id")))
                .filter(key -> !key.name().isEmpty())
                .toList();
    }

    /// Returns the documents in which Seata's client looks for its transaction group: that with all its
    /// settings, and that of the single key, which is the only one before Seata 1.4.2.
    static List<DocumentKey> ofSeata(SpringApplication application) {
        String prefix = "seata.config.nacos.";
        if (!application.value("seata.config.type").equalsIgnoreCase("nacos")
                || application.value("seata.enabled").equalsIgnoreCase("false")) {
            return List.of();
        }
        return Stream.of(
                        application.valueOr("seata.properties", prefix + "data-id"),
                        "service.vgroupMapping." + seataGroup(application))
                .map(
                        name ->
                                new DocumentKey(
                                        namespace(application.value(prefix + "namespace")),
                                        application.valueOr("SEATA_GROUP", prefix + "group"),
                                        name))
                .toList();
    }

    static String seataGroup(SpringApplication application) {
        return application.valueOr(
                "default_tx_group",
                "seata.tx-service-group",
                "spring.cloud.alibaba.seata.tx-service-group");
    }

    /// Returns the documents that Sentinel and Seata read with clients of their own.
    static List<DocumentKey> ofLibraries(SpringApplication application) {
        return Stream.concat(rules(application).stream(), ofSeata(application).stream()).toList();
    }

    static String parameter(String url, String name, String defaultValue) {
        Matcher match = Pattern.compile("[?&]" + name + "=([^&]+)").matcher(url);
        return match.find() ? match.group(1) : defaultValue;
    }
}

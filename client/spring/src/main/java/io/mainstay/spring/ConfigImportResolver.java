package io.mainstay.spring;

import io.mainstay.client.DocumentName;

import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;

import java.util.List;
import java.util.stream.Stream;

/// Resolves the locations `mainstay:[GROUP/][NAME]`. Without a name, it selects the documents that
/// Spring Cloud Config Server would.
final class ConfigImportResolver implements ConfigDataLocationResolver<ConfigImportResource> {
    private static final String PREFIX = "mainstay:";

    /// In ascending precedence.
    private static final List<String> EXTENSIONS = List.of(".yaml", ".yml", ".properties");

    @Override
    public boolean isResolvable(
            ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX);
    }

    /// Resolves nothing before the profiles are known, because they may select the cluster.
    @Override
    public List<ConfigImportResource> resolve(
            ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of();
    }

    @Override
    public List<ConfigImportResource> resolveProfileSpecific(
            ConfigDataLocationResolverContext context,
            ConfigDataLocation location,
            Profiles profiles) {
        String path = location.getNonPrefixedValue(PREFIX);
        int slash = path.indexOf('/');
        String group = slash < 0 ? DocumentName.DEFAULT_GROUP : path.substring(0, slash);
        String name = path.substring(slash + 1);
        if (!name.isEmpty() && EXTENSIONS.stream().noneMatch(name::endsWith)) {
            throw new IllegalArgumentException(
                    "Invalid location '%s': expected mainstay:[GROUP/][NAME], with a name that ends with .yaml, .yml or .properties. Set the nodes in mainstay.client.addresses."
                            .formatted(location));
        }
        Stream<String> names =
                name.isEmpty()
                        ? Stream.of(
                                        "application",
                                        ConfigImportSession.applicationName(context.getBinder()))
                                .distinct()
                                .flatMap(stem -> EXTENSIONS.stream().map(stem::concat))
                        : Stream.of(name);
        List<DocumentName> plain = names.map(each -> new DocumentName(group, each)).toList();
        List<DocumentName> specific =
                profiles.getAccepted().stream()
                        .flatMap(
                                profile ->
                                        plain.stream()
                                                .map(document -> withProfile(document, profile)))
                        .toList();
        // A document imports others from its own cluster.
        ConfigImportSession session =
                context.getParent() instanceof ConfigImportResource parent
                        ? parent.session
                        : ConfigImportSession.open(context.getBinder());
        return List.of(
                new ConfigImportResource(
                        session,
                        location,
                        new ConfigImportResource.Selection(plain, false, !name.isEmpty())),
                new ConfigImportResource(
                        session,
                        location,
                        new ConfigImportResource.Selection(specific, true, false)));
    }

    private static DocumentName withProfile(DocumentName document, String profile) {
        String name = document.name();
        int dot = name.lastIndexOf('.');
        return new DocumentName(
                document.group(), name.substring(0, dot) + "-" + profile + name.substring(dot));
    }
}

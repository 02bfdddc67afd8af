package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

/// Base class for commands on one registry namespace. Provides the `--namespace` option and builds
/// admin API paths.
abstract class RegistryAdminCommand extends AdminCommand {

    @Option(
            names = {"-n", "--namespace"},
            paramLabel = "NAME",
            description = "The namespace (default: your user's home).")
    private @Nullable String namespace;

    @Override
    protected final String scopeQuery() {
        return namespaceQuery();
    }

    @Override
    protected final String idsPath() {
        return service().isEmpty() ? "" : service(service());
    }

    /// Returns the service that the command refers to; empty if there is none.
    protected String service() {
        return "";
    }

    final String servicesPath() {
        return "/registry/services" + namespaceQuery();
    }

    final String service(String service) {
        return "/registry/services/" + AdminClient.encodeSegment(service) + namespaceQuery();
    }

    final String instancePath(String service, String id) {
        return "/registry/instances/"
                + AdminClient.encodeSegment(service)
                + "/"
                + AdminClient.encodeSegment(id)
                + namespaceQuery();
    }

    final String statusPath(String service, String id) {
        return instancePath(service, id, "status");
    }

    /// Returns the path of a subresource of an instance.
    final String instancePath(String service, String id, String subresource) {
        return "/registry/instances/"
                + AdminClient.encodeSegment(service)
                + "/"
                + AdminClient.encodeSegment(id)
                + "/"
                + subresource
                + namespaceQuery();
    }

    /// @param service empty for all services
    final String subscribersPath(String service, int limit) {
        return "/registry/subscribers"
                + namespaceQuery()
                + "&limit="
                + limit
                + (service.isEmpty() ? "" : "&service=" + AdminClient.encodeSegment(service));
    }

    final String namespaceQuery() {
        return namespace == null ? "?" : "?namespace=" + AdminClient.encodeSegment(namespace);
    }
}

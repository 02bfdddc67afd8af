package io.mainstay.cli.access;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;
import java.util.Locale;

/// `mainstay role-mapping`
@Command(
        name = "role-mapping",
        description =
                "Gives roles to the groups and service accounts of an OpenID provider or an LDAP directory. Their users have no other permissions.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay role-mapping create oidc:shop-team --role operator --namespace shop"})
public final class RoleMappingCli extends CommandGroup {
    private static final Resource MAPPING =
            Resource.keyed(
                    "role mapping {subject}",
                    "/role-mappings",
                    Scope.CLUSTER,
                    new Key(
                            "SUBJECT",
                            "subject",
                            "oidc:GROUP, ldap:GROUP, or client:ID for a service account."));

    private static final List<FieldOption> FIELDS =
            List.of(
                    new FieldOption(
                            "--role",
                            "ROLE",
                            "role",
                            String.class,
                            true,
                            "admin, operator, service, viewer, monitor or client. A user with several gets the first in this order.",
                            null,
                            role -> role.toString().toUpperCase(Locale.ROOT)),
                    FieldOption.optional(
                            "--namespace",
                            "NAME",
                            "namespaces",
                            List.class,
                            "Restricts the role to this namespace; repeatable (default: all)."),
                    FieldOption.optional(
                            "--home",
                            "NAME",
                            "home",
                            String.class,
                            "Namespace of the requests that name none (default: the first namespace, or default)."),
                    FieldOption.optional(
                            "--vhost",
                            "NAME",
                            "vhosts",
                            List.class,
                            "Virtual host with all permissions; repeatable (default: those named after the namespaces, or after the home)."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                MAPPING.list(
                        "Lists the role mappings.",
                        "role-mapping list",
                        "subject",
                        "role",
                        "namespaces",
                        "home",
                        "vhosts"),
                MAPPING.show("Shows a role mapping.", "role-mapping show ldap:ops"),
                MAPPING.create(
                        "Gives a role to a group or a service account.",
                        "role-mapping create ldap:ops --role admin",
                        FIELDS),
                MAPPING.update(
                        "Changes a role mapping, also for open connections. Omitted options are kept.",
                        "role-mapping update oidc:shop-team --role viewer",
                        FIELDS),
                MAPPING.delete(
                                "Deletes a role mapping. Users without another one lose their access at once.",
                                "role-mapping delete client:billing --yes")
                        .confirming("This removes role mapping {subject}."));
    }
}

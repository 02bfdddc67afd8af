package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Key;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay policy`
@Command(
        name = "policy",
        description = "Manages policies for queues and exchanges.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay policy list"})
public final class PolicyCli extends CommandGroup {

    private static final Resource POLICY =
            Resource.keyed(
                    "{operator}policy {name}",
                    "/messaging/policies",
                    Scope.VHOST,
                    new Key("POLICY", "name", "Name of the policy."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                POLICY.list(
                        "Lists the policies of a virtual host, including operator policies.",
                        "policy list",
                        "policy=name",
                        "pattern",
                        "applies to=applyTo",
                        "priority",
                        "operator"),
                show(),
                create(),
                update(),
                POLICY.delete("Deletes a policy.", "policy delete limits --yes")
                        .flag(
                                "--operator",
                                "operator",
                                "Deletes the operator policy with this name.")
                        .confirming("This deletes policy {name}.")
                        .printing("deleted policy {name}"));
    }

    private static Subcommand show() {
        return POLICY.show("Shows one policy with its definition.", "policy show short-queues")
                .query(
                        FieldOption.flag(
                                "--operator",
                                "operator",
                                "Shows the operator policy with this name."));
    }

    private static Subcommand create() {
        List<FieldOption> fields =
                List.of(
                        FieldOption.parameter(
                                "PATTERN",
                                "pattern",
                                String.class,
                                "Regular expression for queue and exchange names."),
                        FieldOption.entries(
                                        "--definition",
                                        "KEY=VALUE",
                                        "definition",
                                        ArgumentValueParser::parse,
                                        "One setting; may be repeated.")
                                .withRequired(true),
                        FieldOption.optional(
                                        "--apply-to",
                                        "WHAT",
                                        "applyTo",
                                        String.class,
                                        "queues, exchanges, all, classic_queues, quorum_queues or streams (default: all).")
                                .withDefault("all"),
                        FieldOption.optional(
                                        "--priority",
                                        "N",
                                        "priority",
                                        Integer.class,
                                        "If several policies match, the highest priority wins (default: 0).")
                                .withDefault(0),
                        FieldOption.flag(
                                "--operator",
                                "operator",
                                "Creates an operator policy, whose limits are upper bounds."));
        return POLICY.put(
                        "Creates a policy, or replaces the one with the same name entirely: omitted settings and options are not kept.",
                        "policy create limits ^orders --definition max-length=1000 --apply-to queues",
                        fields)
                .printing("policy {name} set");
    }

    private static Subcommand update() {
        List<FieldOption> fields =
                List.of(
                        FieldOption.optional(
                                "--pattern",
                                "PATTERN",
                                "pattern",
                                String.class,
                                "Regular expression for queue and exchange names."),
                        FieldOption.entries(
                                "--definition",
                                "KEY=VALUE",
                                "definition",
                                ArgumentValueParser::parse,
                                "Adds or changes one setting; may be repeated."),
                        FieldOption.optional(
                                "--apply-to",
                                "WHAT",
                                "applyTo",
                                String.class,
                                "queues, exchanges, all, classic_queues, quorum_queues or streams."),
                        FieldOption.optional(
                                "--priority",
                                "N",
                                "priority",
                                Integer.class,
                                "If several policies match, the highest priority wins."));
        return POLICY.update(
                        "Changes a policy. Omitted settings and options are kept. Exit code 5 if it does not exist.",
                        "policy update limits --definition max-length=5000 --unset message-ttl",
                        fields)
                .unsettingEntries("Removes one setting; may be repeated.")
                .printing("policy {name} updated")
                .query(
                        FieldOption.flag(
                                "--operator",
                                "operator",
                                "Changes the operator policy with this name."));
    }
}

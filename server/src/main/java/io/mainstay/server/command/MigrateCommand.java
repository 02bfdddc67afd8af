package io.mainstay.server.command;

import io.mainstay.access.api.NetworkRule;
import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.user.NewPasswordOptions;
import io.mainstay.server.migrate.apply.ApplyOutcome;
import io.mainstay.server.migrate.apply.PlanApplier;
import io.mainstay.server.migrate.apply.PlanUserApplier;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.planner.MigrationOptions;
import io.mainstay.server.migrate.planner.MigrationPlanner;
import io.mainstay.server.migrate.project.MigrationReport.Section;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// `mainstay migrate`
@Command(
        name = "migrate",
        description = {
            "Plans the move of a whole system from its project files. Reads Compose files, Spring configuration, Nacos dumps and the servers' own files. Changes nothing in the project, and contacts no address found there.",
            "A plan with open questions is not written or applied. --apply exits with 6 if the node still differs from the plan."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay migrate shop",
            "  mainstay migrate shop --profile prod --out shop-mainstay",
            "  mainstay migrate shop --apply --allow-weak-passwords"
        })
public final class MigrateCommand extends AdminCommand {
    @Parameters(paramLabel = "DIRECTORY", description = "The project.")
    private Path directory = Path.of("");

    @Option(
            names = "--apply",
            description = "Creates what the running node lacks. Can be repeated.")
    private boolean apply;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description =
                    "Writes the plan for 'start --plan', a Compose override and route files to a directory outside of the project.")
    private @Nullable Path output;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            split = ",",
            description = "Active Spring and Maven profiles; overrides those in the files.")
    private List<String> profiles = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description =
                    "Value of a placeholder, a property or a Compose variable; may be repeated.")
    private Map<String, String> variables = new TreeMap<>();

    @Option(
            names = "--compose",
            paramLabel = "FILE",
            description =
                    "Compose file, relative to the project; may be repeated (default: the one with the most kinds of servers).")
    private List<Path> composeFiles = new ArrayList<>();

    @Option(
            names = "--documents",
            paramLabel = "SOURCE",
            description =
                    "Further documents, as [[NAMESPACE/]GROUP=]PATH relative to the project; may be repeated. Replaces Config Server's Git repository.")
    private List<String> documentSources = new ArrayList<>();

    @Option(
            names = "--exclude",
            paramLabel = "PATH",
            description =
                    "File or directory to leave out, relative to the project; may be repeated.")
    private List<Path> excluded = new ArrayList<>();

    @Option(
            names = "--service",
            paramLabel = "NAME=ROLE",
            description =
                    "What a Compose service runs: the directory of a module, or a kind of server such as kafka; may be repeated.")
    private Map<String, String> serviceRoles = new TreeMap<>();

    @Option(
            names = "--keep",
            paramLabel = "NAME",
            split = ",",
            description =
                    "Server that stays, as a Compose service, HOST or HOST:PORT; may be repeated.")
    private Set<String> kept = new TreeSet<>();

    @Option(
            names = "--login",
            paramLabel = "KIND=USER:PASSWORD",
            description =
                    "User of a server whose password is encrypted or not in the project; may be repeated.")
    private List<String> logins = new ArrayList<>();

    @Option(
            names = "--accept",
            paramLabel = "NAME",
            split = ",",
            description = "Accepts a difference that an open question names; may be repeated.")
    private Set<String> accepted = new TreeSet<>();

    @Option(
            names = "--allow-weak-passwords",
            description =
                    "Keeps short and well-known passwords. 'mainstay doctor' names their users.")
    private boolean allowWeakPasswords;

    @Option(
            names = "--open-network",
            paramLabel = "CIDR",
            split = ",",
            description =
                    "With --apply: admits the applications that have no credentials from this network; may be repeated.")
    private List<String> networks = new ArrayList<>();

    @Option(
            names = "--overwrite",
            description =
                    "With --apply: replaces documents, queue policies and stored settings that differ.")
    private boolean overwrite;

    @Option(
            names = "--settings-only",
            description =
                    "With --apply: only stores the settings, for a node that was added or restored.")
    private boolean settingsOnly;

    private final List<ApplyOutcome> outcomes = new ArrayList<>();

    @Override
    protected void prepare() {
        if (!apply && (overwrite || settingsOnly || !networks.isEmpty())) {
            throw new CliException(
                    ExitCode.USAGE, "--overwrite, --settings-only and --open-network need --apply");
        }
        if (settingsOnly && !networks.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "--settings-only excludes --open-network");
        }
        try {
            networks.replaceAll(NetworkRule::normalize);
        } catch (IllegalArgumentException invalid) {
            throw new CliException(
                    ExitCode.USAGE, "--open-network: " + invalid.getMessage(), invalid);
        }
    }

    @Override
    protected int run(AdminClient client) {
        MigrationPlanner.Migration migration =
                MigrationPlanner.plan(
                        new MigrationOptions(
                                directory,
                                profiles,
                                variables,
                                composeFiles,
                                documentSources,
                                excluded,
                                serviceRoles,
                                kept,
                                logins,
                                accepted,
                                allowWeakPasswords));
        print(migration.report().toString().stripTrailing() + "\n");
        List<String> questions = migration.report().lines(Section.QUESTIONS);
        if (!apply && output == null) {
            print(
                    "Nothing was changed. --apply sets up a running node, and --out DIR writes a plan for a new one.");
        } else if (!questions.isEmpty()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "nothing was changed, because the plan has open questions:\n"
                            + questions.stream()
                                    .map(TextTable::printableMessage)
                                    .collect(Collectors.joining("\n")));
        }
        if (output != null) {
            print(MigrationOutput.write(migration, directory, output));
        }
        if (settingsOnly) {
            new PlanApplier(migration.plan(), client, this::onOutcome).applySettings(overwrite);
        } else if (apply) {
            apply(migration.plan(), client);
        }
        if (isJsonOutput()) {
            Map<String, Object> json = migration.report().toJson();
            json.put(
                    "applied",
                    outcomes.stream()
                            .map(each -> Map.of("effect", each.effect(), "item", each.item()))
                            .toList());
            printResult(json, "");
        }
        return outcomes.stream().anyMatch(each -> each.effect() == ApplyOutcome.Effect.DIFFERS)
                ? ExitCode.CONFLICT
                : ExitCode.OK;
    }

    private void apply(MigrationPlan plan, AdminClient client) {
        // Only an admin may list users, so another role fails before the first change.
        boolean hasNoUsers = CliJson.list(client.get("/users"), "items").isEmpty();
        boolean createsAdmin = hasNoUsers && plan.needsAdmin();
        PlanApplier applier = new PlanApplier(plan, client, this::onOutcome);
        applier.applyContent(overwrite);
        applier.applySettings(overwrite);
        if (CliJson.list(client.get("/cluster"), "nodes").size() > 1) {
            onOutcome(
                    new ApplyOutcome(
                            ApplyOutcome.Effect.NOTE,
                            "to survive the loss of a node, the applications need the addresses of all nodes, or a load balancer: see 'Configure clients for failover' in the manual"));
        }
        // The first user would lock out the local clients that a node without users admits.
        applier.openListeners(hasNoUsers && networks.isEmpty() ? PlanApplier.LOOPBACK : networks);
        new PlanUserApplier(
                        plan,
                        createsAdmin ? createAdmin(client, plan.adminName()) : client,
                        this::onOutcome)
                .apply(overwrite);
    }

    private AdminClient createAdmin(AdminClient client, String name) {
        String password =
                Objects.requireNonNullElse(System.getenv(NewPasswordOptions.ENV_VARIABLE), "");
        Object response =
                client.create(
                        "/users/" + name,
                        password.isEmpty() ? Map.of() : Map.of("password", password));
        if (password.isEmpty()) {
            password = String.valueOf(CliJson.member(response, "password"));
            // At once and in every output format, because a later step may fail.
            err().println("Password of " + name + ", shown this once: " + password);
            err().flush();
        }
        onOutcome(
                new ApplyOutcome(
                        ApplyOutcome.Effect.CREATED,
                        "user %s: the node now requires a login, so pass --user %s from here on"
                                .formatted(name, name)));
        return client.withLogin(name, password);
    }

    private void onOutcome(ApplyOutcome outcome) {
        outcomes.add(outcome);
        print(outcome.toString());
    }

    private void print(String text) {
        if (!isJsonOutput()) {
            printResult(null, text);
        }
    }
}

package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.access.LockoutWarnings;
import io.mainstay.cli.user.NewPasswordOptions;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay team create`
@Command(
        name = "create",
        description =
                "Creates a namespace, a virtual host and an application user with full permissions in both, then prints the connection settings. Adds only what is missing, so it can be run again.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay team create shop --user root",
            "  mainstay team create shop --quota topics=50 --quota znodes=10000 --user root",
            "",
            "The password comes from --prompt or MAINSTAY_NEW_PASSWORD. Otherwise a random one is generated and printed once, like the token."
        })
final class CreateTeamCommand extends TeamCommand {

    private static final String TOKEN_LABEL = "app";

    @Mixin private QuotaOptions quotas = new QuotaOptions();

    @Mixin private NewPasswordOptions password = new NewPasswordOptions();

    @Option(
            names = "--yes",
            description = "Skips the confirmation prompt about clients that will be rejected.")
    private boolean yes;

    /// The response for `-o json`. It has the secrets that were generated so far.
    private final Map<String, @Nullable Object> result = new LinkedHashMap<>();

    private final List<String> created = new ArrayList<>();

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> namespace = quotas.body();
        Object user = checkPreconditions(client);
        Map<String, String> settings = connectionSettings(client.get("/overview"));
        String chosen = user == null ? password.read(appUser()) : null;
        if (user == null) {
            warnOrConfirm(yes, LockoutWarnings.forNewUser(client).warning());
        }
        result.put("namespace", team());
        result.put("vhost", team());
        result.put("user", appUser());
        result.put("created", created);
        try {
            createNamespace(client, namespace);
            createVhost(client);
            if (user == null) {
                createUser(client, chosen);
            }
            createPermissions(client);
            if (!CliJson.list(user, "tokens").contains(TOKEN_LABEL)) {
                result.put(
                        "token",
                        CliJson.member(
                                client.create(userPath() + "/tokens/" + TOKEN_LABEL, null),
                                "token"));
                created.add("token " + TOKEN_LABEL);
            }
        } catch (CliException failure) {
            // A generated password cannot be shown again.
            if (!created.isEmpty()) {
                printResult(
                        result, summary() + "\nThe team is incomplete: run this command again.");
            }
            throw failure;
        }
        result.put("settings", settings);
        printResult(result, summary());
        if (!isJsonOutput()) {
            out().println();
            table(settings).print(out());
        }
        return ExitCode.OK;
    }

    /// Returns the application user if it exists. Fails before anything is changed.
    private @Nullable Object checkPreconditions(AdminClient client) {
        if (isQuiet()) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--quiet would hide the password and the token, which are shown only once; nothing was changed");
        }
        if (team().equals("default")) {
            throw new CliException(ExitCode.USAGE, "a team needs a name other than 'default'");
        }
        List<?> users = CliJson.list(client.get("/users"), "items");
        if (users.isEmpty()) {
            throw new CliException(
                    ExitCode.FAILED,
                    "the first user must be an admin: run 'mainstay user create root', then this command with --user root");
        }
        for (Object user : users) {
            if (appUser().equals(CliJson.member(user, "name"))) {
                requireMember(user);
                return user;
            }
        }
        return null;
    }

    private void createNamespace(AdminClient client, Map<String, Object> body) {
        boolean exists = isListed(client.get("/namespaces"));
        if (!exists || !quotas.isEmpty()) {
            client.put(NamespaceCli.path(team()), body);
            created.add(exists ? "quotas" : "namespace " + team());
        }
    }

    private void createVhost(AdminClient client) {
        if (!isListed(client.get("/messaging/vhosts"))) {
            client.put("/messaging/vhosts/" + AdminClient.encodeSegment(team()), Map.of());
            created.add("virtual host " + team());
        }
    }

    private boolean isListed(@Nullable Object response) {
        return CliJson.list(response, "items").stream()
                .anyMatch(item -> team().equals(CliJson.member(item, "name")));
    }

    private void createUser(AdminClient client, @Nullable String chosenPassword) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("role", "SERVICE");
        body.put("namespaces", List.of(team()));
        body.put("home", team());
        if (chosenPassword != null) {
            body.put("password", chosenPassword);
        }
        Object generated = CliJson.member(client.create(userPath(), body), "password");
        if (generated != null) {
            result.put("password", generated);
        }
        created.add("user " + appUser());
    }

    /// Keeps existing permissions, which an admin may have narrowed.
    private void createPermissions(AdminClient client) {
        for (Object permission : CliJson.list(client.get("/messaging/permissions"), "items")) {
            if (appUser().equals(CliJson.member(permission, "user"))
                    && team().equals(CliJson.member(permission, "vhost"))) {
                return;
            }
        }
        client.put(
                "/messaging/permissions/"
                        + AdminClient.encodeSegment(appUser())
                        + "?vhost="
                        + AdminClient.encodeSegment(team()),
                Map.of("configure", ".*", "write", ".*", "read", ".*"));
        created.add("permissions in virtual host " + team());
    }

    private String summary() {
        return (created.isEmpty()
                        ? "team " + team() + " is already set up"
                        : "created " + String.join(", ", created))
                + secretLine("password", "Password")
                + secretLine("token", "Token");
    }

    private String secretLine(String field, String label) {
        Object secret = result.get(field);
        return secret == null ? "" : "\n" + label + ", shown this once: " + TextTable.text(secret);
    }
}

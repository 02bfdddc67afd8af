package io.mainstay.server.migrate.apply;

import static io.mainstay.cli.AdminClient.encodeSegment;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.migrate.apply.ApplyOutcome.Effect;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedUser;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Creates the users of a plan with their permissions, and imports its RabbitMQ definitions. An
/// existing user keeps its password and its permissions. The node must have an admin.
public final class PlanUserApplier {
    private final MigrationPlan plan;
    private final AdminClient client;
    private final Consumer<ApplyOutcome> outcomes;

    /// The users that the definitions have created in this run.
    private final Set<String> imported = new HashSet<>();

    public PlanUserApplier(
            MigrationPlan plan, AdminClient client, Consumer<ApplyOutcome> outcomes) {
        this.plan = plan;
        this.client = client;
        this.outcomes = outcomes;
    }

    /// @param overwrite whether to import policies and limits that could affect existing queues
    public void apply(boolean overwrite) {
        plan.definitions().forEach(json -> importDefinitions(json, overwrite));
        plan.users().forEach(this::createUser);
    }

    private void importDefinitions(String json, boolean overwrite) {
        Map<Object, Object> definitions = new LinkedHashMap<>();
        if (CliJson.parse(json, "the definitions of the plan are not JSON")
                instanceof Map<?, ?> all) {
            definitions.putAll(all);
        }
        Set<String> existing = new HashSet<>();
        List<Object> newUsers = new ArrayList<>();
        for (Object user : CliJson.list(definitions, "users")) {
            String name = String.valueOf(CliJson.member(user, "name"));
            if (ApplyOutcome.exists(client, userPath(name))) {
                existing.add(name);
                report(
                        Effect.UNCHANGED,
                        "user " + name + " of the definitions exists; not compared");
            } else {
                newUsers.add(user);
                imported.add(name);
            }
        }
        definitions.put("users", newUsers);
        for (Object permission : CliJson.list(definitions, "permissions")) {
            String user = String.valueOf(CliJson.member(permission, "user"));
            String vhost = String.valueOf(CliJson.member(permission, "vhost"));
            if (existing.contains(user)
                    && !ApplyOutcome.exists(client, permissionPath(user, vhost))) {
                report(Effect.DIFFERS, "user " + user + " exists without permissions in " + vhost);
            }
        }

        for (String section : List.of("permissions", "topic_permissions")) {
            definitions.put(
                    section,
                    CliJson.list(definitions, section).stream()
                            .filter(each -> !existing.contains(CliJson.member(each, "user")))
                            .toList());
        }
        if (!overwrite) {
            keepExistingRules(definitions);
        }
        Object response = client.post("/messaging/definitions", definitions);
        report(Effect.UPDATED, "RabbitMQ definitions");
        CliJson.list(response, "leftOut").forEach(text -> report(Effect.NOTE, text.toString()));
        CliJson.list(response, "refused").forEach(text -> report(Effect.DIFFERS, text.toString()));
    }

    /// Leaves out the policies and limits that exist, or belong to a virtual host with queues: a length
    /// limit or a TTL would drop messages there.
    private void keepExistingRules(Map<Object, Object> definitions) {
        Object current = client.get("/messaging/definitions");
        Set<String> inUse =
                CliJson.list(current, "queues").stream()
                        .map(queue -> String.valueOf(CliJson.member(queue, "vhost")))
                        .collect(Collectors.toSet());
        definitions.put(
                "vhosts",
                CliJson.list(definitions, "vhosts").stream()
                        .filter(vhost -> !inUse.contains(CliJson.member(vhost, "name")))
                        .toList());
        for (String section : List.of("policies", "parameters")) {
            Map<String, Object> existing = new HashMap<>();
            CliJson.list(current, section).forEach(rule -> existing.put(describe(rule), rule));
            List<Object> added = new ArrayList<>();
            for (Object rule : CliJson.list(definitions, section)) {
                Object found = existing.get(describe(rule));
                if (found instanceof Map<?, ?> all
                        && rule instanceof Map<?, ?> wanted
                        && all.entrySet().containsAll(wanted.entrySet())) {
                    report(Effect.UNCHANGED, describe(rule));
                } else if (found != null || inUse.contains(CliJson.member(rule, "vhost"))) {
                    report(
                            Effect.DIFFERS,
                            describe(rule)
                                    + ": 'migrate --apply --overwrite' applies it to the existing queues");
                } else {
                    added.add(rule);
                }
            }
            definitions.put(section, added);
        }
    }

    private static String describe(Object rule) {
        return "%s %s in %s"
                .formatted(
                        Objects.requireNonNullElse(CliJson.member(rule, "component"), "policy"),
                        CliJson.member(rule, "name"),
                        CliJson.member(rule, "vhost"));
    }

    private void createUser(PlannedUser user) {
        ApplyOutcome outcome =
                ApplyOutcome.create(
                        client,
                        userPath(user.name()),
                        body(user, user.isService() ? "SERVICE" : "CLIENT"),
                        "user " + user.name());
        if (outcome.effect() == Effect.CREATED) {
            outcomes.accept(outcome);
        } else if (canLogIn(user)) {
            adopt(user);
        } else {
            report(Effect.DIFFERS, "user " + user.name() + " exists with another password");
            return;
        }
        for (String vhost : user.vhosts()) {
            outcomes.accept(
                    ApplyOutcome.create(
                            client,
                            permissionPath(user.name(), vhost),
                            Map.of("configure", ".*", "write", ".*", "read", ".*"),
                            "permissions of " + user.name() + " in " + vhost));
        }
        if (user.hasAccessKey()) {
            outcomes.accept(
                    ApplyOutcome.create(
                            client,
                            "/access-keys/" + encodeSegment(user.name()),
                            Map.of("user", user.name(), "secret", user.password()),
                            "access key " + user.name()));
        }
    }

    /// Completes a user of the definitions, which know neither roles nor weak passwords.
    private void adopt(PlannedUser user) {
        String role = String.valueOf(CliJson.member(client.get(userPath(user.name())), "role"));
        boolean lacksRole = user.isService() && role.matches("CLIENT|VIEWER|MONITOR");
        if (imported.contains(user.name())) {
            client.put(userPath(user.name()), body(user, lacksRole ? "SERVICE" : role));
            report(Effect.CREATED, "user " + user.name());
        } else if (lacksRole) {
            report(Effect.DIFFERS, "user " + user.name() + " is a " + role + ", not a SERVICE");
        } else {
            report(Effect.UNCHANGED, "user " + user.name());
        }
    }

    private Map<String, Object> body(PlannedUser user, String role) {
        return Map.of(
                "role",
                role,
                "password",
                user.password(),
                "allowWeakPassword",
                plan.allowWeakPasswords());
    }

    /// The admin API denies the request to most roles, but only after a successful login.
    private boolean canLogIn(PlannedUser user) {
        try {
            client.withLogin(user.name(), user.password()).get(userPath(user.name()));
            return true;
        } catch (CliException failure) {
            if (failure.exitCode() != ExitCode.AUTH) {
                throw failure;
            }
            return !failure.errorCode().equals("credentials");
        }
    }

    private static String permissionPath(String user, String vhost) {
        return "/messaging/permissions/" + encodeSegment(user) + "?vhost=" + encodeSegment(vhost);
    }

    private static String userPath(String name) {
        return "/users/" + encodeSegment(name);
    }

    private void report(Effect effect, String item) {
        outcomes.accept(new ApplyOutcome(effect, item));
    }
}

package io.mainstay.server.migrate.planner;

import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.ProjectFiles;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Adds a definitions file of RabbitMQ to the plan. The node interprets it when the plan is applied.
final class RabbitDefinitionsPlanner {
    private RabbitDefinitionsPlanner() {}

    private static @Nullable Object parse(ProjectFiles files, Path file) {
        String text = files.text(file);
        try {
            return CliJson.parse(text);
        } catch (CliException invalid) {
            throw files.invalid(
                    file,
                    invalid.getCause() instanceof JacksonException cause
                                    && cause.getLocation() != null
                            ? cause.getLocation().getLineNr()
                            : 0,
                    "the file is not JSON: correct it, or leave it out with --exclude");
        }
    }

    static void plan(PlanDraft draft, Path file) {
        String source = draft.files.name(file);
        Object definitions = parse(draft.files, file);
        List<String> sections =
                Stream.of(
                                "users",
                                "vhosts",
                                "permissions",
                                "policies",
                                "exchanges",
                                "queues",
                                "bindings")
                        .filter(name -> CliJson.member(definitions, name) instanceof List<?>)
                        .toList();
        if (sections.isEmpty()) {
            draft.report.add(Section.NOT_MOVED, "Files without definitions of RabbitMQ", source);
            return;
        }
        draft.replaced.add(Middleware.RABBITMQ);
        draft.definitions.add(CliJson.write(definitions));
        sections.forEach(
                name ->
                        draft.report.add(
                                Section.MOVES,
                                "Definitions of " + source,
                                name + " " + CliJson.list(definitions, name).size()));
        for (Object user : CliJson.list(definitions, "users")) {
            String name = String.valueOf(CliJson.member(user, "name"));
            draft.logins.requireLogin(Middleware.RABBITMQ);
            draft.logins.onDefinedUser(name);
            if (CliJson.member(user, "password") instanceof String password) {
                draft.logins.addUser(Middleware.RABBITMQ, name, password, List.of(), source);
            }
            if (String.valueOf(CliJson.member(user, "tags")).contains("administrator")) {
                draft.report.add(
                        Section.MANUAL,
                        "Check the passwords of RabbitMQ's administrators, which become admins of the whole node",
                        name);
            }
        }
    }
}

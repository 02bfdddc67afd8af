package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;

import java.util.List;

/// `delete`: deletes one resource.
public final class DeleteVerb extends ResourceVerb {

    private static final FieldOption YES =
            FieldOption.flag("--yes", "--yes", "Skips the confirmation prompt.");

    /// Describes the response of a successful request.
    public interface Summary {
        String of(@Nullable Object response);
    }

    private String warning = "";
    private String message;
    private @Nullable Summary summary;

    DeleteVerb(Resource resource, String description, String example) {
        super(resource, "delete", description, example);
        message = "deleted " + resource.subject();
    }

    /// Requires a confirmation, or `--yes`.
    public DeleteVerb confirming(String newWarning) {
        warning = newWarning;
        return this;
    }

    /// Replaces the message of success.
    public DeleteVerb printing(String newMessage) {
        message = newMessage;
        return this;
    }

    /// Derives the message of success from the response.
    public DeleteVerb printing(Summary newSummary) {
        summary = newSummary;
        return this;
    }

    /// Adds an option that sets a boolean query parameter.
    public DeleteVerb flag(String option, String parameter, String help) {
        query(FieldOption.flag(option, parameter, help));
        return this;
    }

    @Override
    public List<String> apiNames() {
        return routeNames(itemRoute("delete"));
    }

    @Override
    void declare(CommandSpec spec) {
        declareKeys(spec);
        if (!warning.isEmpty()) {
            declareField(spec, YES);
        }
    }

    @Override
    protected int run(AdminClient client) {
        if (!warning.isEmpty()) {
            confirm(Boolean.TRUE.equals(valueOf(YES)), expand(warning));
        }
        Object response = client.delete(itemPath());
        printResult(response, summary == null ? expand(message) : summary.of(response));
        return ExitCode.OK;
    }
}

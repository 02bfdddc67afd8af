package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `update`: reads a resource, merges the given options into it, and writes it back unless it has changed.
///
/// By default the resource's PUT must accept what its GET returns. Then the verb keeps fields that
/// only a newer node knows, and `--unset` clears an option.
public final class UpdateVerb extends ResourceVerb {

    private static final String UNSET = "--unset";

    private final List<FieldOption> fields;
    private boolean sendsAllFields = true;
    private @Nullable FieldOption unset =
            unsetOption(
                    "OPTION",
                    "Clears the value of an option, named without dashes; may be repeated.");
    private String message;

    UpdateVerb(Resource resource, String description, String example, List<FieldOption> fields) {
        super(resource, "update", description, example);
        this.fields = fields;
        message = resource.subject() + " updated";
    }

    private static FieldOption unsetOption(String label, String help) {
        return FieldOption.optional(UNSET, label, UNSET, List.class, help);
    }

    /// Sends only the fields of the options, including those of the query, and has no `--unset`. For a
    /// resource whose GET returns more than its PUT accepts.
    public UpdateVerb sendingDeclaredFields() {
        sendsAllFields = false;
        unset = null;
        return this;
    }

    /// Like [#sendingDeclaredFields], with an `--unset` for the keys of the one option with [entries][FieldOption#entries].
    public UpdateVerb unsettingEntries(String help) {
        sendsAllFields = false;
        unset = unsetOption("KEY", help);
        return this;
    }

    /// Replaces the message of success.
    public UpdateVerb printing(String newMessage) {
        message = newMessage;
        return this;
    }

    @Override
    public List<String> apiNames() {
        List<String> names = routeNames(itemRoute("get"));
        for (FieldOption option : fields) {
            names.add(itemRoute("get") + " response ." + option.field());
            names.add(itemRoute("put") + " request ." + option.field());
        }
        return names;
    }

    @Override
    void declare(CommandSpec spec) {
        declareKeys(spec);
        for (FieldOption option : options()) {
            declareField(spec, option.withRequired(false));
        }
    }

    /// Returns the options that change something. `--unset` follows the option with entries, or is last.
    private List<FieldOption> options() {
        List<FieldOption> options = new ArrayList<>(fields);
        if (unset != null) {
            int entries = fields.stream().map(FieldOption::type).toList().indexOf(Map.class);
            options.add(entries < 0 ? options.size() : entries + 1, unset);
        }
        return options;
    }

    @Override
    protected int run(AdminClient client) {
        requireAny(options());
        List<String> unsetNames =
                unset != null && valueOf(unset) instanceof List<?> names
                        ? names.stream().map(String::valueOf).toList()
                        : List.of();
        Object response =
                writer(client)
                        .update(
                                current ->
                                        sendsAllFields
                                                ? mergeAll(current, unsetNames)
                                                : mergeDeclared(current, unsetNames));
        printResult(response, expand(message));
        return ExitCode.OK;
    }

    private Object mergeAll(@Nullable Object current, List<String> unsetOptions) {
        Map<Object, @Nullable Object> body = new LinkedHashMap<>();
        if (current instanceof Map<?, ?> all) {
            body.putAll(all);
        }
        body.putAll(mergeDeclared(current, List.of()));
        unsetOptions.forEach(name -> body.put(fieldToUnset("--" + name), null));
        return body;
    }

    private Map<String, @Nullable Object> mergeDeclared(
            @Nullable Object current, List<String> unsetKeys) {
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        for (FieldOption option : fields) {
            String field = option.field();
            Object value = valueOf(option);
            if (value instanceof Map<?, ?> entries) {
                body.put(field, UpdateSupport.mergeEntries(current, field, entries, unsetKeys));
            } else if (isOnCommandLine(option.name())) {
                body.put(field, value);
            } else if (CliJson.member(current, field) != null) {
                body.put(field, CliJson.member(current, field));
            }
        }
        body.putAll(queryValues());
        return body;
    }

    private String fieldToUnset(String option) {
        for (FieldOption field : fields) {
            if (field.name().equals(option) && !field.isRequired() && !isOnCommandLine(option)) {
                return field.field();
            }
        }
        throw new CliException(
                ExitCode.USAGE,
                "cannot unset " + TextTable.text(option) + ": it is unknown, required or also set");
    }
}

package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// `create` or `update` of a resource whose GET returns what its PUT accepts. Neither overwrites a concurrent change.
public final class WriteVerb extends ResourceVerb {

    private final boolean isCreate;
    private final List<FieldOption> fields;
    private final Map<String, OptionSpec> optionsByField = new LinkedHashMap<>();
    private @Nullable CommandSpec declared;
    private @Nullable OptionSpec unset;

    WriteVerb(
            Resource resource,
            boolean isCreate,
            String description,
            String example,
            List<FieldOption> fields) {
        super(resource, isCreate ? "create" : "update", description, example);
        this.isCreate = isCreate;
        this.fields = fields;
    }

    @Override
    public List<String> apiNames() {
        List<String> names = new ArrayList<>(List.of(itemRoute("get"), itemRoute("put")));
        fields.forEach(each -> names.add(itemRoute("put") + " request ." + each.field()));
        return names;
    }

    @Override
    void declare(CommandSpec spec) {
        declared = spec;
        declareKey(spec);
        for (FieldOption field : fields) {
            OptionSpec option = field.toSpec(isCreate);
            optionsByField.put(field.field(), option);
            spec.addOption(option);
        }
        if (!isCreate) {
            unset =
                    OptionSpec.builder("--unset")
                            .paramLabel("OPTION")
                            .type(List.class)
                            .description(
                                    "Clears the value of an option, named without dashes; may be repeated.")
                            .build();
            spec.addOption(unset);
        }
    }

    @Override
    protected int run(AdminClient client) {
        Map<Object, @Nullable Object> given = new LinkedHashMap<>();
        optionsByField.forEach(
                (field, option) -> {
                    if (isOnCommandLine(option.longestName())) {
                        given.put(field, option.getValue());
                    }
                });
        if (unset != null && isOnCommandLine("--unset")) {
            unset.<List<String>>getValue()
                    .forEach(name -> given.put(fieldToUnset("--" + name), null));
        }
        ConditionalWriter writer = ConditionalWriter.of(client, itemPath());
        String subject = resource.noun() + " " + key();
        if (isCreate) {
            printResult(writer.create(given, subject, updateCommand()), subject + " created");
        } else {
            UpdateSupport.requireAny(
                    String.join(" or ", fields.stream().map(FieldOption::name).toList()), given);
            printResult(writer.update(current -> merge(current, given)), subject + " updated");
        }
        return ExitCode.OK;
    }

    private String fieldToUnset(String option) {
        return fields.stream()
                .filter(
                        field ->
                                field.name().equals(option)
                                        && !field.isRequired()
                                        && !isOnCommandLine(option))
                .map(FieldOption::field)
                .findFirst()
                .orElseThrow(
                        () ->
                                new CliException(
                                        ExitCode.USAGE,
                                        "cannot unset "
                                                + TextTable.text(option)
                                                + ": it is unknown, required or also set"));
    }

    /// Keeps every other field, also those that only a newer node knows.
    private static Object merge(@Nullable Object current, Map<Object, @Nullable Object> given) {
        Map<Object, @Nullable Object> merged = new LinkedHashMap<>();
        if (current instanceof Map<?, ?> fields) {
            merged.putAll(fields);
        }
        merged.putAll(given);
        return merged;
    }

    private String updateCommand() {
        String group = Objects.requireNonNull(declared).parent().qualifiedName();
        return group.substring(group.indexOf(' ') + 1) + " update";
    }
}

package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `show`: prints one resource, by default with a row for every field.
public final class ShowVerb extends ResourceVerb {

    private TableColumns columns = new TableColumns(List.of());
    private String rowsField = "";
    private List<String> omitted = List.of();
    private boolean hasListOptions;
    private boolean isKeyACursor;

    ShowVerb(Resource resource, String description, String example) {
        super(resource, "show", description, example);
    }

    /// Prints the resource as one row, with columns as in [Resource#list].
    public ShowVerb columns(String... newColumns) {
        columns = new TableColumns(List.of(newColumns));
        return this;
    }

    /// Applies the [#columns] to each item of a field, instead of the resource itself.
    public ShowVerb rowsOf(String field) {
        rowsField = field;
        return this;
    }

    public ShowVerb formatting(String field, CellFormat format) {
        columns.setFormat(field, format);
        return this;
    }

    /// Reads the resource from a list that accepts its key as the `cursor`.
    public ShowVerb atCursor() {
        isKeyACursor = true;
        return this;
    }

    /// Leaves fields out of the default table.
    public ShowVerb omitting(String... fields) {
        omitted = List.of(fields);
        return this;
    }

    /// Adds `--limit`, `--watch` and `--every`.
    public ShowVerb withListOptions() {
        hasListOptions = true;
        return this;
    }

    @Override
    public List<String> apiNames() {
        List<String> fields = new ArrayList<>(omitted);
        columns.fields()
                .forEach(
                        field -> fields.add(rowsField.isEmpty() ? field : rowsField + "." + field));
        if (resource.isFoundInList() || isKeyACursor) {
            resource.keys().forEach(key -> fields.add(key.field()));
            return fields.stream().map(field -> listRoute() + " response .items." + field).toList();
        }
        List<String> names = routeNames(itemRoute("get"));
        fields.forEach(field -> names.add(itemRoute("get") + " response ." + field));
        return names;
    }

    @Override
    void declare(CommandSpec spec) {
        declareKeys(spec);
        if (hasListOptions) {
            declareListOptions(spec);
        }
    }

    @Override
    protected int run(AdminClient client) {
        Object found = isKeyACursor ? findAtCursor(client) : find(client);
        show(found, () -> table(found));
        return ExitCode.OK;
    }

    private Object findAtCursor(AdminClient client) {
        String field = resource.keys().getFirst().field();
        String key = String.valueOf(parsed(field));
        return ListItemFinder.find(
                client.get(pagePath(key, 1)),
                expand(resource.subject()),
                item -> key.equals(CliJson.member(item, field)));
    }

    private TextTable table(@Nullable Object found) {
        if (!columns.fields().isEmpty()) {
            return columns.table(
                    rowsField.isEmpty()
                            ? Collections.singletonList(found)
                            : CliJson.list(found, rowsField));
        }
        Map<Object, Object> fields = new LinkedHashMap<>();
        if (found instanceof Map<?, ?> all) {
            fields.putAll(all);
        }
        fields.keySet().removeAll(omitted);
        return new TextTable("field", "value").addFlattened("", fields);
    }
}

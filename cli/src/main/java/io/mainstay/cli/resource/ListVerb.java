package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;

import java.util.List;

/// `list`: prints a table with one row for each resource.
public final class ListVerb extends ResourceVerb {

    private final TableColumns columns;
    private boolean hasListOptions = true;

    ListVerb(Resource resource, String description, String example, List<String> columns) {
        super(resource, "list", description, example);
        this.columns = new TableColumns(columns);
    }

    public ListVerb formatting(String field, CellFormat format) {
        columns.setFormat(field, format);
        return this;
    }

    /// Omits `--limit`, `--watch` and `--every`.
    public ListVerb withoutListOptions() {
        hasListOptions = false;
        return this;
    }

    @Override
    public List<String> apiNames() {
        List<String> names = routeNames(listRoute());
        columns.fields().forEach(field -> names.add(listRoute() + " response .items." + field));
        return names;
    }

    @Override
    void declare(CommandSpec spec) {
        if (hasListOptions) {
            declareListOptions(spec);
        }
    }

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(listPath());
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    /// Formats the items of a response.
    public TextTable table(@Nullable Object response) {
        return columns.table(CliJson.list(response, "items"));
    }
}

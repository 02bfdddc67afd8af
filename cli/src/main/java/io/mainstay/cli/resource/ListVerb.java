package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `list`: prints a table with one row for each resource.
public final class ListVerb extends ResourceVerb {

    private static final int MAX_PAGE_SIZE = 500;

    private final TableColumns columns;
    private boolean hasListOptions = true;
    private boolean followsCursors;

    ListVerb(Resource resource, String description, String example, List<String> columns) {
        super(resource, "list", description, example);
        this.columns = new TableColumns(columns);
    }

    public ListVerb formatting(String field, CellFormat format) {
        columns.setFormat(field, format);
        return this;
    }

    /// Declares a list whose responses have the `cursor` of their next page.
    public ListVerb followingCursors() {
        followsCursors = true;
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
        Object response = followsCursors ? readPages(client) : client.get(listPath());
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    /// Reads up to the end of the list or `--limit`.
    private Object readPages(AdminClient client) {

        List<Object> items = new ArrayList<>();
        Object cursor = "";
        while (cursor != null && items.size() < rowLimit()) {
            int pageSize = Math.min(MAX_PAGE_SIZE, rowLimit() - items.size());
            Object page = client.get(pagePath(cursor.toString(), pageSize));
            items.addAll(CliJson.list(page, "items"));
            cursor = CliJson.member(page, "cursor");
        }
        return Map.of("items", items);
    }

    /// Formats the items of a response.
    public TextTable table(@Nullable Object response) {
        return columns.table(CliJson.list(response, "items"));
    }
}

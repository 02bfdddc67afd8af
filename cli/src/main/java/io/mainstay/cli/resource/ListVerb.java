package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

import java.util.ArrayList;
import java.util.List;

/// `list`: prints a table with one row for each resource.
public final class ListVerb extends ResourceVerb {

    @Mixin private ListOptions listing = new ListOptions();

    private final List<String> titles = new ArrayList<>();
    private final List<String> fields = new ArrayList<>();

    ListVerb(Resource resource, String description, String example, List<String> columns) {
        super(resource, "list", description, example);
        for (String column : columns) {
            int equals = column.indexOf('=');
            titles.add(equals < 0 ? column : column.substring(0, equals));
            fields.add(column.substring(equals + 1));
        }
    }

    @Override
    public List<String> apiNames() {
        return fields.stream().map(field -> listRoute() + " response .items." + field).toList();
    }

    @Override
    void declare(CommandSpec spec) {
        // It has only the options of every list.
    }

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(listPath());
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    /// Formats the items of a response.
    public TextTable table(@Nullable Object response) {
        TextTable table = new TextTable(titles.toArray(new String[0]));
        for (Object item : CliJson.list(response, "items")) {
            @Nullable Object[] cells = new Object[fields.size()];
            for (int i = 0; i < cells.length; i++) {
                cells[i] = CliJson.member(item, fields.get(i));
            }
            table.row(cells);
        }
        return table;
    }
}

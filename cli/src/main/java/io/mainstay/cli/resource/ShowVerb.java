package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Model.CommandSpec;

import java.util.List;

/// `show`: prints every field of one resource.
public final class ShowVerb extends ResourceVerb {

    /// The field by which the resource is found in the list; empty if it has a route of its own.
    private String keyField = "";

    ShowVerb(Resource resource, String description, String example) {
        super(resource, "show", description, example);
    }

    /// Finds the resource in the list, because a supported release has no route for one.
    public ShowVerb foundInListBy(String field) {
        keyField = field;
        return this;
    }

    @Override
    public List<String> apiNames() {
        return List.of(
                keyField.isEmpty()
                        ? itemRoute("get")
                        : listRoute() + " response .items." + keyField);
    }

    @Override
    void declare(CommandSpec spec) {
        declareKey(spec);
    }

    @Override
    protected int run(AdminClient client) {
        Object found =
                keyField.isEmpty()
                        ? client.get(itemPath())
                        : ListItemFinder.find(
                                client.get(listPath()),
                                resource.noun() + " " + key(),
                                item -> key().equals(CliJson.member(item, keyField)));
        show(found, () -> new TextTable("field", "value").addFlattened("", found));
        return ExitCode.OK;
    }
}

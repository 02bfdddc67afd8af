package io.mainstay.cli.user;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `mainstay user key list`
@Command(
        name = "list",
        description = "Lists the access keys. Their secrets cannot be read.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user key list --user root"})
final class ListAccessKeysCommand extends AccessKeyCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(KEYS_PATH);
        TextTable table = new TextTable("key", "user");
        for (Object key : CliJson.list(response, "items")) {
            table.row(CliJson.member(key, "id"), CliJson.member(key, "user"));
        }
        show(response, () -> table);
        return ExitCode.OK;
    }
}

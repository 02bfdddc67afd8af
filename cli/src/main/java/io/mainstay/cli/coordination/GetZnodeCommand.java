package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.Base64;

/// `mainstay znode get`
@Command(
        name = "show",
        aliases = "get",
        description =
                "Prints the raw data of a znode. With -o json, also its ACL, timestamps and versions.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay znode get /config/shop", "  mainstay znode get /config/shop -o json"})
final class GetZnodeCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(index = "0", paramLabel = "PATH", description = "Path of the znode.")
    private String path = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(znodes.znodePath(path) + "&limit=1");
        if (!isJsonOutput() && CliJson.member(response, "base64") instanceof String bytes) {
            System.out.writeBytes(Base64.getDecoder().decode(bytes));
            System.out.flush();
        } else {
            printResult(
                    response,
                    String.valueOf(CliJson.member(response, "text") instanceof String t ? t : ""));
        }
        return ExitCode.OK;
    }
}

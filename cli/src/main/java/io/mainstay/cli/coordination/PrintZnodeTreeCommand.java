package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// `mainstay znode tree`
@Command(
        name = "tree",
        description = "Prints a subtree, one znode per line.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay znode tree /services", "  mainstay znode tree --depth 2"})
final class PrintZnodeTreeCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "PATH",
            description = "Path of the znode (default: /).")
    private String path = "/";

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "Max depth below PATH (default: ${DEFAULT-VALUE}).")
    private int depth = 10;

    @Override
    protected int run(AdminClient client) {
        out().println(path);
        ArrayDeque<Line> pending = new ArrayDeque<>();
        pushChildren(client, path, 1, pending);
        while (!pending.isEmpty()) {
            Line line = pending.pop();
            String name = line.path.substring(line.path.lastIndexOf('/') + 1);
            out().println(
                            "  ".repeat(line.level)
                                    + TextTable.text(name)
                                    + (line.bytes == 0 ? "" : "  " + line.bytes + " B"));
            if (line.hasChildren) {
                pushChildren(client, line.path, line.level + 1, pending);
            }
        }
        out().flush();
        return ExitCode.OK;
    }

    private record Line(String path, int level, long bytes, boolean hasChildren) {}

    private void pushChildren(
            AdminClient client, String parent, int level, ArrayDeque<Line> pending) {
        if (level > depth) {
            return;
        }
        List<Line> lines = new ArrayList<>();
        znodes.forEachChild(
                client,
                parent,
                (child, item) ->
                        lines.add(
                                new Line(
                                        child,
                                        level,
                                        ZnodeTreeOptions.number(item, "bytes"),
                                        ZnodeTreeOptions.number(item, "children") > 0)));
        lines.reversed().forEach(pending::push);
    }
}

package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.MissingItemCopier;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.SourceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/// `mainstay znode copy`
@Command(
        name = "copy",
        description =
                "Copies the znodes that this cluster lacks from another Mainstay node, with their data and ACLs. Existing znodes stay unchanged, and ephemeral ones are skipped.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay znode copy /config --source localhost:8800"})
final class CopyZnodesCommand extends AdminCommand {

    /// The subtrees that a node maintains itself.
    private static final List<String> RESERVED = List.of("/zookeeper", "/mainstay");

    @Mixin private NamespaceOption namespace = new NamespaceOption();
    @Mixin private SourceOption sourceOption = new SourceOption();
    @Mixin private ZnodeTreeOptions znodes = new ZnodeTreeOptions();

    @Parameters(paramLabel = "PATH", description = "Root of the subtree; its parent must exist.")
    private String root = "/";

    @Override
    protected int run(AdminClient client) {
        AdminClient source = sourceClient(sourceOption);
        SourceOption.read(() -> source.get(znodes.znodePath(root) + "&limit=1"));
        MissingItemCopier copier = new MissingItemCopier(client);
        List<ZnodeRecord> page = readPage(source, "");
        while (!page.isEmpty()) {
            page.forEach(znode -> copy(znode, copier));
            page = readPage(source, page.getLast().path);
        }
        printResult(copier.counts(), copier.summary("znode", "ephemeral"));
        return ExitCode.OK;
    }

    private List<ZnodeRecord> readPage(AdminClient source, String after) {
        Object page =
                SourceOption.read(
                        () ->
                                source.post(
                                        znodes.bulkPath("export"),
                                        Map.of("path", root, "after", after)));
        return CliJson.list(page, "items").stream().map(ZnodeRecord::fromJson).toList();
    }

    private void copy(ZnodeRecord znode, MissingItemCopier copier) {
        if (znode.path.equals("/")
                || RESERVED.stream().anyMatch(top -> ZnodeRecord.isWithin(znode.path, top))) {
            return;
        }
        if (znode.session != 0) {
            copier.skip();
            return;
        }
        Map<String, Object> body = znode.toJson(true);
        body.keySet().retainAll(List.of("base64", "access"));
        copier.create(znodes.znodePath(znode.path), body);
    }
}

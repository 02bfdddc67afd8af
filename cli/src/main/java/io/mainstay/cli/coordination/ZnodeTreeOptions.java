package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.List;
import java.util.function.BiConsumer;

/// The znodes of the tree that a command is about, and the calls on them that several commands make.
final class ZnodeTreeOptions {

    private static final int PAGE_SIZE = 1_000;

    @Option(
            names = "--tree",
            paramLabel = "N",
            description =
                    "Number of the znode tree: 2 is served on the first port of 'zookeeper.tree-ports' (default: ${DEFAULT-VALUE}).")
    private int tree = 1;

    /// The path of the call that concerns one znode.
    String znodePath(String path) {
        return "/coordination/znodes?path="
                + AdminClient.encodeSegment(path)
                + (tree == 1 ? "" : "&tree=" + tree);
    }

    /// The path of the call `import` or `export`.
    String bulkPath(String name) {
        return "/coordination/znodes/" + name + "?tree=" + tree;
    }

    /// Hands over all children of a znode, by name.
    void forEachChild(AdminClient client, String path, BiConsumer<String, @Nullable Object> each) {
        String after = "";
        while (true) {
            Object response =
                    client.get(
                            znodePath(path) + "&limit=" + PAGE_SIZE + "&after=" + AdminClient.encodeSegment(after));
            List<?> items = CliJson.list(response, "items");
            for (Object item : items) {
                String child = String.valueOf(CliJson.member(item, "path"));
                after = child.substring(child.lastIndexOf('/') + 1);
                each.accept(child, item);
            }
            if (items.size() < PAGE_SIZE) {
                return;
            }
        }
    }

    static long number(@Nullable Object item, String name) {
        return CliJson.member(item, name) instanceof Number number ? number.longValue() : 0;
    }
}

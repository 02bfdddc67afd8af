package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.List;
import java.util.function.BiConsumer;

/// The `--tree` option of the znode commands, and the admin API requests that they share. A node
/// can serve several ZooKeeper trees on different ports; the option selects one by number.
final class ZnodeTreeOptions {

    private static final int PAGE_SIZE = 1_000;

    @Option(
            names = "--tree",
            paramLabel = "N",
            description =
                    "Number of the znode tree: 2 is served on the first port of 'zookeeper.tree-ports' (default: ${DEFAULT-VALUE}).")
    private int tree = 1;

    /// Returns the API path for one znode.
    String znodePath(String path) {
        return "/coordination/znodes?path="
                + AdminClient.encodeSegment(path)
                + (tree == 1 ? "" : "&tree=" + tree);
    }

    /// Returns the API path for `import` or `export`.
    String bulkPath(String name) {
        return "/coordination/znodes/" + name + "?tree=" + tree;
    }

    /// Passes every child of a znode to `each`, in name order.
    void forEachChild(AdminClient client, String path, BiConsumer<String, @Nullable Object> each) {
        String after = "";
        while (true) {
            Object response =
                    client.get(
                            znodePath(path)
                                    + "&limit="
                                    + PAGE_SIZE
                                    + "&after="
                                    + AdminClient.encodeSegment(after));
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

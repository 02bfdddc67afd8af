package io.mainstay.cli.kv;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.MissingItemCopier;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.SourceOption;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.Map;
import java.util.Objects;

/// `mainstay kv copy`
@Command(
        name = "copy",
        description =
                "Copies the keys that this cluster lacks from another Mainstay node. Existing keys stay unchanged, and keys with a lease or session are skipped.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay kv copy --store etcd --prefix /config/ --source localhost:8800"})
final class CopyKeysCommand extends AdminCommand {

    private static final int PAGE_SIZE = 500;

    @Mixin private NamespaceOption namespace = new NamespaceOption();
    @Mixin private SourceOption sourceOption = new SourceOption();

    @Option(
            names = "--store",
            required = true,
            paramLabel = "STORE",
            description = "etcd or consul.")
    private String store = "";

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Copies only the keys that start with this.")
    private String prefix = "";

    @Override
    protected int run(AdminClient client) {
        AdminClient source = sourceClient(sourceOption);
        MissingItemCopier copier = new MissingItemCopier(client);
        String query = "?store=" + AdminClient.encodeSegment(store);
        for (Object cursor = ""; cursor instanceof String from; ) {
            String list =
                    "/kv/keys%s&pageSize=%d&prefix=%s&cursor=%s"
                            .formatted(
                                    query,
                                    PAGE_SIZE,
                                    AdminClient.encodeSegment(prefix),
                                    AdminClient.encodeSegment(from));
            Object page = SourceOption.read(() -> source.get(list));
            for (Object listed : CliJson.list(page, "items")) {
                String path =
                        "/kv/keys/"
                                + AdminClient.encodeSegment(
                                        String.valueOf(CliJson.member(listed, "key")))
                                + query;
                if (CliJson.member(listed, "lease") != null) {
                    copier.skip();
                } else if (Objects.equals(CliJson.member(listed, "truncated"), true)) {
                    copier.create(path, bodyOf(SourceOption.read(() -> source.get(path))));
                } else {
                    copier.create(path, bodyOf(listed));
                }
            }
            cursor = CliJson.member(page, "cursor");
        }
        printResult(copier.counts(), copier.summary("key", "with a lease"));
        return ExitCode.OK;
    }

    private static Map<String, Object> bodyOf(@Nullable Object key) {
        return Map.of(
                "value",
                String.valueOf(CliJson.member(key, "value")),
                "encoding",
                String.valueOf(CliJson.member(key, "encoding")),
                "flags",
                CliJson.number(key, "flags"));
    }
}

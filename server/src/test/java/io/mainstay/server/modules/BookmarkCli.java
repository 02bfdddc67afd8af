package io.mainstay.server.modules;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.CommandSubject;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay bookmark`, the verbs of [Bookmark].
@Command(
        name = "bookmark",
        description = "Manages bookmarks.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay bookmark list"})
public final class BookmarkCli extends CommandGroup {

    private static final Resource BOOKMARK =
            Resource.named("bookmark", "/bookmarks", Resource.Scope.CLUSTER, "BOOKMARK");

    private static final List<FieldOption> FIELDS =
            List.of(
                    FieldOption.required("--url", "URL", "url", String.class, "The address."),
                    FieldOption.optional("--rank", "N", "rank", Long.class, "The position."),
                    FieldOption.optional(
                            "--pinned",
                            "BOOLEAN",
                            "pinned",
                            Boolean.class,
                            "Whether it is listed first."),
                    FieldOption.optional(
                            "--tag", "TAG", "tags", List.class, "A tag; may be repeated."));

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                BOOKMARK.list("Lists the bookmarks.", "bookmark list", "bookmark=name", "url"),
                BOOKMARK.show("Shows one bookmark.", "bookmark show wiki"),
                BOOKMARK.create(
                        "Creates a bookmark.",
                        "bookmark create wiki --url https://wiki.example",
                        FIELDS),
                BOOKMARK.update(
                        "Changes a bookmark. Omitted options are kept.",
                        "bookmark update wiki --rank 1",
                        FIELDS),
                BOOKMARK.delete("Deletes a bookmark.", "bookmark delete wiki"));
    }

    @Override
    protected CommandSubject subject() {
        return CommandSubject.TOOLS;
    }
}

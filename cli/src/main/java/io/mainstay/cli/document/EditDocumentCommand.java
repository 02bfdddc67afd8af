package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// `mainstay document edit`
@Command(
        name = "edit",
        description =
                "Opens a document in the editor that VISUAL or EDITOR names, and publishes the result. Exit code 6 if the document was changed meanwhile.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay document edit orders.yaml"})
final class EditDocumentCommand extends DocumentAdminCommand {
    @Option(
            names = "--gray",
            paramLabel = "GRAY",
            description = "Edits the gray version with this name.")
    private @Nullable String gray;

    @Option(names = "--skip-check", description = "Accepts syntax errors.")
    private boolean skipCheck;

    @Option(
            names = {"-y", "--yes"},
            description = "Does not show the diff and ask.")
    private boolean yes;

    @Override
    protected int run(AdminClient client) {
        Object version = currentVersion(client, gray);
        if (!"".equals(CliJson.member(version, "encryptedDataKey"))) {
            throw new CliException(
                    ExitCode.USAGE,
                    "document "
                            + document()
                            + " is encrypted: change it with the client that published it");
        }
        try {
            // Only the owner can read a temporary file.
            Path draft =
                    Files.createTempFile(
                            "mainstay-",
                            "."
                                    + String.valueOf(CliJson.member(version, "type"))
                                            .replaceAll("\\W", ""));
            Files.writeString(draft, String.valueOf(CliJson.member(version, "content")));
            Object response = editAndPublish(client, draft, version);
            Files.delete(draft);
            return printChange(response, gray);
        } catch (IOException failure) {
            throw DocumentFiles.failure("cannot edit the document", failure);
        }
    }

    private @Nullable Object editAndPublish(AdminClient client, Path draft, Object version)
            throws IOException {
        try {
            runEditor(draft);
            Map<String, @Nullable Object> body = new HashMap<>();
            body.put("content", DocumentFiles.readText(draft));
            body.put("gray", gray);
            Object preview = client.post(path() + "/preview", body);
            if (!skipCheck) {
                requireValidSyntax(preview);
            }
            review(yes, CliJson.member(preview, "diff"), "Publish?");
            return client.put(
                    path() + "?skipCheck=true&ifRevision=" + CliJson.member(version, "revision"),
                    body);
        } catch (CliException failure) {
            throw new CliException(
                    failure.exitCode(),
                    failure.getMessage() + ". Your draft is in " + draft,
                    failure);
        }
    }

    private static void runEditor(Path file) throws IOException {
        Process editor =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "eval \"${VISUAL:-${EDITOR:-vi}}\" '\"$1\"'",
                                "sh",
                                file.toString())
                        .inheritIO()
                        .start();
        int exitCode = editor.onExit().join().exitValue();
        if (exitCode != 0) {
            throw new CliException(ExitCode.FAILED, "the editor exited with code " + exitCode);
        }
    }
}

package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `mainstay filter add`
@Command(
        name = "create",
        description =
                "Adds keys to a Bloom filter, and creates the filter if needed. Without KEY, reads one key per line from standard input.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay filter add products 4711 4712",
            "  mainstay filter add products --expected 2000000 < ids.txt"
        })
final class AddToBloomFilterCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    private static final int BATCH_SIZE = 5_000;

    /// Keeps a request below the node's 1 MiB, even if every character is escaped.
    private static final int BATCH_CHARS = 150_000;

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the filter.")
    private String name = "";

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "KEY", description = "Keys to add.")
    private List<String> keys = List.of();

    @Option(
            names = "--expected",
            paramLabel = "N",
            description =
                    "Expected number of keys, up to 5 million; used only when the filter is created (default: ${DEFAULT-VALUE}).")
    private int expected = 100_000;

    @Override
    protected int run(AdminClient client) {
        Object response = null;
        List<String> batch = new ArrayList<>(keys);
        if (keys.isEmpty()) {
            try {
                BufferedReader lines =
                        new BufferedReader(
                                new InputStreamReader(System.in, StandardCharsets.UTF_8));
                int chars = 0;
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (!line.isBlank()) {
                        batch.add(line);
                        chars += line.length();
                    }
                    if (batch.size() == BATCH_SIZE || chars >= BATCH_CHARS) {
                        response = add(client, batch);
                        chars = 0;
                        batch.clear();
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        if (!batch.isEmpty() || response == null) {
            response = add(client, batch);
        }
        printResult(
                response, "%s: %s added so far".formatted(name, CliJson.member(response, "added")));
        return ExitCode.OK;
    }

    private Object add(AdminClient client, List<String> batch) {
        Object response =
                client.post(
                        "/coordination/filters/" + AdminClient.encodeSegment(name),
                        Map.of("add", List.copyOf(batch), "expected", expected));
        return response == null ? Map.of() : response;
    }
}

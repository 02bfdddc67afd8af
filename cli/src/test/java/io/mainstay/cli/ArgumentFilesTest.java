package io.mainstay.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.cli.main.AdminCliMain;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Checks which arguments that begin with `@` are files, and which are data.
class ArgumentFilesTest {

    @TempDir Path directory;

    private String file(String name, String content) throws IOException {
        return "@" + Files.writeString(directory.resolve(name), content);
    }

    /// Returns the values of all options and parameters of the invoked command.
    private static List<String> values(String... arguments) {
        ParseResult parsed = AdminCliMain.commandLine(arguments).parseArgs(arguments);
        while (parsed.hasSubcommand()) {
            parsed = parsed.subcommand();
        }
        return parsed.matchedArgs().stream()
                .distinct()
                .flatMap(argument -> argument.originalStringValues().stream())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "publish orders DATA",
                "topic produce orders DATA",
                "cache set products 4711 DATA",
                "cache set products --seconds 5 DATA lamp",
                "queue show DATA",
                "queue list --vhost DATA",
                "vhost create shop --description DATA",
                "user update ann -n DATA",
                "filter add seen first DATA",
                "lock nightly -- curl --data DATA"
            })
    void dataIsLiteral(String command) throws IOException {
        String existing = file("words", "replaced");
        for (String data : List.of(existing, "@" + existing, "@alice")) {
            assertThat(values(command.replace("DATA", data).split(" "))).contains(data);
        }
    }

    @Test
    void fileExpandsWhereTheCommandTakesNoData() throws IOException {
        String options = file("options", "# a comment\n--token 'two words'\n");

        assertThat(values("queue", "list", options)).containsExactly("two words");
        assertThat(values("queue", "show", "q", options, "--vhost", "v"))
                .containsExactly("q", "two words", "v");
        assertThat(values("queue", file("command", "show q " + options)))
                .containsExactly("q", "two words");
    }

    @Test
    void fileExpandsAsTheValueOfACommonOption() throws IOException {
        assertThat(values("queue", "list", "--token", file("token", "secret\n")))
                .containsExactly("secret");
        assertThat(values("queue", "list", "--user", "@alice")).containsExactly("@alice");
    }

    @Test
    void dataInAFileIsLiteral() throws IOException {
        String data = file("words", "replaced");

        assertThat(values("queue", "list", file("options", "--vhost " + data)))
                .containsExactly(data);
    }

    @Test
    void missingRecursiveOrUnreadableFileIsAUsageError() throws IOException {
        String recursive = file("self", "@" + directory.resolve("self"));
        for (String argument : List.of(recursive, recursive + "-missing", "@" + directory)) {
            assertThatThrownBy(() -> values("queue", "list", argument))
                    .isInstanceOf(ParameterException.class);
        }
    }
}

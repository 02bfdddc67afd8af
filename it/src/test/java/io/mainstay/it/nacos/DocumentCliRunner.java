package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.it.InProcessCli;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// Runs `mainstay document` against a node.
record DocumentCliRunner(String server) {

    /// Checks the exit code, and returns both outputs.
    String run(int exitCode, String line) {
        CliRunner.Result result = new InProcessCli(environment()).run(arguments(line));
        assertThat(result.exitCode()).as("%s: %s", line, result).isEqualTo(exitCode);
        return result.out() + result.err();
    }

    String run(String line) {
        return run(0, line);
    }

    /// Returns a field of the version that `show` selects.
    String show(String selection, String field) {
        return JsonMapper.shared()
                .readTree(run("show " + selection + " -o json"))
                .at("/" + field)
                .asString();
    }

    String content(String selection) {
        return show(selection, "content");
    }

    /// Starts a command in its own process.
    CliRunner.RunningCommand start(Path directory, Map<String, String> variables, String line)
            throws IOException {
        Map<String, String> all = new HashMap<>(variables);
        all.putAll(environment());
        return new CliRunner(directory).start(all, null, arguments(line));
    }

    private Map<String, String> environment() {
        return Map.of("MAINSTAY_SERVER", server);
    }

    private static String[] arguments(String line) {
        return ("document " + line + " --timeout 60").split(" ");
    }
}

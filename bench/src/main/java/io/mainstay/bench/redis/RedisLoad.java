package io.mainstay.bench.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs `redis-benchmark` against a server.
///
/// @param programs the directory of Valkey's programs; null for the `PATH`
record RedisLoad(@Nullable Path programs) {

    String program(String name) {
        return programs == null ? name : programs.resolve(name).toString();
    }

    /// @param options separated by spaces
    Process start(int port, String options, List<String> command) throws IOException {
        List<String> line =
                new ArrayList<>(List.of(program("redis-benchmark"), "--csv", "-p", "" + port));
        line.addAll(List.of(options.split(" ")));
        line.addAll(command);
        return new ProcessBuilder(line).redirectErrorStream(true).start();
    }

    /// Returns the requests per second. An error reply fails the run.
    double run(int port, String options, List<String> command)
            throws IOException, InterruptedException {
        Process process = start(port, options, command);
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("redis-benchmark failed on port " + port + ": " + output);
        }
        return Double.parseDouble(output.lines().toList().getLast().split("\",\"", -1)[1]);
    }
}

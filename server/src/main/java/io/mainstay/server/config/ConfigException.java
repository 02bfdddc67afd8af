package io.mainstay.server.config;

import java.util.List;
import java.util.stream.Collectors;

/// Thrown if the configuration is invalid. The message lists all problems, one per line.
public final class ConfigException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient List<ConfigProblem> problems;

    public ConfigException(List<ConfigProblem> problems) {
        super(
                problems.stream()
                        .map(problem -> problem.origin() + ": " + problem.message())
                        .collect(Collectors.joining("\n")));
        this.problems = List.copyOf(problems);
    }

    public List<ConfigProblem> problems() {
        return problems;
    }
}

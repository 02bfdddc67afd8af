package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CommandSubject;
import io.mainstay.cli.resource.ResourceVerb;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

import java.io.IOException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Checks the verbs and the help layout of all commands.
class CommandConventionsTest {

    private static final String ALL = "list show create update delete";

    /// The verbs of each resource. One is missing if the admin API has no such operation. An immutable
    /// resource has an `update` that explains why it fails.
    private static final Map<String, String> RESOURCES =
            Map.ofEntries(
                    Map.entry("access", "show"),
                    Map.entry("binding", ALL),
                    Map.entry("cache", ALL),
                    Map.entry("config", "show"),
                    Map.entry("connection", "list show delete"),
                    Map.entry("exchange", ALL),
                    Map.entry("filter", ALL),
                    Map.entry("group", "list show delete"),
                    Map.entry("job", ALL),
                    Map.entry("namespace", ALL),
                    Map.entry("permission", ALL),
                    Map.entry("policy", ALL),
                    Map.entry("queue", ALL),
                    Map.entry("registry", ALL),
                    Map.entry("route", ALL),
                    Map.entry("server", ALL),
                    Map.entry("team", "show create"),
                    Map.entry("topic", ALL),
                    Map.entry("transaction", "list show"),
                    Map.entry("user", ALL),
                    Map.entry("user limit", ALL),
                    Map.entry("user token", ALL),
                    Map.entry("user key", ALL),
                    Map.entry("vhost", ALL),
                    Map.entry("vhost limit", ALL),
                    Map.entry("znode", ALL));

    private static final Map<String, String> ALIASES =
            Map.of("list", "ls", "show", "describe", "create", "add", "delete", "remove");

    private static CommandLine program(String... arguments) {
        return Main.commandLine(
                _ -> {
                    throw new IOException("not started here");
                },
                arguments);
    }

    /// Returns every command by its path below `mainstay`.
    private static Map<String, CommandLine> commands(CommandLine parent) {
        Map<String, CommandLine> found = new TreeMap<>();
        for (CommandLine child : new LinkedHashSet<>(parent.getSubcommands().values())) {
            found.put(
                    child.getCommandSpec().qualifiedName().substring("mainstay ".length()), child);
            found.putAll(commands(child));
        }
        return found;
    }

    @Test
    void everyResourceHasTheStandardVerbsAndTheirAliases() {
        commands(program())
                .forEach(
                        (path, command) -> {
                            Map<String, CommandLine> verbs = command.getSubcommands();
                            String present =
                                    Stream.of(ALL.split(" "))
                                            .filter(verbs::containsKey)
                                            .collect(Collectors.joining(" "));
                            if (RESOURCES.containsKey(path)) {
                                assertThat(present).as(path).isEqualTo(RESOURCES.get(path));
                            }
                            // `cluster remove` removes a node, so `cluster delete` would mislead.
                            if (!path.equals("cluster")) {
                                ALIASES.forEach(
                                        (verb, alias) ->
                                                assertThat(verbs.get(alias))
                                                        .as(path + " " + alias)
                                                        .isSameAs(verbs.get(verb)));
                            }
                            if (verbs.containsKey("update")) {
                                assertThat(verbs.get("update").getCommandSpec().aliases())
                                        .as(path + " update is a command of its own")
                                        .isEmpty();
                            }
                            if (verbs.containsKey("list")) {
                                assertThat(verbs).as(path).containsKey("show");
                            }
                        });
        assertThat(commands(program())).containsKeys(RESOURCES.keySet().toArray(String[]::new));
        assertThat(commands(program()).get("cluster").getSubcommands())
                .containsKey("remove")
                .doesNotContainKey("delete");
    }

    @Test
    void declaredVerbsUseOnlyWhatTheApiDescribes() throws IOException {
        Set<String> described = new HashSet<>();
        AdminApiNames.add(described);
        List<String> used =
                commands(program()).values().stream()
                        .flatMap(
                                command ->
                                        command.getCommand() instanceof ResourceVerb verb
                                                ? verb.apiNames().stream()
                                                : Stream.empty())
                        .toList();
        Set<String> known =
                described.stream()
                        .map(name -> name.replaceAll("\\{[^}]*}", "{}"))
                        .collect(Collectors.toSet());
        assertThat(used).isNotEmpty().filteredOn(name -> !known.contains(name)).isEmpty();
    }

    @Test
    void onlyTheInvokedCommandIsBuilt() {
        assertThat(commands(program("user", "token", "add", "ann", "ci")))
                .containsOnlyKeys("user", "user token", "user token create");
        assertThat(commands(program("user", "--help"))).containsKeys("user list", "user init");
    }

    @Test
    void topLevelHelpListsEveryCommandUnderOneSubject() {
        CommandLine program = program();
        List<CommandLine> grouped =
                Stream.of(CommandSubject.values())
                        .flatMap(subject -> subject.commandsOf(program).stream())
                        .toList();
        assertThat(program.getSubcommands().values())
                .filteredOn(command -> !command.getCommandSpec().usageMessage().hidden())
                .as("add a new command to CommandSubject")
                .containsExactlyInAnyOrderElementsOf(grouped);
    }

    @Test
    void onlyTheTopLevelHelpDescribesTheCommonOptions() {
        assertThat(program().getUsageMessage(Ansi.OFF))
                .containsOnlyOnce("--ca=FILE")
                .containsOnlyOnce("--every=SECONDS");
        commands(program())
                .forEach(
                        (path, command) ->
                                assertThat(command.getUsageMessage(Ansi.OFF))
                                        .as(path)
                                        .doesNotContain("--ca=FILE", "--server=SERVER"));
    }
}

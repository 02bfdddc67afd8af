package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.setting.Setting;
import io.mainstay.server.config.SettingsCatalog;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Checks that the last release's commands, flags, keys, routes, JSON fields and client members still
/// exist. Hidden commands and flags are not documented, and may change.
///
/// New names are allowed. A release replaces the list with `-Dmainstay.record-release=true`.
/// `ReleasedDataTest` checks metrics and responses, which need a running node.
class PublicNamesTest {

    private static final Path RELEASED = Path.of("src/test/public-names.txt");

    @Test
    void documentedNamesOfTheLastReleaseStillExist() throws IOException {
        Set<String> present = presentNames();
        if (Boolean.getBoolean("mainstay.record-release")) {
            Files.write(RELEASED, present);
        }
        Set<String> released = new TreeSet<>(Files.readAllLines(RELEASED));
        assertThat(released.stream().map(name -> name.substring(0, name.indexOf(' '))).distinct())
                .containsExactly("command", "java", "key", "proto", "route", "variable");
        released.removeAll(present);
        assertThat(released).as("documented names of the last release that are gone").isEmpty();
    }

    private static Set<String> presentNames() throws IOException {
        Set<String> names = new TreeSet<>();
        addCommand(
                "command mainstay",
                Main.commandLine(
                        _ -> {
                            throw new IOException("not started here");
                        }),
                names);
        for (Setting setting : SettingsCatalog.mainstay().all()) {
            names.add("key " + setting.key());
            names.add("variable " + setting.environmentName());
        }
        AdminApiNames.add(names);
        ClientApiNames.addJava(
                MainSources.all().stream()
                        .filter(file -> file.startsWith(MainSources.CLIENTS))
                        .filter(file -> !file.toString().contains("/internal/"))
                        .toList(),
                names);
        for (String proto :
                List.of("registry/v1/registry.proto", "configuration/v1/documents.proto")) {
            ClientApiNames.addProto(
                    MainSources.CLIENTS.resolve("protocol/src/main/proto/mainstay/" + proto),
                    names);
        }
        return names;
    }

    private static void addCommand(String name, CommandLine command, Set<String> names) {
        if (command.getCommandSpec().usageMessage().hidden()) {
            return;
        }
        names.add(name);
        command.getCommandSpec().options().stream()
                .filter(option -> !option.hidden())
                .forEach(
                        option ->
                                List.of(option.names())
                                        .forEach(flag -> names.add(name + " " + flag)));
        command.getSubcommands()
                .forEach((word, child) -> addCommand(name + " " + word, child, names));
    }
}

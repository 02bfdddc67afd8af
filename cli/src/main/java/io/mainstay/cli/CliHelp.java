package io.mainstay.cli;

import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Renders `--help`. The top-level help groups the commands by [CommandSubject] and describes the
/// [CommonOptions] and exit codes. The help of a command describes only its own options.
///
/// The common options are filtered here and not declared `hidden`, because picocli also omits
/// hidden options from shell completion.
final class CliHelp extends Help {

    /// Creates the help only when it is printed.
    static final class Factory implements CommandLine.IHelpFactory {
        @Override
        public Help create(CommandSpec spec, Help.ColorScheme colors) {
            return new CliHelp(spec, colors);
        }
    }

    private CliHelp(CommandSpec spec, ColorScheme colors) {
        super(spec, colors);
    }

    private boolean isTopLevel() {
        return commandSpec().parent() == null && commandSpec().name().equals("mainstay");
    }

    private List<OptionSpec> ownOptions(List<OptionSpec> options) {
        return options.stream()
                .filter(option -> !option.hidden() && CommonOptions.of(option) == null)
                .filter(option -> !option.usageHelp() || isTopLevel())
                .collect(Collectors.toCollection(ArrayList::new));
    }

    @Override
    protected Ansi.Text createDetailedSynopsisOptionsText(
            Collection<ArgSpec> done,
            List<OptionSpec> options,
            Comparator<OptionSpec> order,
            boolean clusterFlags) {
        return super.createDetailedSynopsisOptionsText(
                done, ownOptions(options), order, clusterFlags);
    }

    @Override
    public String optionList() {
        return optionListExcludingGroups(
                        ownOptions(commandSpec().options()),
                        createDefaultLayout(),
                        createDefaultOptionSort(),
                        parameterLabelRenderer())
                + optionListGroupSections()
                + commonOptionsHint();
    }

    private String commonOptionsHint() {
        List<String> sets =
                Stream.of(CommonOptions.values())
                        .filter(
                                set ->
                                        commandSpec().options().stream()
                                                .anyMatch(
                                                        option -> CommonOptions.of(option) == set))
                        .map(set -> set.title().toLowerCase(Locale.ROOT))
                        .toList();
        return sets.isEmpty()
                ? ""
                : "%nCommon options (see 'mainstay --help'): %s.%n"
                        .formatted(String.join(", ", sets));
    }

    @Override
    public String commandListHeading(Object... parameters) {
        return isTopLevel() ? "" : super.commandListHeading(parameters);
    }

    @Override
    public String commandList() {
        if (!isTopLevel()) {
            return super.commandList();
        }
        CommandLine root = commandSpec().commandLine();
        StringBuilder text = new StringBuilder();
        for (CommandSubject subject : CommandSubject.values()) {
            Map<String, String> rows = new LinkedHashMap<>();
            for (CommandLine command : subject.commandsOf(root)) {
                rows.put(
                        "%-11s".formatted(command.getCommandName()),
                        CommandSubject.summary(command));
            }
            text.append("%n%s:%n".formatted(subject.title())).append(createTextTable(rows));
        }
        text.append(
                "%nResources share the verbs list (ls), show (describe), create (add), update and%ndelete (remove).%n"
                        .formatted());
        for (CommonOptions set : CommonOptions.values()) {
            text.append("%n%s options:%n".formatted(set.title()))
                    .append(optionListExcludingGroups(set.optionsIn(root)));
        }
        return text.append("%nExit codes:%n".formatted())
                .append(createTextTable(ExitCode.descriptions()))
                .toString();
    }
}

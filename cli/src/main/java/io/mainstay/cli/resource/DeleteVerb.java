package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `delete`: deletes one resource. In its texts, `%s` stands for the resource's name.
public final class DeleteVerb extends ResourceVerb {

    private record Flag(String option, String parameter, String description) {}

    private final List<Flag> flags = new ArrayList<>();
    private final Map<String, OptionSpec> optionsByParameter = new LinkedHashMap<>();
    private String warning = "";
    private String message;
    private @Nullable OptionSpec yes;

    DeleteVerb(Resource resource, String description, String example) {
        super(resource, "delete", description, example);
        message = "deleted " + resource.noun() + " %s";
    }

    /// Requires a confirmation, or `--yes`.
    public DeleteVerb confirming(String newWarning) {
        warning = newWarning;
        return this;
    }

    /// Replaces the message of success.
    public DeleteVerb printing(String newMessage) {
        message = newMessage;
        return this;
    }

    /// Adds an option that sets a boolean query parameter.
    public DeleteVerb flag(String option, String parameter, String description) {
        flags.add(new Flag(option, parameter, description));
        return this;
    }

    @Override
    public List<String> apiNames() {
        List<String> names = new ArrayList<>(List.of(itemRoute("delete")));
        flags.forEach(flag -> names.add(itemRoute("delete") + " query " + flag.parameter));
        return names;
    }

    @Override
    void declare(CommandSpec spec) {
        declareKey(spec);
        for (Flag flag : flags) {
            OptionSpec option = flag(flag.option, flag.description);
            optionsByParameter.put(flag.parameter, option);
            spec.addOption(option);
        }
        if (!warning.isEmpty()) {
            yes = flag("--yes", "Skips the confirmation prompt.");
            spec.addOption(yes);
        }
    }

    @Override
    protected int run(AdminClient client) {
        if (yes != null) {
            confirm(yes.<Boolean>getValue(), warning.formatted(key()));
        }
        StringBuilder path = new StringBuilder(itemPath());
        optionsByParameter.forEach(
                (parameter, option) ->
                        path.append(path.indexOf("?") < 0 ? '?' : '&')
                                .append(parameter)
                                .append('=')
                                .append(option.<Boolean>getValue()));
        printResult(client.delete(path.toString()), message.formatted(key()));
        return ExitCode.OK;
    }
}
